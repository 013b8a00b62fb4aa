package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// Approval is what one key has signed for one account.
type Approval struct {
	chain.Signer
	// Signatures has one for each of [request.Request.Messages].
	Signatures [][]byte
	// AcceptsExpiry is the consent for which [request.Opened.NeedsConsent] asks.
	AcceptsExpiry bool
}

// AddSignatures adds an approval to an open request. added is false if the key has approved already, or is not needed.
func (d *Desk) AddSignatures(ctx context.Context, id chain.Hash, a Approval) (_ *Entry, added bool, _ error) {
	e, err := d.Get(ctx, id)
	if err != nil {
		return nil, false, err
	}
	if !e.IsOpen() {
		return nil, false, hasEnded(e)
	}

	if err := d.storeCheck(e); err != nil { // an approval after a loss must not count as one from before it
		return nil, false, d.storeFailed(err)
	}

	var accepted uint64
	if a.AcceptsExpiry {
		accepted = e.ValidUntil
	}
	added, err = e.Opened.AddSignatures(ctx, a.Signer, a.Signatures, accepted)
	switch {
	case errors.Is(err, approval.ErrNotAsked):
		return nil, false, refuse(http.StatusUnprocessableEntity, CodeNotAsked, "%v", err)
	case errors.Is(err, approval.ErrLongExpiry):
		return nil, false, refuse(http.StatusUnprocessableEntity, CodeLongExpiry, "%v", err)
	case err != nil:
		return nil, false, invalid(err)
	}

	if added {
		e, err = d.addCopy(ctx, e, e.Opened.DescribeChecked)
	} else {
		e, err = d.keep(ctx, e, false)
	}
	return e, added, err
}

// merge adds the approvals of a copy to a stored request. The copy also takes the place of damaged ones.
func (d *Desk) merge(ctx context.Context, record store.Record, other *request.Request) (*Entry, error) {
	copies, _ := d.cache.copies(record)
	isUnreadable := len(copies) == 0
	if isUnreadable {
		copies = append(copies, other)
	}
	e, err := d.open(ctx, record, copies)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	e.Repeated = true
	if !e.IsOpen() {
		return d.keep(ctx, e, isUnreadable)
	}

	if err := d.storeCheck(e); err != nil { // an approval after a loss must not count as one from before it
		return nil, d.storeFailed(err)
	}

	before := countApprovals(e.Opened)
	if err := e.Opened.Merge(other); err != nil {
		return nil, invalid(err)
	}
	if countApprovals(e.Opened) > before {
		return d.addCopy(ctx, e, e.Opened.DescribeChecked)
	}
	restoresName := e.Name == "" && other.Name() != ""
	return d.keep(ctx, e, isUnreadable || restoresName)
}

// countApprovals counts those of the deals that can still be sent.
func countApprovals(o *request.Opened) (count int) {
	for i, file := range o.Request().Files() {
		if request.IsOpen(o.Deals[i].Status) {
			count += len(file.Approvals)
		}
	}
	return count
}

// keep makes the approvals of an entry durable. Even if none is new, their writer may have crashed before its sync.
func (d *Desk) keep(ctx context.Context, e *Entry, isChanged bool) (*Entry, error) {
	if isChanged {
		return d.addCopy(ctx, e, e.Opened.Describe)
	}
	if err := d.config.Store.Sync(e.ID); err != nil {
		return nil, d.storeFailed(err)
	}
	return d.stored(e)
}

// describer is [request.Opened.Describe], or [request.Opened.DescribeChecked].
type describer func(context.Context, *addressbook.Book, audience.Audience) (*request.Description, error)

// addCopy stores a changed entry, unless describe fails. A new approval needs the describer that refuses paid invoices.
func (d *Desk) addCopy(ctx context.Context, e *Entry, describe describer) (*Entry, error) {
	text := e.Opened.Request().Marshal()
	switch {
	case len(text) > request.MaxBytes:
		return nil, ErrTooLarge
	case len(e.Record.Copies) >= d.limits.copies:
		return nil, refuse(http.StatusTooManyRequests, CodeFull,
			"the request has been changed %d times, which is the most: reject it, and propose it again", d.limits.copies)
	}

	note, err := d.noteWithWarnings(ctx, e, describe)
	if err != nil {
		return nil, err
	}
	if err := d.config.Store.NoteCopy(e.ID, text, note); err != nil {
		return nil, d.storeFailed(err)
	}
	if err := d.config.Store.AddCopy(e.ID, text); err != nil {
		return nil, d.storeFailed(err)
	}
	d.config.Log.Info("approvals stored", "id", e.ID, "name", e.Name, "token_name", CallerOf(ctx).Name)
	return d.stored(e)
}

// stored returns an entry after a write, with what others have written meanwhile.
func (d *Desk) stored(e *Entry) (*Entry, error) {
	if err := d.refresh(e); err != nil {
		return nil, err
	}
	if e.Status != request.Incomplete {
		d.wake(e.ID)
	}
	return e, nil
}

var errApproved = refuse(http.StatusConflict, CodeApproved,
	"the request has all approvals, and may be on its way: only a cancellation can stop it")

// maxReasonLength is in characters.
const maxReasonLength = 200

// Reject is [Desk.RejectFor] without a reason.
func (d *Desk) Reject(ctx context.Context, id chain.Hash) (*Entry, error) {
	return d.RejectFor(ctx, id, "")
}

// RejectFor closes an incomplete or lost request, which frees its name and deletes the values of its unused columns. It
// revokes no signature. It can be repeated, and the first reason stays.
func (d *Desk) RejectFor(ctx context.Context, id chain.Hash, reason string) (*Entry, error) {
	mark := d.mark(ctx)
	mark.Reason = strings.TrimSpace(reason)
	if utf8.RuneCountInString(mark.Reason) > maxReasonLength {
		return nil, invalid(fmt.Errorf("the reason has more than %d characters: shorten it", maxReasonLength))
	}

	e, err := d.Get(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case e.Status == deskapi.Rejected:
		if err := d.config.Store.DeleteUnused(id); err != nil { // the first call may have failed after its mark
			return nil, d.storeFailed(err)
		}
		e.Repeated = true
		return d.keep(ctx, e, false)
	case e.Lost != nil:
		return d.dismiss(ctx, e, mark)
	case !e.IsOpen():
		return nil, hasEnded(e)
	case e.Status != request.Incomplete:
		return nil, errApproved
	}

	if err := d.config.Store.Reject(id, mark); err != nil {
		return nil, d.storeFailed(err)
	}
	d.config.Log.Info("request rejected", "id", id, "name", e.Name, "token_name", mark.By, "reason", mark.Reason)
	d.wake(id)

	// A desk sends only if it has seen the last approval without the mark. That approval is then visible here.
	if err := d.refresh(e); err != nil {
		return nil, err
	}
	if e.Opened.IsSendable() {
		return nil, errApproved
	}
	return e, nil
}
