package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

// ProposeCancellation stores the request that cancels what is unpaid of another. That may be rejected, unless a later
// version waits: a cancellation uses up the name, so it would stop that one.
func (d *Desk) ProposeCancellation(ctx context.Context, id chain.Hash) (*Entry, error) {
	e, err := d.Get(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case e.Cancellation:
		return nil, invalid(errors.New("this request is a cancellation itself: approve or reject it"))
	case !e.Opened.IsOpen() && !e.CanOnlyBeRepeated():
		return nil, hasEnded(e)
	case !slices.Contains(d.config.Accounts, e.Sender):
		return nil, refuse(http.StatusUnprocessableEntity, CodeNotOurs, "only its sender, %s, can cancel the request", e.Sender)
	}

	successor, err := d.WaitingSuccessor(ctx, e)
	if err != nil {
		return nil, err
	}
	if successor != nil {
		refusal := refuse(http.StatusConflict, deskapi.CodeNameWaits,
			"a corrected request waits under this name, and a cancellation would stop it: if you want that, cancel it on its own page")
		refusal.Link = successor.Link
		return nil, refusal
	}

	r, err := d.tracker.ProposeCancellation(ctx, e.Opened.Request(), payer.Terms{})
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	return d.propose(ctx, r, payroll.Report{})
}

// checkNoCancellationWaits refuses a new request that a waiting cancellation would stop. Its approvers have seen another one.
func (d *Desk) checkNoCancellationWaits(ctx context.Context, e *Entry) error {
	if !e.IsOpen() || e.Cancellation {
		return nil
	}
	cancellation, err := d.CancellationOf(ctx, e)
	if cancellation == nil {
		return err
	}
	refusal := refuse(http.StatusConflict, deskapi.CodeNameWaits, "a cancellation of the name %s waits, and would stop this request: "+
		"reject that cancellation first, or wait until it is done and choose a new name", history.Quote(e.Name))
	refusal.Link = cancellation.Link
	return refusal
}

// WaitingSuccessor returns the open request that has taken the name of a rejected or expired one, or nil.
func (d *Desk) WaitingSuccessor(ctx context.Context, e *Entry) (*Entry, error) {
	if e.Status != deskapi.Rejected && !e.CanOnlyBeRepeated() {
		return nil, nil
	}
	return d.findOpen(ctx, false, e.Opened.Request().Competes)
}

// Stop is what a cancellation stops: the rows that the latest version of its name has not paid.
type Stop struct {
	Rows   int
	Payees []chain.Address // each once
	Totals assets.Totals
	Memo   string // of a single row
}

// TargetOf returns the request that a cancellation is about. It is zero for any other request, and if the desk has none.
func (d *Desk) TargetOf(ctx context.Context, e *Entry) (chain.Hash, error) {
	if !e.Cancellation {
		return chain.Hash{}, nil
	}
	own := e.Opened.Request()
	if target := d.history.Target(history.VersionOf(e.Record, own)); target != nil {
		return target.ID, nil
	}

	deal, err := d.findOpen(ctx, false, func(r *request.Request) bool { return r.IsLoneDeal() && r.SharesName(own) })
	if deal == nil {
		return chain.Hash{}, err
	}
	return deal.ID, nil
}

// StopOf returns nil unless a request is the cancellation of payments that the desk has.
func (d *Desk) StopOf(ctx context.Context, e *Entry) (*Stop, error) {
	target, err := d.TargetOf(ctx, e)
	if target.IsZero() {
		return nil, err
	}
	other, err := d.Get(ctx, target)
	if errors.Is(err, errDamaged) { // it must still be possible to cancel it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	stop, listed, catalog := &Stop{}, map[chain.Address]bool{}, amounts.NewCatalog(d.Nodes())
	for i, file := range other.Opened.Request().Files() {
		if other.Opened.Deals[i].Status == request.Final {
			continue
		}
		for _, part := range file.Tx.Payments() {
			asset, err := catalog.Numbered(ctx, part.Asset)
			if err != nil {
				return nil, d.Explain(ctx, err)
			}
			stop.Rows, stop.Memo = stop.Rows+1, string(part.Memo)
			stop.Totals.Add(assets.Unit{Asset: asset.Name, Decimals: int(asset.Decimals)}, part.Amount)
			if !listed[part.To] {
				listed[part.To], stop.Payees = true, append(stop.Payees, part.To)
			}
		}
	}
	if stop.Rows == 0 {
		return nil, nil
	}
	return stop, nil
}

// Note tells an approver at a terminal what a cancellation stops.
func (s *Stop) Note(label func(chain.Address) string) string {
	var sums []string
	for _, total := range s.Totals {
		sums = append(sums, total.String())
	}
	whom := label(s.Payees[0])
	if len(s.Payees) > 1 {
		whom = fmt.Sprintf("%d payees", len(s.Payees))
	}
	return fmt.Sprintf("this stops the payment of %s to %s", strings.Join(sums, " and "), whom)
}
