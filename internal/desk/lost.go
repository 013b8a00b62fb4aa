package desk

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// isLost reports whether the chain lacks what a request has done, or may have done. It ignores a dismissal.
func (e *Entry) isLost() bool {
	o, record := e.Opened, e.Record
	isNew := len(record.Copies) == 0
	switch {
	case isNew || record.Rejected != nil && !record.IsLost():
		return false
	case o.Status == request.Final || o.Status == request.Cancelled:
		return false
	case record.Ended != nil:
		return e.hasLostItsEnd()
	case record.IsLost():
		return true
	case !isUnchecked(record, e.losses) || e.outsideLosses:
		return false
	}
	return e.mayHaveBeenFinal()
}

// mayHaveBeenFinal reports whether a request may have become final in the blocks that a recovery has lost. The desk has
// recorded no end for it, but may not have seen the last of those blocks. So the approvals decide: the request cannot have
// been final unless it had enough of them.
func (e *Entry) mayHaveBeenFinal() bool {
	o := e.Opened
	if o.IsSendable() || e.expiredApproved {
		return true // it has all approvals
	}

	// An approval is void if its key may not sign for the account. The lost blocks may have had a change of keys that
	// allowed it, and the request may then have been complete.
	hasVoidApproval := slices.ContainsFunc(o.Approvals, func(a request.Approval) bool { return a.Void })
	return o.IsOpen() && hasVoidApproval
}

// hasLostItsEnd compares the mark of the end with a status that is neither final nor cancelled.
func (e *Entry) hasLostItsEnd() bool {
	o, end := e.Opened, e.Record.Ended
	switch {
	case o.IsOpen():
		return true
	case o.Status == request.Unknown: // its ticket is used, and the nodes have pruned the block
		return e.Record.IsLost()
	case o.PaidRows < end.PaidRows:
		return true
	case end.Status == request.Final || end.Status == request.Cancelled:
		return true
	case end.Status != "":
		return false
	}

	// Release 0.5.0 has not noted the status. A request that ended before its expiry had a ticket used.
	expiry, isTime := chain.TimeUntil(o.Request().ValidUntil())
	endedEarly := o.Status == request.Expired && isTime && end.Time.Before(expiry)
	return e.Record.IsLost() || endedEarly && isUnchecked(e.Record, e.losses)
}

// check returns what the directory should say about an entry.
func (e *Entry) check() store.Check {
	check := store.Check{Losses: e.losses, Lost: e.isLost(), NameCancelled: e.Record.IsNameCancelled()}
	if !check.Lost {
		return check
	}

	check.FirstHeight, _ = e.losses.FirstLostSince(e.Record.Seen())
	if e.Record.IsLost() {
		check.FirstHeight = cmp.Or(e.Record.Checked.FirstHeight, check.FirstHeight)
	}
	wasCancelled := e.Record.Ended != nil && e.Record.Ended.Status == request.Cancelled
	check.NameCancelled = check.NameCancelled || wasCancelled || e.Cancellation
	return check
}

// loss returns what callers see of a lost request, or nil if it is not lost, or was dismissed.
func (e *Entry) loss() *deskapi.Loss {
	check := e.check()
	if !check.Lost || e.Record.Rejected != nil {
		return nil
	}

	kind := e.Opened.Request().Files()[0].Tx.Kind
	return &deskapi.Loss{
		FirstHeight: check.FirstHeight,
		WasOpen:     e.Record.Ended == nil,
		Urgent:      e.Cancellation || kind == chain.TxFreeze || kind == chain.TxKeys,
		Cancelled:   check.NameCancelled && !e.Cancellation,
	}
}

// isOutsideLosses reports whether a request without an end was open at none of the losses since its last check. It had
// expired before them, or was entered afterwards: release 0.5.0 has not stored the losses that a request follows.
func (d *Desk) isOutsideLosses(ctx context.Context, e *Entry) bool {
	later := e.losses.Since(e.Record.Seen())
	if len(later) == 0 || len(e.Record.Copies) == 0 || e.Record.Ended != nil {
		return false
	}

	engine, origin := d.config.Engine, e.Record.Origin
	isDated := origin.Bytes > 0 // a damaged origin has only the time of its file
	for _, loss := range later {
		wasValid := func(file *approval.File) bool {
			expired, _ := engine.ExpiredBefore(ctx, loss, file.Tx.ValidUntil)
			return !expired
		}
		cameLater := isDated && engine.RecoveredBefore(ctx, loss, origin.Time)
		if !cameLater && slices.ContainsFunc(e.Opened.Request().Files(), wasValid) {
			return false
		}
	}
	return true
}

// hasExpiredApproved reports whether a request that was open at a loss has expired with all approvals.
func (d *Desk) hasExpiredApproved(ctx context.Context, e *Entry) (bool, error) {
	wasOpen := len(e.Record.Copies) > 0 && e.Record.Ended == nil && isUnchecked(e.Record, e.losses)
	if !wasOpen || e.Opened.Status != request.Expired {
		return false, nil
	}

	expired := slices.IndexFunc(e.Opened.Deals, func(deal request.Deal) bool { return deal.Status == request.Expired })
	file := e.Opened.Request().Files()[expired]
	agreement, err := approval.ReadAgreement(ctx, d.Nodes(), &file.Tx)
	if err != nil {
		return false, err
	}
	return len(file.Missing(agreement)) == 0, nil
}

// storeCheck makes the check of an entry durable, if it is news. It leaves a record alone that has changed meanwhile,
// because a person may have asked to send the request again.
func (d *Desk) storeCheck(e *Entry) error {
	check := e.check()
	if check.Lost == e.Record.IsLost() && !isUnchecked(e.Record, e.losses) {
		return nil
	}

	d.deciding.Lock()
	defer d.deciding.Unlock()
	stored, err := d.cache.record(e.ID)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(stored.Checked, e.Record.Checked) {
		return nil
	}

	if check.Lost && !e.Record.IsLost() {
		d.config.Log.Warn("request lost in a recovery: resend or dismiss it", "id", e.ID, "name", e.Name,
			"request_status", e.Status, "first_lost_height", check.FirstHeight)
	}
	defer d.cache.forget(e.ID)
	if err := d.config.Store.SetCheck(e.ID, check); err != nil {
		return err
	}
	e.Record.Checked = &check
	return nil
}

// IsNameCancelled reports whether the chain has lost a cancellation of a request's name. The desk then never sends the
// request, even if the cancellation has expired or was dismissed.
func (d *Desk) IsNameCancelled(ctx context.Context, e *Entry) (bool, error) {
	if e.Cancellation {
		return false, nil
	}
	if e.check().NameCancelled {
		return true, nil
	}
	records, _, err := d.cache.records()
	if err != nil {
		return false, d.storeFailed(err)
	}

	own, isLost := e.Opened.Request(), e.isLost()
	for _, record := range records {
		mayBeLost := isLost || record.IsLost() || record.IsNameCancelled() || isUnchecked(record, e.losses)
		if !mayBeLost || record.ID == e.ID {
			continue
		}
		copies, _ := d.cache.copies(record)
		if !slices.ContainsFunc(copies, own.SharesName) {
			continue
		}

		other, err := d.open(ctx, record, copies)
		if err != nil {
			return false, d.Explain(ctx, err)
		}
		if other.check().NameCancelled {
			return true, nil
		}
	}
	return false, nil
}
