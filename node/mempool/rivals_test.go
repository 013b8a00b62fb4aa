package mempool_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

const ample = 1 << 30 // a balance

// pair is two transactions with different nonces. afterA is the ledger's refusal of b after a, and afterB that of a after b.
type pair struct {
	a, b           chain.Tx
	afterA, afterB chain.RefusalCode
}

func (m *market) pairs() map[string]pair {
	const paid, owned, used = chain.RefusedInvoicePaid, chain.RefusedNotEntitled, chain.RefusedNonceUsed
	rent, blank := bill(mill, "rent"), bill(mill, "")
	may := m.run("may", rent, rent)
	ordinary := withNonce(deal(acme, rent), 1)

	return map[string]pair{
		"two names for an invoice":            {m.single("a", rent), m.single("b", blank, rent), paid, paid},
		"a name as the invoice of a row":      {m.single("rent", blank), may[0], paid, paid},
		"a name and a nameless payment":       {m.single("a", rent), m.nameless("b", rent), owned, paid},
		"a name and an ordinary nonce":        {m.single("a", rent), ordinary, owned, paid},
		"a name and a payment made again":     {m.single("a", rent), again(m.single("b", rent), 0), "", paid},
		"one of two payments made again":      {again(m.single("a", rent, rent), 0), m.nameless("b", rent), owned, paid},
		"a run and a payment of its name":     {may[1], m.single("may", bill(shop, "")), used, used},
		"two files under one name":            {may[1], m.run("may", blank)[0], used, used},
		"a run and a nameless payment":        {may[1], m.nameless("may", blank), used, used},
		"a payment and a nameless first deal": {m.single("may", blank), m.nameless("may#1", blank), "", used},

		"two deals of a run":                {a: may[0], b: may[1]},
		"two nameless payments":             {a: m.nameless("a", rent), b: ordinary},
		"two payments made again":           {a: again(m.single("a", rent), 0), b: again(m.single("b", blank, rent), 1)},
		"a nameless one and one made again": {a: m.nameless("a", rent), b: again(m.single("b", rent), 0)},
		"two payees":                        {a: m.single("a", rent), b: m.single("b", bill(shop, "rent"))},
		"a name that ends like a deal's":    {a: m.single("may", blank), b: m.single("may#1", blank)},
		"a run and a name with its ticket":  {a: may[1], b: twin(m.single("may", blank))},
		"a run and its twin's cancellation": {a: may[1], b: twin(m.cancellation("may"))},
	}
}

// inBothOrders gives test a new market for each order of each pair. refusal is the ledger's for second after first.
func inBothOrders(t *testing.T, test func(m *market, first, second chain.Tx, refusal chain.RefusalCode, areRivals bool)) {
	for name, p := range newMarket(t, ample, mempool.Config{}).pairs() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			areRivals := p.afterA != "" || p.afterB != ""
			test(marketOfVersion4(t, ample, mempool.Config{}), p.a, p.b, p.afterA, areRivals)
			test(marketOfVersion4(t, ample, mempool.Config{}), p.b, p.a, p.afterB, areRivals)
		})
	}
}

func TestARivalIsToldToWaitAndThenGetsTheAnswerOfTheLedger(t *testing.T) {
	t.Parallel()
	inBothOrders(t, func(m *market, first, second chain.Tx, refusal chain.RefusalCode, areRivals bool) {
		waiting := m.add(first)
		if areRivals {
			m.refuses(m.sign(withFee(second, 1000)), chain.RefusedPoolFull)
			m.commit(waiting.Raw)
		}

		if refusal != "" {
			m.refuses(m.sign(second), refusal)
			return
		}
		m.add(second)
		m.commit(encodings(m.selected())...)
	})
}

