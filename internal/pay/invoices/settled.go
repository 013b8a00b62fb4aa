package invoices

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Settled returns the rows of a run with the field name that can be left out, in order. For the invoice of each, one other
// name has finally paid exactly the sum of its rows, and nothing else has paid any. Nameless payments count as one name.
// A row is not among them if no node has the blocks that show the sum. An error carries no outcome.
func (f *Finder) Settled(ctx context.Context, deals []Deal) ([]int, error) {
	for {
		before, _ := f.nodes.LossMark()
		found, err := f.find(ctx, deals)
		if err != nil || len(found.PaidInvoices) == 0 {
			return nil, err
		}

		rows, err := f.settledOf(ctx, deals[0].Tx.From, found.PaidInvoices)
		if after, _ := f.nodes.LossMark(); after != before {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read how much was paid of the invoices: %w", err)
		}
		return rows, nil
	}
}

func (f *Finder) settledOf(ctx context.Context, account chain.Address, paid []Paid) (rows []int, _ error) {
	recorded, err := f.recordedPayments(ctx, account, paid)
	if err != nil {
		return nil, err
	}
	owed := map[chain.Hash]uint64{}
	for _, p := range paid {
		owed[p.invoice] += p.payment.Amount
	}

	names := map[chain.Hash]chain.Tag{} // by transaction
	for _, p := range paid {
		all := slices.Concat(p.unrecorded, recorded[p.invoice])
		isUnknown := p.recordedAt > 0 && len(recorded[p.invoice]) == 0
		if isUnknown || uint64(sumOf(all)) != owed[p.invoice] {
			continue
		}
		isOneName, err := f.haveOneName(ctx, all, names)
		if err != nil {
			return nil, err
		}
		if isOneName {
			rows = append(rows, p.Row)
		}
	}
	return rows, nil
}

func sumOf(all []api.InvoicePayment) (sum api.Amount) {
	for _, payment := range all {
		sum += payment.Amount
	}
	return sum
}

// haveOneName looks up the transactions that names lacks, if there are several payments.
func (f *Finder) haveOneName(ctx context.Context, all []api.InvoicePayment, names map[chain.Hash]chain.Tag) (bool, error) {
	if len(all) == 1 {
		return true, nil
	}
	for _, payment := range all {
		if _, isKnown := names[payment.Id]; !isKnown {
			shown, err := ask(ctx, f, func(ctx context.Context) (*api.Transaction, error) { return f.nodes.Transaction(ctx, payment.Id) })
			if err != nil {
				return false, err
			}
			names[payment.Id] = settlement.FieldOf(settlement.TxOf(&shown.Tx)).Tag
		}
		if names[payment.Id] != names[all[0].Id] {
			return false, nil
		}
	}
	return true, nil
}

// recordedPayments returns all payments of the invoices that have a record, from its block on, if a node has that. A
// record shows only the first payment, whereas a name may pay an invoice in several deals, and others may pay it again.
func (f *Finder) recordedPayments(ctx context.Context, account chain.Address, paid []Paid) (payments, error) {
	first, err := f.oldestRecord(ctx, account, paid)
	if err != nil || first == 0 {
		return nil, err
	}
	recordedAt := map[chain.Hash]uint64{}
	for _, p := range paid {
		if p.recordedAt >= first {
			recordedAt[p.invoice] = p.recordedAt
		}
	}

	all, query := payments{}, f.entriesFrom(account, first)
	err = f.readSent(ctx, &query, func(part chain.Part, e *api.Entry) {
		if invoice, ok := part.Invoice(&chain.Name{}); ok && recordedAt[invoice] > 0 {
			all.add(invoice, e)
		}
	})
	if err != nil {
		return nil, err
	}
	return all, f.addPaidByName(ctx, all, recordedAt)
}

// oldestRecord returns the lowest height of a record from which a node has the entries, or 0.
func (f *Finder) oldestRecord(ctx context.Context, account chain.Address, paid []Paid) (oldest uint64, _ error) {
	var heights []uint64
	for _, p := range paid {
		if p.recordedAt > 0 {
			heights = append(heights, p.recordedAt)
		}
	}
	slices.Sort(heights)

	for heights, at := slices.Compact(heights), 0; len(heights) > 0; at = len(heights) / 2 {
		first, err := f.firstHeightAt(ctx, account, heights[at])
		switch {
		case err != nil:
			return 0, err
		case first == 0:
			heights = heights[at+1:]
		default:
			oldest, heights = heights[at], heights[:at]
		}
	}
	return oldest, nil
}

// addPaidByName adds the first payments that have no memo, because their names spell the invoices. Entries do not show
// those, so each block with any is read.
func (f *Finder) addPaidByName(ctx context.Context, all payments, recordedAt map[chain.Hash]uint64) error {
	missing := map[uint64]map[chain.Hash]bool{}
	for invoice, height := range recordedAt {
		if known := all[invoice]; len(known) > 0 && known[0].Height == height {
			continue
		}
		if missing[height] == nil {
			missing[height] = map[chain.Hash]bool{}
		}
		missing[height][invoice] = true
	}

	for height, invoices := range missing {
		block, err := ask(ctx, f, func(ctx context.Context) (*chain.Block, error) { return readBlock(ctx, f.nodes, height) })
		if err != nil {
			return err
		}
		for _, raw := range block.Txs {
			signed, err := chain.DecodeTx(raw)
			if err != nil {
				return err
			}
			field := settlement.FieldOf(&signed.Tx)
			for _, part := range signed.Tx.Payments() {
				if invoice, ok := part.Invoice(&field); ok && invoices[invoice] {
					payment := api.InvoicePayment{Id: signed.Tx.ID(), Height: height, Amount: api.Units(part.Amount)}
					all[invoice] = append(all[invoice], payment)
				}
			}
		}
	}
	return nil
}

func readBlock(ctx context.Context, nodes *client.Client, height uint64) (*chain.Block, error) {
	raw, err := nodes.RawBlock(ctx, height, 0)
	if err != nil {
		return nil, err
	}
	return chain.DecodeBlock(raw, chain.MaxBlockBytes)
}
