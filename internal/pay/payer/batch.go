package payer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// BatchDeals is the most deals that a caller should put into one [Batch]. A node's pool takes 1,024 transactions of
	// an account, and other payments need room too.
	BatchDeals = 100
	// bytesPerPut keeps the body of a request, which has two digits for each byte, within what most proxies allow.
	bytesPerPut = 250 << 10
	// batchWait is how long a node may hold a request. The next one may go to another node, which is not cut off.
	batchWait = 2 * time.Second
	// batchPause is the least time between two passes that make no deal final.
	batchPause = 200 * time.Millisecond
	// maxFailedPasses is how many passes in a row may fail before the deals are left to single requests.
	maxFailedPasses = 3
)

// Batch sends deals of one run with the field together, once the record of its name has the run's content.
//
// It only saves round trips, and reports no outcome but "paid". The caller pays each deal that it leaves unpaid with
// [Engine.Pay] or [Proposal.Send], which continue the stored transaction and explain what has happened.
type Batch struct {
	engine *Engine
	deals  []*batched
}

// delivery is how far a deal of a batch has come.
type delivery int

const (
	// undelivered: no node has accepted it from this batch. At the end, its record is restored.
	undelivered delivery = iota
	// inDoubt: a node may have accepted it, but the last answer did not show it as pending.
	inDoubt
	// accepted: a node had it pending at the last answer.
	accepted
	// delivered: it is final, and was reported.
	delivered
)

type batched struct {
	ticket *ticket
	signed *chain.SignedTx
	raw    []byte
	paid   func(*Sent)

	before   outbox.Ticket // the record before it got signed
	delivery delivery
}

// NewBatch returns an empty batch.
func (e *Engine) NewBatch() *Batch { return &Batch{engine: e} }

// AddOrder signs a deal, unless it has a transaction already. It leaves out one that something else keeps from being paid.
// paid is called when the deal is final. An error carries its outcome.
func (b *Batch) AddOrder(ctx context.Context, order Order, paid func(*Sent)) error {
	c := b.engine.newCall(order)
	t, err := c.openOrder(ctx)
	if err != nil {
		return err
	}
	earlier := cmp.Or(t.pending(), t.stored())
	if !t.joinsBatch(earlier, c.order.isFulfilledBy) {
		return nil
	}

	signed, err := t.continueOrSign(ctx, earlier)
	if err == nil {
		b.deals = append(b.deals, &batched{ticket: t, signed: signed, raw: chain.Encode(signed), paid: paid})
	}
	return err
}

// AddProposal is [Batch.AddOrder] for a deal in an approval file. It leaves out one that is not complete.
func (b *Batch) AddProposal(p *Proposal, paid func(*Sent)) {
	t, status := p.ticket, p.Progress().Status
	if (status == StatusComplete || status == api.OutcomePending) && t.joinsBatch(t.pending(), doesSameAs(&p.File.Tx)) {
		signed := cmp.Or(t.pending(), p.signed())
		b.deals = append(b.deals, &batched{ticket: t, signed: signed, raw: chain.Encode(signed), paid: paid})
	}
}

// IDOf returns the ID of the transaction that the batch has for the deal with a name, or zero.
func (b *Batch) IDOf(name string) chain.Hash {
	for _, deal := range b.deals {
		if deal.ticket.claim.name == name {
			return deal.signed.Tx.ID()
		}
	}
	return chain.Hash{}
}

func (t *ticket) joinsBatch(earlier *chain.SignedTx, isFulfilledBy func(*chain.Tx) bool) bool {
	hasBegun := t.claim.role == roleDeal && t.status.otherTicket.openRun != nil
	return hasBegun && t.used() == nil && t.refuseRivals(earlier, isFulfilledBy) == nil
}

// Send stores all deals, sends them, and waits for those that a node accepts. It fails with an unknown outcome if they
// cannot be stored, or if ctx ends, or if no deal becomes final for the time of timeout.
func (b *Batch) Send(ctx context.Context, timeout time.Duration) error {
	if len(b.deals) == 0 {
		return nil
	}
	for _, deal := range b.deals {
		deal.before = deal.ticket.hold(deal.signed, settlement.Sent)
	}
	switch err := b.store(b.deals); {
	case errors.Is(err, errChanged):
		return nil // another command pays the run too
	case err != nil:
		return OrUndecided(err)
	}

	defer b.restoreUndelivered()
	losses := b.deals[0].ticket.status.losses.Mark()
	for unpaid := b.deals; len(unpaid) > 0; {
		step, cancel := context.WithTimeout(ctx, timeout)
		isAdvanced, err := b.advance(step, unpaid, losses)
		cancel()
		if !isAdvanced {
			return err
		}
		unpaid = without(unpaid, delivered)
	}
	return nil
}