func TestABlockOfAnotherForgerDropsExactlyWhatItMakesImpossible(t *testing.T) {
	t.Parallel()
	inBothOrders(t, func(m *market, first, second chain.Tx, refusal chain.RefusalCode, _ bool) {
		waiting := m.add(second)
		m.commit(m.sign(first))
		if refusal != "" {
			m.hasDropped(refusal, waiting)
			return
		}
		m.selects(waiting)
		m.commit(waiting.Raw)
	})
}

// A lack of funds would end the client's attempts, although the first payment may still expire.
func TestARivalLearnsItsPartAndNothingOfTheFundsThatTheFirstHolds(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, 1000, mempool.Config{})
	most := bill(mill, "7")
	most.Amount = 800
	m.add(m.single("a", most))

	_, err := m.pool.Add(m.sign(m.single("b", bill(shop, "7"), most)))
	refused(t, err, chain.RefusedPoolFull)
	if refusal, _ := errors.AsType[*chain.Refusal](err); *refusal.Details.Part != 1 || refusal.Details.PaidAt != 0 {
		t.Errorf("the details are %+v", refusal.Details)
	}

	m.commit(encodings(m.selected())...)
	m.refuses(m.sign(m.single("b", most)), chain.RefusedInvoicePaid)
}

// Peers at different heights, and with different pools, disagree about these. Gossip bans only for refusals that are not ForNow.
func TestNoRefusalOfANameOrAnInvoiceIsTheFaultOfAPeer(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, ample, mempool.Config{})
	paid, unpaid := bill(mill, "1"), bill(mill, "2")
	m.commit(m.sign(m.single("paid", paid)))

	results := m.pool.AddAll([][]byte{
		m.sign(m.single("first", unpaid)), m.sign(m.single("rival", unpaid)),
		m.sign(m.single("late", paid)), m.sign(m.nameless("old", paid)), m.sign(m.cancellation("paid")),
	})
	m.must(results[0].Err)
	for i, want := range []chain.RefusalCode{
		chain.RefusedPoolFull, chain.RefusedInvoicePaid, chain.RefusedNotEntitled, chain.RefusedNonceUsed,
	} {
		refused(t, results[1+i].Err, want)
		if !results[1+i].ForNow {
			t.Errorf("%s counts against the sender", want)
		}
	}
}

func TestAReplacementIsNoRivalOfWhatItReplaces(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, ample, mempool.Config{})
	rent := bill(mill, "rent")
	old := m.add(m.nameless("a", rent))
	m.refuses(m.sign(m.single("a", rent)), chain.RefusedFee)
	named := m.add(withFee(m.single("a", rent), 100))
	m.hasDropped(chain.RefusedFee, old)
	m.add(withFee(m.cancellation("a"), 200))
	m.hasDropped(chain.RefusedFee, named)

	// The others with that claim still count, and so does one that is not replaced.
	m.add(m.nameless("b", rent))
	m.refuses(m.sign(withFee(m.single("a", rent), 300)), chain.RefusedPoolFull)
	m.add(m.nameless("c", rent))
	m.refuses(m.sign(withFee(m.single("b", rent), 100)), chain.RefusedPoolFull)
}

func TestNamesWithOneTicketArePaidOneAfterTheOther(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, ample, mempool.Config{})
	first := m.single("order", bill(mill, ""))
	waiting := m.add(first)
	m.refuses(m.sign(withFee(twin(first), 1000)), chain.RefusedPoolFull)
	m.refuses(m.sign(withFee(twin(m.cancellation("order")), 1000)), chain.RefusedPoolFull)

	m.commit(m.sign(twin(first)))
	m.selects(waiting)
	m.commit(waiting.Raw)
	m.refuses(m.sign(first), chain.RefusedNonceUsed)
	m.refuses(m.sign(twin(first)), chain.RefusedNonceUsed)
}

