package cli

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// LastBlocks returns the newest n blocks, or all if there are fewer.
func LastBlocks(ctx context.Context, c *client.Client, n int) ([]api.BlockSummary, error) {
	out, cursor := []api.BlockSummary{}, ""
	for len(out) < n {
		page, err := c.Blocks(ctx, cursor, min(n-len(out), 100))
		if err != nil {
			return nil, err
		}
		out = append(out, page.Blocks...)
		if page.Next == nil {
			break
		}
		cursor = *page.Next
	}
	return out, nil
}

// ShowBlocks is the table of blocks.
func ShowBlocks(w io.Writer, blocks []api.BlockSummary) {
	Row(w, "HEIGHT", "HASH", "FORGER", "ROUND", "TXS", "TIME", "FINAL AFTER")
	now := time.Now()
	for _, b := range blocks {
		Row(w, b.Height, b.Hash.Short(), Short(b.Forger), b.Round, b.TxCount, Clock(b.Time.Time, now), Finality(b.FinalityMs))
	}
}

// Finality is how long a block took to become final, if the node knows it.
func Finality(ms *int64) string {
	if ms == nil {
		return "-"
	}
	return fmt.Sprintf("%d ms", *ms)
}

// ShowTxs is the table of transactions. It writes nothing if there are none.
func ShowTxs(w io.Writer, txs []api.Tx) {
	if len(txs) == 0 {
		return
	}
	fmt.Fprintln(w)
	Row(w, "ID", "KIND", "FROM", "TO", "AMOUNT", "FEE", "MEMO")
	for _, t := range txs {
		Row(w, t.Id, t.Kind, Short(t.From), Short(t.To), Amount(&t), POS(t.Fee), strconv.Quote(t.Memo))
	}
}

// Amount is what a transaction moves, or what its sender's stake becomes.
func Amount(t *api.Tx) string {
	if t.Target != nil {
		return "to " + POS(*t.Target)
	}
	return POS(t.Amount)
}

// Sent is the JSON answer of a command that sends a transaction.
type Sent = payer.Sent

// TxStatus is a status, with the missing earlier transactions that it waits for.
func TxStatus(status string, missing []uint64) string {
	if len(missing) == 0 {
		return status
	}
	return fmt.Sprintf("%s: it waits for %s of the same account: send the one with --nonce %d first",
		status, Plural(len(missing), "missing transaction"), missing[0])
}

// Submit signs and sends a transaction, and returns its id.
func Submit(ctx context.Context, c *client.Client, genesis chain.Hash, key keys.PrivateKey, tx chain.Tx) (chain.Hash, error) {
	id, err := c.Submit(ctx, chain.SignTx(genesis, &tx, key.Sign))
	if err != nil {
		err = fmt.Errorf("the transaction was refused: %w", err)
	}
	return id, err
}
