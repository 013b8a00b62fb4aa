//go:build unix

package loss

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
)

// order is what a payer has asked for: payments, or the cancellation of a name.
type order struct {
	payer   payer
	from    account
	name    string   // unique; the payer tells it to no program if isUnnamed
	memos   []string // one for each payment, and unique; none for a cancellation
	tickets []uint64 // that a cancellation uses up: those of NAME and NAME#1
	id      string   // of the transaction or request, where the payer needs it
	command []string // that makes it final, for the command line

	isUnnamed bool
}

func (o *order) isCancellation() bool { return len(o.memos) == 0 }

// payment is what the payee has received. Payers, books and receivers agree on these fields.
type payment struct {
	memo, transaction string
	height, amount    uint64
}

// slot is a nonce or ticket of an account.
type slot struct {
	account chain.Address
	nonce   uint64
}

// chainState is what the validator's blocks contain.
type chainState struct {
	payments    []payment
	cancelled   map[slot]bool // by a transfer to the sender
	busyHeights []uint64      // of the blocks with transactions
}

func (w *world) readChain() *chainState {
	least := uint64(1)
	if status, err := w.follower.Client.Status(w.t.Context()); err == nil {
		least = max(least, status.Height) // it may report a block a moment before the validator does
	}
	tip := w.awaitHeight(w.validator, least)

	s := &chainState{cancelled: map[slot]bool{}}
	for height := uint64(1); height <= tip; {
		encoded, err := w.validator.Client.RawBlocks(w.t.Context(), height)
		must(w.t, err)
		answer, err := wire.DecodeBlocks(encoded)
		must(w.t, err)
		for _, raw := range answer.Blocks {
			block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
			must(w.t, err)
			must(w.t, s.add(block))
			height++
		}
	}
	return s
}

func (s *chainState) add(block *chain.Block) error {
	if len(block.Txs) > 0 {
		s.busyHeights = append(s.busyHeights, block.Header.Height)
	}
	for _, raw := range block.Txs {
		signed, err := chain.DecodeTx(raw)
		if err != nil {
			return err
		}

		tx := &signed.Tx
		if tx.Kind == chain.TxTransfer && tx.To == tx.From {
			name, err := tx.ReadName()
			if err != nil {
				return err
			}
			s.cancelled[slot{tx.From, tx.Nonce}] = true
			s.cancelled[slot{tx.From, name.Also}] = true
			continue
		}
		for _, part := range tx.Payments() {
			s.payments = append(s.payments, payment{string(part.Memo), tx.ID().String(), block.Header.Height, part.Amount})
		}
	}
	return nil
}

func (s *chainState) count(memo string) (n int) {
	for _, p := range s.payments {
		if p.memo == memo {
			n++
		}
	}
	return n
}

// has reports whether all of an order is on the chain.
func (s *chainState) has(o *order) bool {
	if o.isCancellation() {
		return !slices.ContainsFunc(o.tickets, func(ticket uint64) bool { return !s.cancelled[slot{o.from.address, ticket}] })
	}
	return !slices.ContainsFunc(o.memos, func(memo string) bool { return s.count(memo) == 0 })
}

// oracle compares what programs report with the chain.
type oracle struct {
	w      *world
	orders []*order // that were reported as final, in that sequence
	names  int      // given out so far
}

// newPayment returns an order of one payment, whose memo is its name.
func (c *oracle) newPayment(p payer, from account, kind string) *order {
	c.names++
	name := fmt.Sprintf("%s-%s-%d", from.name, kind, c.names)
	return &order{payer: p, from: from, name: name, memos: []string{name}}
}

// newCancellation returns an order that closes a new name.
func (c *oracle) newCancellation(p payer, from account) *order {
	o := c.newPayment(p, from, "cancellation")
	o.memos = nil
	for _, name := range []string{o.name, o.name + "#1"} {
		ticket, err := chain.TicketFor(c.w.net.Genesis.Hash(), name)
		must(c.w.t, err)
		o.tickets = append(o.tickets, ticket)
	}
	return o
}