func TestACancellationExpelsTheWaitingDealsOfItsName(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, ample, mempool.Config{})
	may := m.run("may", bill(mill, "1"), bill(mill, "2"), bill(mill, "3"))
	namelessFirst, second, third := m.add(m.nameless("may#1", bill(shop, ""))), m.add(may[1]), m.add(may[2])
	other := m.add(m.run("june", bill(mill, "4"))[0])

	cancellation := m.add(withFee(m.cancellation("may"), 10))
	m.hasDropped(chain.RefusedPoolFull, namelessFirst, second, third)
	m.selects(other, cancellation)
	m.refuses(second.Raw, chain.RefusedPoolFull)
	m.refuses(namelessFirst.Raw, chain.RefusedPoolFull)

	// Another forger still had the deals. The cancellation is possible until the last is paid.
	m.commit(m.sign(may[0]), second.Raw)
	m.selects(other, cancellation)
	m.commit(third.Raw)
	m.hasDropped(chain.RefusedNonceUsed, cancellation)
}

func TestACancellationTakesTheFundsAndTheRoomOfItsDeals(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, 1000, mempool.Config{MaxTxs: 2, MaxPerAccount: 2})
	half := bill(mill, "")
	half.Amount = 480
	may := m.run("may", half, half)
	first, second := m.add(may[0]), m.add(may[1])

	m.refuses(m.sign(withFee(m.cancellation("may"), 1000)), chain.RefusedBalance)
	m.refuses(m.sign(m.cancellation("june")), chain.RefusedPoolFull)
	m.selects(first, second)
	m.selects(m.add(m.cancellation("may")))
}

func TestARefusedCancellationExpelsNothing(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, 1000, mempool.Config{})
	most := bill(shop, "")
	most.Amount = 900
	row, other := m.add(m.run("may", bill(mill, "1"))[0]), m.add(m.nameless("other", most))

	m.refuses(m.sign(withFee(m.cancellation("may"), 500)), chain.RefusedBalance)
	m.selects(row, other)
	if len(m.dropped) > 0 {
		t.Errorf("reported as dropped: %v", m.dropped)
	}
}

// Release 0.11.0 cannot decode a name, and bans the peer that sends one. A node relays only what its pool admits.
func TestNoNameIsAdmittedBeforeTheUpgradeAndWhatWaitsKeepsItsInvoice(t *testing.T) {
	t.Parallel()
	m := newMarket(t, ample, mempool.Config{})
	kept, overtaken := m.add(m.nameless("a", bill(mill, "1"))), m.add(m.nameless("b", bill(mill, "2")))
	named := m.sign(m.single("c", bill(mill, "1")))
	m.refuses(named, chain.RefusedUnknownKind)

	m.version = chain.Version4
	m.commit(m.sign(m.single("d", bill(mill, "2"))))
	m.hasDropped(chain.RefusedNotEntitled, overtaken)
	m.refuses(named, chain.RefusedPoolFull)
	m.commit(kept.Raw)
	m.refuses(named, chain.RefusedInvoicePaid)
}

func TestThePoolPreloadsAllTicketsAndInvoicesThatItReads(t *testing.T) {
	t.Parallel()
	var got []ledger.TicketOf
	m := newMarket(t, ample, mempool.Config{PreloadTickets: func(some []ledger.TicketOf) { got = some }})
	ticket := func(name string) ledger.TicketOf { return ledger.TicketOf{Account: acme.addr, Nonce: m.ticket(name)} }
	preloads := func(tx chain.Tx, want ...ledger.TicketOf) {
		t.Helper()
		m.add(tx)
		if !slices.Equal(got, want) {
			t.Errorf("preloaded %v, want %v", got, want)
		}
	}
	preloads(m.nameless("old", bill(mill, "1")), ticket("old"))

	m.version = chain.Version4
	m.commit()
	invoice := ledger.InvoiceSlot(chain.InvoiceOf(acme.addr, mill.addr, chain.POS, chain.Reference([]byte("2"))))
	preloads(m.single("a", bill(mill, "2")), ticket("a"), ticket("a#1"), invoice)
	preloads(m.run("b", bill(mill, ""))[0], ticket("b#1"), ticket("b"))
}
