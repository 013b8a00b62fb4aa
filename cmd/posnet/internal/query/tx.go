package query

import (
	"context"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func queryTx(r *cli.Remote) *cobra.Command {
	var wait bool
	cmd := &cobra.Command{
		Use: "tx ID", Short: "The outcome of a transaction", Args: cobra.ExactArgs(1),
		Example: "  posnet query tx 7d5e… --wait",
		RunE: func(cmd *cobra.Command, args []string) error {
			var id chain.Hash
			if err := id.UnmarshalText([]byte(args[0])); err != nil {
				return fmt.Errorf("a transaction's id: %w", err)
			}

			request := func(ctx context.Context, c *client.Client) (*api.Transaction, error) {
				if err := findStaleNodes(ctx, c); err != nil {
					return nil, err
				}
				if wait {
					return c.WaitFinal(ctx, id)
				}
				return c.Transaction(ctx, id)
			}
			return askWithUnits(r, cmd, request, func(t *api.Transaction) []api.Tx { return []api.Tx{t.Tx} }, units.showTx)
		},
	}
	cmd.Flags().BoolVarP(&wait, "wait", "w", false, "wait until it is final")
	return cmd
}

// findStaleNodes keeps a node that has missed a recovery from calling a lost transaction final.
func findStaleNodes(ctx context.Context, c *client.Client) error {
	if c.NodeCount() == 1 {
		return nil
	}
	if _, err := c.Status(ctx); err != nil { // the first node chooses the chain, not the fastest
		return err
	}
	c.FindNewest(ctx)
	return nil
}

func (u units) showTx(w io.Writer, t *api.Transaction) {
	cli.Row(w, "status", cli.TxStatus(string(t.Status), t.MissingNonces))
	if t.Delay != "" {
		cli.Row(w, "delay", t.Delay)
	}
	if t.Status == api.Final {
		cli.Row(w, "block", t.Height)
	}
	cli.Row(w, "valid until", chain.FormatUntil(t.Tx.ValidUntil))
	showPayload(w, &t.Tx)
	cli.Rows(w, "total", u.totals(&t.Tx)...)
	if isCancellation(&t.Tx) {
		cli.Row(w, "cancels", "the payment of its sender whose place it takes; it moves only the fee")
	}

	u.showTxs(w, []api.Tx{t.Tx})
	u.showParts(w, &t.Tx)
	showApprovals(w, t.Tx.ApprovalList())
}

func (u units) showParts(w io.Writer, t *api.Tx) {
	for i, part := range t.PartList() {
		if i == 0 {
			fmt.Fprintln(w)
			cli.Row(w, "PAYMENT", "FROM", "TO", "AMOUNT", "MEMO")
		}
		cli.Row(w, i+1, part.From, part.To, u.amount(part.Asset, part.Amount), strconv.Quote(memoOfPart(t, &part)))
	}
}

func showApprovals(w io.Writer, approvals []api.Approval) {
	for i := range approvals {
		if i == 0 {
			fmt.Fprintln(w)
			cli.Row(w, "APPROVED FOR", "BY KEY")
		}
		cli.Row(w, approvals[i].Account, approvals[i].Key)
	}
}