// final records that a payer was just told that its order is final, and checks that.
func (c *oracle) final(o *order) {
	c.w.t.Helper()
	if !slices.Contains(c.orders, o) {
		c.orders = append(c.orders, o)
	}
	if !c.w.readChain().has(o) {
		c.w.t.Errorf("%s was reported as final, and the chain lacks it", o.name)
	}
}

func (c *oracle) ordersOf(p payer) []*order {
	return slices.DeleteFunc(slices.Clone(c.orders), func(o *order) bool { return o.payer != p })
}

// checkAnswers asks a payer's program about each of its orders.
func (c *oracle) checkAnswers(p payer, kept *chainState) {
	for _, o := range c.ordersOf(p) {
		if o.isUnnamed {
			continue
		}
		if status := p.status(o); isFinal(status) && !kept.has(o) {
			c.w.t.Errorf("%s is called %s, and the chain has lost it", o.name, status)
		}
	}
}

func isFinal(status string) bool {
	return slices.Contains([]string{"paid", "cancelled", "final"}, status)
}

// checkNamed requires that a payer has learnt exactly which of its orders are lost.
func (c *oracle) checkNamed(p payer, named []*order, kept *chainState) {
	for _, o := range c.ordersOf(p) {
		switch isNamed := slices.Contains(named, o); {
		case !isNamed && !kept.has(o):
			c.w.t.Errorf("%s is lost, and its payer is not told", o.name)
		case isNamed && kept.has(o):
			c.w.t.Errorf("%s is on the chain, and is called lost", o.name)
		}
	}
}

// checkEachOnce requires that the chain has every order, and no other payment.
func (c *oracle) checkEachOnce(s *chainState) {
	ordered := map[string]bool{}
	for _, o := range c.orders {
		if !s.has(o) {
			c.w.t.Errorf("%s is not on the chain after the runbook", o.name)
		}
		for _, memo := range o.memos {
			ordered[memo] = true
		}
	}

	for _, p := range s.payments {
		if n := s.count(p.memo); n > 1 || !ordered[p.memo] {
			c.w.t.Errorf("%s is paid %d times, once in block %d; it was ordered: %t", p.memo, n, p.height, ordered[p.memo])
		}
	}
}

// reader is a program that keeps its own copy of the payee's payments.
type reader interface {
	fmt.Stringer
	// held returns the payments that count now, or an error while the program does not claim to be complete.
	held(ctx context.Context) ([]payment, error)
	// undone returns the payments that the program has named as lost.
	undone() []payment
}

// awaitEqual waits until a reader has exactly the payments of the chain.
func (c *oracle) awaitEqual(r reader, s *chainState) {
	defer c.w.noteIfSlow("the "+r.String(), time.Now())
	err := process.Poll(c.w.t.Context(), process.Patience, func(ctx context.Context) error {
		held, err := r.held(ctx)
		if err != nil {
			return err
		}
		return compare(held, s.payments)
	})
	if err != nil {
		c.w.t.Fatalf("the %s does not equal the chain: %v", r, err)
	}
}

// checkUndone requires that a reader has named exactly the lost payments.
func (c *oracle) checkUndone(r reader, before, kept *chainState) {
	if err := compare(r.undone(), without(before.payments, kept.payments)); err != nil {
		c.w.t.Errorf("what the %s calls lost: %v", r, err)
	}
}

func compare(got, want []payment) error {
	missing, extra := without(want, got), without(got, want)
	if len(got) == len(want) && len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("it has %d payments in place of %d; it lacks %.300s, and should not have %.300s",
		len(got), len(want), fmt.Sprint(missing), fmt.Sprint(extra))
}

func without(all, others []payment) []payment {
	return slices.DeleteFunc(slices.Clone(all), func(p payment) bool { return slices.Contains(others, p) })
}
