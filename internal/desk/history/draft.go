package history

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Source is what a desk knows of a request now.
type Source struct {
	deskapi.Item
	Opened *request.Opened
	Stored store.Record      // without copies if the request is new
	Others []chain.Hash      // the [Deal].Other of each deal
	Book   *addressbook.Book // may be nil
}

// Note returns that of a copy with the present approvals.
func (e *Source) Note(now time.Time) store.CopyNote {
	note := store.CopyNote{Time: now.UTC()}
	var keys []chain.Address
	for _, a := range e.Opened.Approvals {
		if !a.Void {
			note.Signers = append(note.Signers, a.Signer)
			keys = append(keys, a.Key)
		}
	}
	note.Names = e.names(keys, len(e.Stored.Copies) == 0)
	return note
}

// Draft returns the record of a request as it would be written now. What the stored record says about the past stays.
func (x *Index) Draft(ctx context.Context, catalog *amounts.Catalog, e *Source) (*Record, error) {
	stored, err := x.Load(e.ID)
	isFirst := errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrDamaged) // a damaged record is written again
	switch {
	case isFirst:
		stored = &Record{Record: e.Stored}
		stored.Origin.RemoveValues()
	case err != nil: // it may be the only source of names and times
		return nil, err
	}
	record := &Record{
		Record: e.Stored, Name: e.Name, Sender: e.Sender, Kind: e.Opened.Request().Files()[0].Tx.Kind, Cancellation: e.Cancellation,
		Status: e.Status, Lost: e.Lost, SupersededBy: e.SupersededBy, Decimals: map[string]int{},
	}
	record.Origin = stored.Origin

	named, err := e.addDeals(ctx, catalog, record, stored)
	if err != nil {
		return nil, err
	}
	notes := x.store.CopyNotes(e.Stored)
	record.Approvals = approvalsOf(e.Opened, stored.Approvals, notes)
	record.Warnings = warningsOf(stored.Warnings, notes)
	record.Time = timeOf(e, record)

	// The earliest name of an address counts. A payee that had none when the record was first written gets none later.
	for _, a := range slices.Concat(record.Approvals, record.Approvers()) {
		named = append(named, a.Key)
	}
	record.Names = e.names(named, isFirst)
	for _, note := range slices.Backward(notes) {
		record.Names = overlaid(record.Names, note.Names)
	}
	record.Names = overlaid(record.Names, stored.Names)
	return record, nil
}

// overlaid adds names to others, and replaces those of the same addresses.
func overlaid(names, preferred map[chain.Address]string) map[chain.Address]string {
	if names == nil {
		return maps.Clone(preferred)
	}
	maps.Copy(names, preferred)
	return names
}

// names looks up some addresses, and with withParties all in the transactions. Without a book it returns nil.
func (e *Source) names(addresses []chain.Address, withParties bool) map[chain.Address]string {
	if e.Book == nil {
		return nil
	}

	names := e.Book.Names(addresses...)
	if withParties {
		for _, file := range e.Opened.Request().Files() {
			maps.Copy(names, review.PartiesOf(e.Book, &file.Tx).Names)
		}
	}
	return names
}

// addDeals asks the nodes only about blocks that the stored record lacks. It returns the issuers of the assets.
func (e *Source) addDeals(ctx context.Context, catalog *amounts.Catalog, record, stored *Record) ([]chain.Address, error) {
	payments, assets, err := PaymentsOf(ctx, catalog, e.Opened.Request())
	if err != nil {
		return nil, err
	}

	var unread []int
	for i, state := range e.Opened.Deals {
		deal := Deal{
			ID: state.ID, Payments: payments[i], Status: state.Status, Transaction: state.Transaction(), Height: state.Height,
			Other: e.Others[i],
		}
		isKnown := i < len(stored.Deals) && stored.Deals[i].Transaction == deal.Transaction && stored.Deals[i].Height == deal.Height
		switch {
		case isKnown:
			deal.Execution = stored.Deals[i].Execution
		case deal.Height > 0:
			unread = append(unread, i)
		}
		record.Deals = append(record.Deals, deal)
	}

	executions, err := e.Opened.Executions(ctx, unread)
	if err != nil {
		return nil, err
	}
	for i, index := range unread {
		record.Deals[index].Execution = executions[i]
	}

	var issuers []chain.Address
	for _, asset := range assets {
		record.Decimals[asset.Name] = int(asset.Decimals)
		issuers = append(issuers, asset.Issuer)
	}
	return issuers, nil
}

// PaymentsOf returns the rows of each deal, and their assets.
func PaymentsOf(
	ctx context.Context, catalog *amounts.Catalog, r *request.Request,
) ([][]Payment, map[chain.AssetID]amounts.Asset, error) {
	files := r.Files()
	deals, assets := make([][]Payment, len(files)), map[chain.AssetID]amounts.Asset{}
	if r.IsCancellation() {
		return deals, assets, nil
	}

	for i, file := range files {
		for _, part := range file.Tx.Payments() {
			asset, err := catalog.Numbered(ctx, part.Asset)
			if err != nil {
				return nil, nil, err
			}
			assets[part.Asset] = asset

			payment := Payment{To: part.To, Asset: asset.Name, Amount: api.Units(part.Amount), Memo: string(part.Memo)}
			if part.From != r.Sender() {
				payment.From = part.From
			}
			deals[i] = append(deals[i], payment)
		}
	}
	return deals, assets, nil
}

// Approvals returns those that the desk has stored for a request, with their times.
func (x *Index) Approvals(stored store.Record, o *request.Opened) []Approval {
	return approvalsOf(o, nil, x.store.CopyNotes(stored))
}

// approvalsOf adds to the approvals that are known. The first note of a key has its time.
func approvalsOf(o *request.Opened, known []Approval, notes []store.CopyNote) []Approval {
	all := slices.Clone(known)
	add := func(signer chain.Signer, at time.Time) {
		if !slices.ContainsFunc(all, func(a Approval) bool { return a.Signer == signer }) {
			all = append(all, Approval{Signer: signer, Time: at})
		}
	}

	for _, note := range notes {
		for _, signer := range note.Signers {
			add(signer, note.Time)
		}
	}
	for _, a := range o.Approvals {
		add(a.Signer, time.Time{})
	}
	return all
}

// warningsOf adds those of the notes to the warnings that are known.
func warningsOf(known []review.Warning, notes []store.CopyNote) []review.Warning {
	all := slices.Clone(known)
	for _, note := range notes {
		for _, warning := range note.Warnings {
			kept := review.Warning{Text: payroll.WithoutValues(warning.Text), Rows: warning.Rows}
			if !slices.Contains(all, kept) && !slices.Contains(known, warning) { // release 0.8.0 has kept the values
				all = append(all, kept)
			}
		}
	}
	return all
}

// timeOf is when a request got its status. Without the block, it is when the desk noticed that.
func timeOf(e *Source, record *Record) time.Time {
	if e.Status == deskapi.Rejected {
		return e.Stored.Rejected.Time
	}
	expiry, isTime := chain.TimeUntil(e.ValidUntil)
	if e.Status == request.Expired && isTime {
		return expiry.UTC()
	}

	var last time.Time
	for _, deal := range record.Deals {
		if deal.Time.After(last) {
			last = deal.Time
		}
	}
	if last.IsZero() && e.Stored.Ended != nil {
		return e.Stored.Ended.Time
	}
	return cmp.Or(last, record.Origin.Time)
}
