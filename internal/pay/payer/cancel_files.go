package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Cancellation is the unsigned files that cancel a name. It has several only if they are nameless.
type Cancellation struct {
	Name  string // "" if the payment's file has lost it
	Files []*approval.File
}

// CancellationOf returns what cancels the payment or the run in some files, also if that is paid already. name is the
// run's, or that of the only file. It uses the fee and the expiry of the terms. An error carries its outcome.
func (e *Engine) CancellationOf(ctx context.Context, name string, files []*approval.File, terms Terms) (*Cancellation, error) {
	c := e.newCall(Order{Fee: terms.Fee, Expiry: terms.Expiry})
	first, label := files[0], cmp.Or(name, "the request")
	if err := c.checkChain(first, label); err != nil {
		return nil, err
	}

	var t *ticket
	var err error
	if first.Name == name {
		t, err = c.openToStop(ctx, &first.Tx, name, label)
	} else {
		t, err = c.openWholeName(ctx, first.Tx.From, name, label)
	}
	if err != nil {
		return nil, err
	}
	return t.cancellationFiles(ctx, files)
}

// proposeCancellation is [ticket.cancelBoth] for [Terms.ProposeAs].
func (t *ticket) proposeCancellation(ctx context.Context) Result {
	if err := t.checkSender(); err != nil {
		return resultOf(nil, err)
	}
	if used := t.used(); used != nil {
		if result := resultOf(t.reportCancellation(used)); result.Err != nil || !t.leavesOtherOpen() {
			return result
		}
	}
	cancellation, err := t.cancellationFiles(ctx, nil)
	if err != nil {
		return resultOf(nil, err)
	}
	return Result{Outcome: Proposed, Cancellation: cancellation}
}

// cancellationFiles returns the cancellation that t wants. A nameless one also has a file for the other ticket, and one for
// each of some deals: their run may advance while the cancellation waits for approval.
func (t *ticket) cancellationFiles(ctx context.Context, deals []*approval.File) (*Cancellation, error) {
	of := t.claim
	if len(t.want.Name) > 0 && of.name == "" {
		return nil, AsRefused(fmt.Errorf("the file for the cancellation of %s needs the payment's name: give that", t.label))
	}

	targets := []claim{of}
	if len(t.want.Name) == 0 && of.other != 0 {
		targets = append(targets, of.ofOther())
	}
	if len(targets) > 1 && of.role == roleNamelessDeal {
		slices.Reverse(targets) // NAME comes before NAME#1
	}
	var names []string
	for _, deal := range deals {
		isListed := slices.ContainsFunc(targets, func(other claim) bool { return other.own == deal.Tx.Nonce })
		if len(t.want.Name) == 0 && !isListed {
			targets = append(targets, claim{own: deal.Tx.Nonce, name: deal.Name})
			names = append(names, deal.Name)
		}
	}
	if len(names) > 0 {
		t.call.order.Preread = t.call.engine.Preread(t.From, names...)
	}

	cancellation := &Cancellation{Name: targets[0].name}
	for _, target := range targets {
		file, err := t.cancellationFile(ctx, target)
		if err != nil {
			return nil, err
		}
		cancellation.Files = append(cancellation.Files, file)
		t.call.order.Expiry = Expiry{Given: true, At: file.Tx.ValidUntil}
	}
	return cancellation, nil
}

// cancellationFile returns the file for t's own ticket, or the nameless one for another. Its expiry leaves time to collect
// approvals, and its fee covers all of them.
func (t *ticket) cancellationFile(ctx context.Context, of claim) (_ *approval.File, err error) {
	if of.own != t.claim.own {
		if t, err = t.call.openAlone(ctx, t.From, of.own, t.label); err != nil {
			return nil, err
		}
	}

	tx := settlement.TicketCancellation(t.From, t.Nonce, 0, 0)
	tx.Name, tx.ValidUntil = t.want.Name, fileExpiry(t.sender, tx)
	weight, err := t.call.maxWeight(ctx, tx)
	if err != nil {
		return nil, AsRefused(err)
	}
	if tx, err = t.completeCancellation(tx, weight); err != nil {
		return nil, AsRefused(err)
	}
	return t.newFile(tx, of.name)
}

func (t *ticket) newFile(tx *chain.Tx, name string) (*approval.File, error) {
	file, err := approval.New(t.Genesis, tx)
	if err != nil {
		return nil, t.classify(err)
	}
	file.Name = name
	return file, nil
}
