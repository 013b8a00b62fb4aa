package request

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// addWarnings sets what the approvers of an open request should know before they sign.
func (d *Description) addWarnings(ctx context.Context, reviewer *review.Reviewer) error {
	o, reader := d.opened, reviewer.Reader()
	if !o.IsOpen() {
		return nil
	}

	var unpaid []chain.Part
	var expiries []string
	for _, i := range o.unusedOrAll() {
		tx := &o.request.files[i].Tx
		unpaid = append(unpaid, o.request.rows[i]...)
		if until := chain.FormatUntil(tx.ValidUntil); until != chain.FormatUntil(d.ValidUntil) {
			expiries = append(expiries, fmt.Sprintf("deal %d has another expiry: %s", i+1, until))
		}
	}

	var warnings []string
	var err error
	if len(o.Deals) == 1 {
		warnings, err = reviewer.Warnings(ctx, &o.request.files[0].Tx)
	} else {
		reviewer.ReadAhead(ctx, o.UnpaidRows())
		warnings, err = runWarnings(ctx, reviewer, d.From, unpaid)
	}
	if err != nil {
		return err
	}

	payees, repeats := reviewer.PayeeWarnings(ctx, o.UnpaidRows()), d.repeatedRows()
	d.WarnedRows = map[string]review.RowRanges{}
	for _, warning := range slices.Concat(payees, repeats) {
		d.WarnedRows[warning.Text] = warning.Rows
	}

	d.Warnings = slices.Concat(review.Texts(payees), warnings,
		FundsWarnings(ctx, reviewer, d.From, unpaid), review.Texts(repeats), expiries)
	if reader == audience.Form && o.request.LacksName() { // at a terminal, the engine warns of it
		d.Warnings = append(d.Warnings, "the file has no name, so it cannot be checked whether its payment was made in another "+
			"way, and its sender cannot approve it: upload the file as it was written, or enter the payment under its name")
	}
	d.FeeWarning = review.FeeWarning(o.sender, uint64(d.Fee), unpaid, reader)
	d.NewPayeeNote = reviewer.NewPayeeNote(ctx, unpaid)
	return nil
}

// addInvoiceWarnings puts those about paid invoices and again before the others.
func (d *Description) addInvoiceWarnings() {
	if !d.opened.IsOpen() {
		return
	}

	warnings := d.InvoiceWarnings(invoices.Rows)
	again := slices.DeleteFunc(d.opened.request.AgainRows(), func(number int) bool { return d.Payments[number-1].Paid })
	if len(again) > 0 {
		warnings = append(warnings, review.AgainWarning(again, d.Rows))
	}
	for _, warning := range warnings {
		d.WarnedRows[warning.Text] = warning.Rows
	}
	d.Warnings = append(review.Texts(warnings), d.Warnings...)
}

// UnpaidRows returns the payments of the deals whose tickets are unused.
func (o *Opened) UnpaidRows() (rows []review.Row) {
	before := 0
	for i, deal := range o.Deals {
		if deal.Height == 0 {
			rows = append(rows, review.RowsOf(o.request.rows[i], before)...)
		}
		before += deal.Rows
	}
	return rows
}

// runWarnings applies [review.Reviewer.Warnings] to each asset of a run, not to each deal, which would repeat them 100
// times. It reviews the recipients of an asset other than POS in groups, up to the first that has a warning.
func runWarnings(ctx context.Context, reviewer *review.Reviewer, sender chain.Address, parts []chain.Part) ([]string, error) {
	var ids []chain.AssetID
	byAsset := map[chain.AssetID][]chain.Part{}
	seen := map[holding]bool{}
	for _, p := range parts {
		if p.Asset == chain.POS {
			continue
		}
		if byAsset[p.Asset] == nil {
			ids = append(ids, p.Asset)
		}
		if to := (holding{p.To, p.Asset}); !seen[to] {
			seen[to] = true
			byAsset[p.Asset] = append(byAsset[p.Asset], chain.Part{From: p.From, To: p.To, Asset: p.Asset, Amount: 1})
		}
	}

	var all []string
	for _, id := range ids {
		for group := range slices.Chunk(byAsset[id], chain.MaxParts) {
			deal := &chain.Tx{Kind: chain.TxDeal, From: sender, Payload: chain.DealPayload(group)}
			warnings, err := reviewer.Warnings(ctx, deal)
			if err != nil {
				return nil, err
			}
			all = append(all, warnings...)
			if len(warnings) > 0 {
				break
			}
		}
	}
	return slices.Compact(all), nil
}

// FundsWarnings has a warning for each asset of which an account has less now than it is to pay in some payments.
func FundsWarnings(ctx context.Context, reviewer *review.Reviewer, account chain.Address, parts []chain.Part) (warnings []string) {
	for _, debit := range chain.Debits(parts) {
		asset, err := reviewer.Catalog().Numbered(ctx, debit.Asset)
		if err != nil || debit.Account != account || debit.Account == asset.Issuer {
			continue
		}

		held, isKnown := reviewer.Holding(ctx, account, asset)
		if !isKnown {
			continue // the chain checks it when the payments are sent
		}
		if has := uint64(max(held.Amount, 0)); has < debit.Amount {
			warnings = append(warnings, fmt.Sprintf("the account %s has only %s now, and is to give %s",
				debit.Account, asset.Format(has), asset.Format(debit.Amount)))
		}
	}
	return warnings
}

// repeatedRows warns of unpaid rows that equal an earlier row.
func (d *Description) repeatedRows() []review.Warning {
	var repeats []Row
	var numbers []int
	first := map[review.Part]int{}
	for _, row := range d.Payments {
		switch {
		case first[row.Part] == 0:
			first[row.Part] = row.Number
		case !row.Paid:
			repeats = append(repeats, row)
			numbers = append(numbers, row.Number)
		}
	}
	if len(repeats) == 0 {
		return nil
	}

	warning := fmt.Sprintf("row %d has the same recipient, amount and memo as row %d", repeats[0].Number, first[repeats[0].Part])
	if len(repeats) > 1 {
		warning += fmt.Sprintf(", and %d rows in all repeat an earlier one", len(repeats))
	}
	return []review.Warning{{Text: warning + ": each is a separate payment", Rows: review.RangesOf(numbers)}}
}
