package query

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// units has the unit of each asset in some transactions, by its ID.
type units map[string]assets.Unit

// readUnits looks up the assets whose amounts the transactions have.
func readUnits(ctx context.Context, c *client.Client, txs []api.Tx) (units, error) {
	var names []string
	for i := range txs {
		if txs[i].Taken != nil {
			names = append(names, txs[i].Asset)
		}
		for _, part := range txs[i].PartList() {
			names = append(names, part.Asset)
		}
	}

	catalog := assets.NewCatalog(c)
	all := units{}
	for _, name := range names {
		unit, err := catalog.Unit(ctx, name)
		if err != nil {
			return nil, err
		}
		all[name] = unit
	}
	return all, nil
}

// askWithUnits is [cli.Ask] for an answer with transactions. JSON has base units, so only a table needs the units.
func askWithUnits[T any](
	r *cli.Remote, cmd *cobra.Command,
	request func(context.Context, *client.Client) (T, error), txsOf func(T) []api.Tx, show func(units, io.Writer, T),
) error {
	var all units
	return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (T, error) {
		answer, err := request(ctx, c)
		if err == nil && r.Output != "json" {
			all, err = readUnits(ctx, c, txsOf(answer))
		}
		return answer, err
	}, func(w io.Writer, answer T) { show(all, w, answer) })
}

func (u units) amount(asset string, amount api.Units) string {
	return u[asset].Amount(api.SignedUnits(amount))
}

// summary says in one cell what a transaction moves or does.
func (u units) summary(t *api.Tx) string {
	parts := t.PartList()
	switch {
	case isCancellation(t):
		return "-"
	case len(parts) > 0 && isOwnPayment(t):
		return u.amount(parts[0].Asset, parts[0].Amount)
	case len(parts) > 0:
		return u.dealSummary(t)
	case t.Issue != nil:
		return cmp.Or(t.Asset, t.Issue.Name)
	case t.Keys != nil:
		return fmt.Sprintf("%d of %s", t.Keys.Pay, cli.Plural(len(t.Keys.Keys), "key"))
	case t.Frozen != nil && *t.Frozen:
		return "freezes " + t.Asset
	case t.Frozen != nil:
		return "unfreezes " + t.Asset
	case t.Taken != nil:
		return u.amount(t.Asset, *t.Taken)
	}
	return cli.Amount(t)
}

// summarizedAssets is the most assets whose totals fit into a cell.
const summarizedAssets = 3

func (u units) dealSummary(t *api.Tx) string {
	parts, totals := cli.Plural(len(t.PartList()), "payment"), u.totals(t)
	if len(totals) > summarizedAssets {
		return fmt.Sprintf("%s in %d assets", parts, len(totals))
	}
	return parts + ": " + strings.Join(totals, ", ")
}

// totals returns what the parts of a deal move of each asset.
func (u units) totals(t *api.Tx) []string {
	var totals assets.Totals
	for _, part := range t.PartList() {
		totals.Add(u[part.Asset], uint64(part.Amount))
	}

	var texts []string
	for _, total := range totals {
		texts = append(texts, total.String())
	}
	return texts
}

func isCancellation(t *api.Tx) bool { return settlement.CountsAsCancellation(settlement.TxOf(t)) }

// kindOf is the kind of a transaction for people. To the chain, a cancellation is a transfer, and a transfer of an
// asset is a deal.
func kindOf(t *api.Tx) string {
	switch {
	case isCancellation(t):
		return "cancellation"
	case isOwnPayment(t):
		return chain.TxTransfer.String()
	}
	return t.Kind.String()
}

// recipientOf is zero for a cancellation, which has no recipient.
func recipientOf(t *api.Tx) chain.Address {
	if isCancellation(t) {
		return chain.Address{}
	}
	return t.To
}

// isOwnPayment reports whether a transaction is a deal in which only its sender pays, once. It is shown like a transfer.
func isOwnPayment(t *api.Tx) bool {
	parts := t.PartList()
	return len(parts) == 1 && parts[0].From == t.From
}

// showTxs is the table of transactions. It writes nothing if there are none.
func (u units) showTxs(w io.Writer, txs []api.Tx) {
	if len(txs) == 0 {
		return
	}

	fmt.Fprintln(w)
	cli.Row(w, "ID", "KIND", "FROM", "TO", "AMOUNT", "FEE", "MEMO")
	for i := range txs {
		t := &txs[i]
		to, memo := recipientOf(t), t.Memo
		if isOwnPayment(t) {
			part := &t.PartList()[0]
			to = part.To
			memo = memoOfPart(t, part)
		}
		cli.Row(w, t.Id, kindOf(t), cli.Short(t.From), cli.Short(to), u.summary(t), cli.POS(t.Fee), strconv.Quote(memo))
	}
}

// memoOfPart is the part's own memo, or else that of its transaction.
func memoOfPart(t *api.Tx, part *api.Part) string { return cmp.Or(string(part.MemoBytes()), t.Memo) }
