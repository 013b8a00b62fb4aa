//go:build unix

package conformance

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	roundsPerHistory = 5
	// roundDeadline bounds the calls of a round. Any result is allowed there, so a slow machine cannot fail it.
	roundDeadline = 2500 * time.Millisecond
)

func TestHistories(t *testing.T) {
	t.Parallel()
	for seed := firstSeed; seed < firstSeed+histories; seed++ {
		for _, c := range clients {
			t.Run(fmt.Sprintf("%s/seed %d", c.name, seed), func(t *testing.T) {
				t.Parallel()
				t.Logf("repeat with POSNET_CONFORMANCE_SEED=%d POSNET_CONFORMANCE_HISTORIES=1", seed)
				h := &history{scene: newScene(t, c), random: rand.New(rand.NewPCG(seed, 0))}
				for range roundsPerHistory {
					h.round()
				}
				h.complete()
				h.audit()
			})
		}
	}
}

// history is a random sequence of rounds. The seed fixes the faults and the calls, but not how they interleave.
type history struct {
	*scene
	random *rand.Rand // only for the goroutine of the test
	orders []*plannedOrder
	nonces uint64 // how many ordinary nonces are stored
}

// plannedOrder is an order, and what the account's owner does by hand when it is first sent.
type plannedOrder struct {
	order
	meddling meddling
	origin   origin
	once     sync.Once
	handMade chain.Hash // zero until the owner has acted
}

// origin is what the outbox has of an order from the start.
type origin string

const (
	newOrder       origin = "new"
	storedNonce    origin = "stored with an ordinary nonce"
	storedNameless origin = "stored with a nameless ticket"
)

// meddling is a transaction that the owner sends with the nonce of an order.
type meddling struct {
	name   string
	change func(chain.Tx) chain.Tx // nil: the owner does nothing
	// These are what the order must end as if that transaction becomes final, by the kind of its nonce.
	withTicket, withNonce string
}

var meddlings = []meddling{
	{name: "nothing"},
	{name: "nothing"},
	{name: "nothing"},
	{"raise the fee", dearer, paid, paid},
	{"cancel", cancellation, cancelled, cancelled},
	{"resend", func(tx chain.Tx) chain.Tx { return prolonged(dearer(tx)) }, paid, unknown},
	{"replace", func(tx chain.Tx) chain.Tx { return prolonged(cancellation(tx)) }, cancelled, paid},
}

func pick[T any](h *history, choices ...T) T { return choices[h.random.IntN(len(choices))] }

func (h *history) oneIn(n int) bool { return h.random.IntN(n) == 0 }

// nextOrder returns an earlier order, a new one, or a new one with the contents of an earlier one.
func (h *history) nextOrder() order {
	if len(h.orders) > 0 && h.oneIn(2) {
		return pick(h, h.orders...).order
	}

	name := fmt.Sprint("order-", len(h.orders)+1)
	next := &plannedOrder{order: h.order(name), meddling: pick(h, meddlings...)}
	next.to = addressOf(newKey())
	next.again = h.oneIn(3)
	next.origin = pick(h, newOrder, newOrder, newOrder, storedNonce, storedNonce, storedNameless)
	if len(h.orders) > 0 && h.oneIn(2) {
		// A stored nonce whose invoice a name has paid would hold up all later nonces. With again, no name owns the invoice.
		model := pick(h, h.orders...)
		if model.meddling.change == nil && (model.again || model.origin != storedNonce) {
			next.order, next.meddling = model.named(name), model.meddling
			if !next.again && next.origin == storedNonce {
				next.origin = newOrder
			}
		}
	}

	switch next.origin {
	case storedNonce:
		h.nonces++
		h.stored(next.order, withNonce(h.nonces))
	case storedNameless:
		h.storedTicket(next.order)
	case newOrder:
	}
	h.orders = append(h.orders, next)
	h.journal.note("%s is %s, with the memo %q and again %t; the owner does: %s", name, next.origin, next.memo, next.again, next.meddling.name)
	return next.order
}

// fault is a way in which a gateway misbehaves.
type fault struct {
	name   string
	behave behaviour
}

