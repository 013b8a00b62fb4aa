package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// The functions in this file choose the transaction that stops a payment. Each returns a ticket that wants it.

// openWholeName opens a name for its cancellation, which stops its single payment or its run.
func (c *call) openWholeName(ctx context.Context, account chain.Address, name, label string) (*ticket, error) {
	of := singleClaim(c.genesis, name)
	want := settlement.TicketCancellation(account, of.own, 0, 0)
	settlement.NameOf(c.genesis, name).SetCancellation(want)
	t, err := c.open(ctx, of.record(account), of, want, label)
	if err != nil {
		return nil, err
	}

	first := t.status.otherTicket
	isUsedWithoutName := func(s *NameStatus) bool { return s.onChain.UsedBy != nil && !s.hasTaggedRecord() }
	if t.sender.Protocol >= chain.Version4 && !isUsedWithoutName(t.status) && !isUsedWithoutName(first) {
		return t, nil
	}

	// Begin with the ticket for which a payment waits.
	want.Name = nil
	isFirstInUse := first.onChain.UsedBy == nil && first.ticketState() != NameUnused
	if isFirstInUse && t.onChain.Pending == nil && (t.onChain.UsedBy == nil || t.status.isCancellation()) {
		return c.openNamelessDeal(ctx, account, name, 0, label)
	}
	return t, nil
}

// openNamelessDeal opens a deal of a nameless run, counted from 0, for its nameless cancellation.
func (c *call) openNamelessDeal(ctx context.Context, account chain.Address, run string, index int, label string) (*ticket, error) {
	of := dealClaim(c.genesis, run, index, false)
	return c.open(ctx, of.record(account), of, settlement.TicketCancellation(account, of.own, 0, 0), label)
}

// openToStop opens what stops a known transaction. name is that from which its ticket is derived, or "".
func (c *call) openToStop(ctx context.Context, tx *chain.Tx, name, label string) (*ticket, error) {
	of := claimOf(c.genesis, name, tx)
	run, index, _ := settlement.PayrollOf(of.name)
	switch {
	case of.role == roleAlone:
		return c.openAlone(ctx, tx.From, tx.Nonce, label)
	case of.role == roleDeal && of.name == "":
		return nil, AsRefused(fmt.Errorf("%s is a deal of a payroll, which is cancelled as a whole: give the payroll's name", label))
	case of.name == "":
		want := settlement.TicketCancellation(tx.From, tx.Nonce, 0, 0)
		want.Name = (&chain.Name{Tag: of.tag, Also: of.other}).Encode()
		return c.open(ctx, of.record(tx.From), of, want, label)
	case of.role == roleSingle:
		return c.openWholeName(ctx, tx.From, of.name, label)
	case of.role == roleDeal || PaymentName(of.name) != of.name:
		return c.openWholeName(ctx, tx.From, run, label)
	}
	return c.openNamelessDeal(ctx, tx.From, run, index, label)
}

// openRecordToStop is [call.openToStop] for what the outbox has stored.
func (c *call) openRecordToStop(ctx context.Context, record *outbox.Ticket, label string) (*ticket, error) {
	for _, tx := range transactionsOf(record) {
		if tx != nil {
			return c.openToStop(ctx, tx, record.Name, label)
		}
	}
	return c.openToStop(ctx, &chain.Tx{From: record.From, Nonce: record.Nonce}, record.Name, label)
}

// openNameToStop opens what stops the payment that a user has named. isKnown means that there is evidence of one.
//
// A name such as may#2 is that of a single payment, or of a deal. Only a nameless deal is cancelled by itself.
func (c *call) openNameToStop(ctx context.Context, account chain.Address, name string) (_ *ticket, isKnown bool, _ error) {
	if _, err := chain.TicketFor(c.genesis, name); err != nil {
		return nil, false, AsRefused(err)
	}
	t, err := c.openWholeName(ctx, account, name, name)
	if err != nil {
		return nil, false, err
	}
	isKnown = t.initialState != NameUnused || t.status.openRun != nil
	run, index, namesDeal := settlement.PayrollOf(name)
	if !namesDeal {
		return t, isKnown, nil
	}

	isNameless := settlement.IsTakenWithoutName(t.onChain) || !t.status.isOnChain() && beganNameless(t.status.record, t.sender)
	if isNameless {
		t, err = c.openToStop(ctx, &chain.Tx{From: account, Nonce: settlement.NameOf(c.genesis, name).Ticket()}, name, name)
		return t, true, err
	}
	if isKnown {
		return t, true, nil
	}

	s, err := c.lookup(ctx, account, run)
	switch {
	case err != nil:
		return nil, false, Undecided(err)
	case s.run == nil:
		return t, false, nil
	case !s.run.isNameless:
		return nil, false, AsRefused(fmt.Errorf("nothing was cancelled: %s is a deal of the payroll %s, and cancelling it would "+
			"not stop that. To stop all its unpaid deals, run: %s", name, run, terminal.Command("posnet", "tx", "cancel", run)))
	}
	t, err = c.openNamelessDeal(ctx, account, run, index, name)
	return t, s.run.last().name == name, err
}

// explainNamelessRun is the error of cancelling a nameless run whose first deal is paid.
func (c *call) explainNamelessRun(ctx context.Context, account chain.Address, name string) error {
	s, err := c.lookup(ctx, account, name)
	switch {
	case err != nil:
		return Undecided(err)
	case s.run == nil || s.runState() == NameUnknown:
		return AsUnknown(fmt.Errorf("payment %s is not cancelled: %w", name, settlement.ErrNamelessRun))
	case !s.canStopNamelessRun():
		return AsRefused(fmt.Errorf("payment %s is %s, and cannot be cancelled", name, s.runState()))
	}
	paid, _ := s.paidRows()
	return AsRefused(fmt.Errorf("%d rows of payroll %s are paid, and cannot be cancelled; to stop the others, "+
		"cancel the name %q", paid, name, s.run.last().name))
}
