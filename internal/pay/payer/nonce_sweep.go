package payer

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// A sweep runs before a payment and delays it, so it is limited in time, and in the number of payments that it checks of
// each kind of nonce. A call adds at most one unfinished payment to the outbox, so the sweeps still keep up.
const (
	sweepEntries = 32
	sweepTime    = 2 * time.Second
)

// Sweep updates the outbox for earlier calls that sent a payment and did not wait for its outcome. It marks a payment as
// finished if the nodes report it as final or, with an ordinary nonce, as cancelled. It sends nothing. A payment with any
// other outcome stays unfinished until 'posnet tx resume' has reported it to the user.
//
// next is the order that the caller is about to pay. Sweep skips the payment of that name, which the order handles
// itself.
func (e *Engine) Sweep(ctx context.Context, next Order) {
	ctx, cancel := context.WithTimeout(ctx, sweepTime)
	defer cancel()

	c := e.newCall(next)
	c.readLosses(ctx)
	c.sweepNonces(ctx)
	c.sweepTickets(ctx)
}

func (c *call) sweepNonces(ctx context.Context) {
	unfinished, _ := c.journal.unfinished() // newPayment.create warns of unreadable entries
	rand.Shuffle(len(unfinished), func(i, j int) { unfinished[i], unfinished[j] = unfinished[j], unfinished[i] })

	asked := 0
	for _, entry := range unfinished {
		if isRefused(entry) || entry.Name != "" && entry.Name == c.order.Name {
			continue
		}
		if asked == sweepEntries || ctx.Err() != nil {
			return
		}
		asked++
		p := &tracked{call: c, Entry: entry}
		p.finishIfKnown(ctx)
	}
}

func (p *tracked) finishIfKnown(ctx context.Context) {
	next, height := finalState(ctx, p.call.nodes, p.Entry)
	if height == 0 {
		return
	}
	p.call.engine.reached(height)

	release, changed := p.lock()
	defer release()
	if changed || !p.Open() {
		return
	}
	p.Height = height
	p.Losses = p.call.losses
	p.advance(next)
}

// finalState asks whether a transaction of an entry, or its cancellation, is final. The height is 0 if none is.
func finalState(ctx context.Context, nodes *client.Client, e *outbox.Entry) (_ settlement.State, height uint64) {
	for _, id := range append([]chain.Hash{e.ID}, e.Earlier...) {
		if height := finalHeight(ctx, nodes, id); height > 0 {
			return settlement.Final, height
		}
	}
	if signed, err := chain.DecodeTx(e.RawCancellation()); err == nil {
		return settlement.Cancelled, finalHeight(ctx, nodes, signed.Tx.ID())
	}
	return e.State, 0
}

// finalHeight is the block of a transaction; 0 if no node reports one.
func finalHeight(ctx context.Context, nodes *client.Client, id chain.Hash) uint64 {
	tx, err := tryingOnce(nodes).Transaction(ctx, id)
	if err != nil || tx.Id != id || tx.Status != api.Final {
		return 0
	}
	return tx.Height
}
