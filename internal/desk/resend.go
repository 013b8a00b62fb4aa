package desk

import (
	"context"
	"net/http"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

var errLacksApprovals = refuse(http.StatusConflict, CodeIncomplete,
	"the request lacks approvals for the account's present keys: send a lost change of keys again first, or approve it")

// Resend lets the desk send a lost request again, with the transactions that were approved. It can be repeated: a
// request that is on its way or final is returned as it is.
func (d *Desk) Resend(ctx context.Context, id chain.Hash) (*Entry, error) {
	e, err := d.Get(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case e.Status == request.Final:
		return e, nil
	case !e.IsOpen():
		return nil, hasEnded(e)
	case !e.Opened.IsSendable():
		return nil, errLacksApprovals
	case e.Lost == nil:
		return d.keep(ctx, e, false)
	}
	return d.release(ctx, e)
}

// release makes a lost request wait like any other. A crash between its writes leaves it lost.
func (d *Desk) release(ctx context.Context, e *Entry) (*Entry, error) {
	if err := d.checkNotCancelled(ctx, e); err != nil {
		return nil, err
	}
	if err := d.storeCheck(e); err != nil {
		return nil, d.storeFailed(err)
	}

	d.deciding.Lock()
	defer d.deciding.Unlock()
	if err := d.config.Store.Reopen(e.ID); err != nil {
		return nil, d.storeFailed(err)
	}
	released := store.Check{Losses: e.losses, NameCancelled: e.check().NameCancelled}
	if err := d.config.Store.SetCheck(e.ID, released); err != nil {
		return nil, d.storeFailed(err)
	}

	d.config.Log.Info("a lost request is sent again", "id", e.ID, "name", e.Name, "token_name", CallerOf(ctx).Name)
	return d.stored(e)
}

// checkNotCancelled refuses a request if the chain has lost a cancellation of its name.
func (d *Desk) checkNotCancelled(ctx context.Context, e *Entry) error {
	isCancelled, err := d.IsNameCancelled(ctx, e)
	if err != nil || !isCancelled {
		return err
	}

	var loss deskapi.Loss
	if len(e.losses) > 0 {
		loss.FirstHeight = e.losses[len(e.losses)-1].FirstHeight
	}
	if e.Lost != nil {
		loss = *e.Lost
	}
	return refuse(http.StatusConflict, CodeCancelled, "this name was cancelled, and the chain has lost the cancellation "+
		"(%s): send that again, and pay what is still wanted under a new name", loss.Where())
}

// dismiss closes a lost request. It uses the mark of a rejection, which every release respects.
func (d *Desk) dismiss(ctx context.Context, e *Entry, mark store.Mark) (*Entry, error) {
	if e.Status == request.Pending {
		return nil, errApproved
	}
	if err := d.storeCheck(e); err != nil {
		return nil, d.storeFailed(err)
	}
	if err := d.config.Store.Reject(e.ID, mark); err != nil {
		return nil, d.storeFailed(err)
	}
	d.config.Log.Info("a lost request is dismissed", "id", e.ID, "name", e.Name, "token_name", CallerOf(ctx).Name)
	d.wake(e.ID)

	// A desk sends only if it has seen the release without the mark. That release is then visible here.
	if err := d.refresh(e); err != nil {
		return nil, err
	}
	if e.Opened.IsSendable() && !e.Record.IsLost() {
		return nil, errApproved
	}
	return e, nil
}