// advance sends deals until one is final. It gives up without an error if none is pending, if the requests fail, or if the
// chain has had another loss, which may have undone the record of the name.
func (b *Batch) advance(ctx context.Context, unpaid []*batched, losses api.LossMark) (isAdvanced bool, _ error) {
	for failures := 0; failures < maxFailedPasses; {
		if now, _ := b.engine.config.Nodes.LossMark(); now.Count > losses.Count {
			break
		}
		began := time.Now()
		err := b.pass(ctx, unpaid)

		pending := without(unpaid, undelivered, inDoubt, delivered)
		switch {
		case len(without(unpaid, delivered)) < len(unpaid):
			return true, nil
		case ctx.Err() != nil:
			first := append(pending, unpaid...)[0]
			return false, first.ticket.call.notFinalError(ctx, first.signed.Tx.ID(), repeatSafely)
		case err == nil && len(pending) == 0, errors.Is(err, client.ErrNoBatches), client.Refused(err):
			return false, nil
		case err != nil:
			failures++
		}
		pause.For(ctx, batchPause-time.Since(began))
	}
	return false, nil
}

// pass sends each of some deals once, in several requests. Its first request waits if an earlier pass has left a deal
// pending, so the nodes have every deal before the batch waits for any.
func (b *Batch) pass(ctx context.Context, deals []*batched) error {
	var final []*batched
	defer func() { b.finish(final) }()

	var wait time.Duration
	if pending := without(deals, undelivered, inDoubt); len(pending) > 0 {
		deals, wait = slices.Concat(pending, without(deals, accepted)), batchWait
	}
	for len(deals) > 0 {
		var raws [][]byte
		for size := 0; len(raws) < len(deals) && size < bytesPerPut; size += len(raws[len(raws)-1]) {
			raws = append(raws, deals[len(raws)].raw)
		}

		answers, err := b.engine.config.Nodes.PutBatch(ctx, raws, wait)
		for i, answer := range answers {
			if deals[i].learn(answer) {
				final = append(final, deals[i])
			}
		}
		if err != nil {
			return err
		}
		deals, wait = deals[len(raws):], 0
	}
	return nil
}

// learn applies a node's answer, and reports whether the deal is final.
func (d *batched) learn(answer client.Delivery) (isFinal bool) {
	t := d.ticket
	switch {
	case answer.Status == api.OutcomeFinal:
		d.delivery = delivered
		t.State, t.Height, t.Losses, t.Files = settlement.Final, answer.Height, t.call.losses, nil
	case answer.Status == api.OutcomePending:
		d.delivery = accepted
	case answer.MayBeAccepted || d.delivery == accepted:
		d.delivery = inDoubt
	}
	return d.delivery == delivered
}

// finish records and reports deals that are final.
func (b *Batch) finish(final []*batched) {
	b.storeOrWarn(final)
	for _, deal := range final {
		sent := deal.ticket.sent(&deal.signed.Tx, string(settlement.Final))
		sent.Height = deal.ticket.Height
		b.engine.reached(sent.Height)
		deal.paid(sent)
	}
}

func (b *Batch) restoreUndelivered() {
	refused := without(b.deals, inDoubt, accepted, delivered)
	for _, deal := range refused {
		deal.ticket.restore(&deal.before)
	}
	b.storeOrWarn(refused)
}

func (b *Batch) store(deals []*batched) error {
	tickets := make([]*ticket, len(deals))
	for i, deal := range deals {
		tickets[i] = deal.ticket
	}
	return storeAll(b.deals[0].ticket.call.journal, tickets...)
}

// storeOrWarn only warns if it fails: the chain knows the outcomes.
func (b *Batch) storeOrWarn(deals []*batched) {
	if err := b.store(deals); err != nil {
		b.deals[0].ticket.call.warn("the outcomes of some deals cannot be kept: %v", err)
	}
}

// without returns the deals whose delivery is none of some.
func without(deals []*batched, deliveries ...delivery) []*batched {
	return slices.DeleteFunc(slices.Clone(deals), func(d *batched) bool { return slices.Contains(deliveries, d.delivery) })
}