// nodeFaults are made for each gateway, because some have a state.
func (h *history) nodeFaults() []fault {
	main := h.chain
	sometimes := func(b behaviour) behaviour {
		return on(first(pick[int64](h, 1, 2, 100), submissions), b, main.serve)
	}
	return []fault{
		{"honest", main.serve},
		{"honest", main.serve},
		{"too old", withoutLosses(main.serve)},
		{"loses answers", sometimes(lost(main.serve, reset))},
		{"answers 502 late", sometimes(lost(main.serve, proxyError(http.StatusBadGateway)))},
		{"freezes after forwarding", sometimes(lost(main.serve, frozen))},
		{"drops requests", sometimes(reset)},
		{"frozen", frozen},
		{"withholds", sometimes(main.withholding)},
		{"refuses", sometimes(main.refusing(noFunds))},
		{"has a full pool", sometimes(main.refusing(string(chain.RefusedPoolFull)))},
		{"limits the rate", sometimes(main.refusing(api.CodeRateLimited))},
		{"cut off", shared.cutOff.serve},
		{"cut off, without knowing it", ignoringMinHeight(seemingSynced(shared.cutOff.serve))},
		{"balances over a lagging node", inTurn(main.serve, shared.cutOff.serve, shared.noHistory.serve)},
		{"without genesis", shared.unborn.serve},
		{"without history", shared.noHistory.serve},
		{"has pruned", main.forgetful},
		{"of another chain", shared.foreign.serve},
		{"of another chain, without headers", undescribed(shared.foreign.serve)},
		{"balances over another chain too", inTurn(main.serve, shared.foreign.serve)},
		{"shows a former fee", misled(formerFee, main.serve)},
		{"shows a former time", misled(formerTime, main.serve)},
	}
}

func (h *history) signerFaults() []fault {
	honest := signing(h.payer)
	return []fault{
		{"honest", honest},
		{"fails first", inTurn(proxyError(http.StatusInternalServerError), honest)},
		{"fails later", inTurn(honest, proxyError(http.StatusInternalServerError))},
		{"lies", inTurn(signing(newKey()), honest)},
		{"hangs", inTurn(frozen, honest)},
	}
}

// round runs one or two callers at once, each with its own faults.
func (h *history) round() {
	orders := []order{h.nextOrder()}
	if h.oneIn(3) {
		orders = append(orders, h.nextOrder())
	}

	payments := map[*caller][]*call{}
	for range pick(h, 1, 1, 2) {
		c := h.faultyCaller()
		for _, o := range orders {
			payments[c] = append(payments[c], c.pay(o))
		}
	}

	for c, calls := range payments {
		for _, payment := range calls {
			h.finish(payment)
		}
		if calls[0].Result == paid {
			h.expectNoStaleBalance(c, orders[0])
		}
		c.kill()
	}
}

func (h *history) faultyCaller() *caller {
	var started atomic.Pointer[caller]
	killAt := pick[int64](h, 0, 0, 0, 0, 0, 0, 2, 3, 4, 5, 6) // the number of a request; 0: never
	killLate := h.oneIn(2)
	var requests atomic.Int64
	deadly := func(b behaviour) behaviour {
		return func(r *request) *answer {
			if requests.Add(1) != killAt {
				return b(r)
			}
			if killLate {
				b(r)
			}
			started.Load().cancel()
			return nil
		}
	}

	var nodes []*gateway
	for range pick(h, 1, 2, 2, 3) {
		f := pick(h, h.nodeFaults()...)
		g := h.gateway(thenDoing(deadly(f.behave), h.meddler()))
		h.journal.note("node %s: %s", g.port(), f.name)
		nodes = append(nodes, g)
	}
	options := []option{via(nodes...), pinnedTo(h.genesis), within(roundDeadline), usualFirstTimeout}
	if h.oneIn(3) {
		f := pick(h, h.signerFaults()...)
		g := h.gateway(deadly(f.behave))
		h.journal.note("signer %s: %s", g.port(), f.name)
		options = append(options, signedBy(g))
	}

	c := h.caller(options...)
	started.Store(c)
	return c
}

// meddler acts for the owner when an order is first sent.
func (h *history) meddler() func(*request) {
	orders := slices.Clone(h.orders)
	return func(r *request) {
		for _, o := range orders {
			if r.tx == nil || o.meddling.change == nil || !o.matches(&r.tx.Tx) {
				continue
			}
			o.once.Do(func() {
				tx := o.meddling.change(r.tx.Tx)
				o.handMade = tx.ID()
				h.offer(tx)
			})
		}
	}
}

// complete repeats every name at an honest node, where each must reach the result that the rules give it.
func (h *history) complete() {
	h.journal.note("all faults end")
	for _, o := range h.orders {
		o.once.Do(func() {}) // waits for an owner who is still acting
	}

	c := h.caller()
	var calls []*call
	for _, o := range h.orders {
		calls = append(calls, c.pay(o.order))
	}
	for _, payment := range calls {
		h.finish(payment)
	}

	final := h.finalTransactions()
	for i, o := range h.orders {
		wasMeddledWith := slices.ContainsFunc(final, func(tx *chain.Tx) bool { return tx.ID() == o.handMade })
		want := paid
		switch {
		case wasMeddledWith && o.origin == storedNonce:
			want = o.meddling.withNonce
		case wasMeddledWith:
			want = o.meddling.withTicket
		case calls[i].Code == invoicePaid && !o.again: // the audit checks that another name has paid it
			want = refused
		}
		h.expect(calls[i], want)
	}
}
