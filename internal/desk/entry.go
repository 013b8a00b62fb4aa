package desk

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Entry is a stored request with what the chain says about it. One goroutine owns it.
type Entry struct {
	// Item has the status to show, which may be [deskapi.Rejected].
	deskapi.Item
	// Opened has all signatures. It describes the request, and lists the messages to sign.
	Opened *request.Opened
	// Record says when and with which token the request was stored or rejected.
	Record store.Record
	// Damaged means that a file of the request is unreadable, so that some people may have to approve again.
	Damaged bool
	// Repeated means that the call which has returned the entry found its request, or its rejection, stored already.
	Repeated bool

	losses          api.Losses   // of the chain that has described the request
	expiredApproved bool         // it was open at a loss, and has expired with all approvals
	outsideLosses   bool         // it was open at none of the losses since its last check
	others          []chain.Hash // for each deal, the other request for which its transaction counts, or zero
}

// IsOpen reports whether the request waits at the desk: for approvals, or to become final.
func (e *Entry) IsOpen() bool { return request.IsOpen(e.Status) }

// isRejectable has the statuses that a rejection hides. The others say that money has moved, or may.
var isRejectable = map[string]bool{request.Incomplete: true, request.Complete: true, request.Expired: true}

// update derives the item from the opened request and the record.
func (d *Desk) update(e *Entry) {
	e.Item = deskapi.ItemOf(e.Opened)
	e.Lost = e.loss()
	d.attribute(e)
	switch {
	case e.Status == deskapi.Rejected || e.Record.Rejected != nil && isRejectable[e.Status]:
		e.Status = deskapi.Rejected
		e.Missing = []chain.Missing{}
	case e.Lost != nil && e.Status == request.Complete:
		e.Refusal = "the chain has lost blocks (" + e.Lost.Where() + "), so the request waits for a person's decision"
	case e.Opened.IsSendable():
		e.Refusal, e.RefusalCode = d.sender.refusal(e.ID)
	}
}

// Get returns a request, also after it has ended.
func (d *Desk) Get(ctx context.Context, id chain.Hash) (*Entry, error) {
	record, err := d.cache.record(id)
	if err != nil {
		return nil, d.storeFailed(err)
	}
	copies, _ := d.cache.copies(record) // the rounds log the damage
	if len(copies) == 0 {
		return nil, errDamaged
	}

	e, err := d.open(ctx, record, copies)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	if e.isLost() != record.IsLost() || d.needsRecord(e) { // so that the lists agree with the page
		d.wake(id)
	}
	return e, nil
}

// open asks the chain about the readable copies of a record. There must be one.
func (d *Desk) open(ctx context.Context, record store.Record, copies []*request.Request) (*Entry, error) {
	return d.openWith(ctx, d.tracker, record, copies)
}

func (d *Desk) openWith(ctx context.Context, opener request.Opener, record store.Record, copies []*request.Request) (*Entry, error) {
	before, _ := d.Nodes().LossMark()
	opened, err := opener.Open(ctx, copies[0], copies[1:]...)
	if err != nil {
		return nil, err
	}
	losses, err := d.losses(ctx)
	if err != nil {
		return nil, err
	}
	if after, _ := d.Nodes().LossMark(); after != before { // some answers may be from before the loss
		return d.open(ctx, record, copies)
	}
	if losses.IsBehind(record.Seen()) { // another desk has seen more
		return nil, staleError(losses, record.Seen())
	}

	e := &Entry{Opened: opened, Record: record, Damaged: len(copies) < len(record.Copies), losses: losses}
	d.recall(e)
	if err := d.learnOwners(e); err != nil {
		return nil, d.storeFailed(err)
	}
	e.outsideLosses = d.isOutsideLosses(ctx, e)
	if e.expiredApproved, err = d.hasExpiredApproved(ctx, e); err != nil {
		return nil, err
	}
	d.update(e)
	return e, nil
}

// refresh adds what was stored since an entry was opened. It asks no node.
func (d *Desk) refresh(e *Entry) error {
	record, err := d.cache.record(e.ID)
	if err != nil {
		return d.storeFailed(err)
	}
	copies, damage := d.cache.copies(record)
	for _, other := range copies {
		if err := e.Opened.Merge(other); err != nil {
			return err
		}
	}

	e.Record = record
	e.Damaged = damage != nil
	d.update(e)
	return nil
}

// AccountsOf returns the desk's accounts that must agree to what is unpaid of a request.
func (d *Desk) AccountsOf(o *request.Opened) []chain.Address {
	return slices.DeleteFunc(slices.Clone(d.config.Accounts), func(account chain.Address) bool { return !o.Needs(account) })
}
