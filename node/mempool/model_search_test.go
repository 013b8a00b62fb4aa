package mempool_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

// setting is what the two clients pay.
type setting struct{ first, second orders }

func (s setting) hasOneName() bool { return s.first.name == s.second.name }

// repeats reports whether a transaction may be sent again after a loss, at any time.
type repeats func(tx *chain.Tx) bool

func inAnyOrder(*chain.Tx) bool { return true }

// raceModel tries every order of the transactions of two clients and of the switch to version 4, on the real ledger. Clients send as
// early as they may, and a transaction is included at any later time or never. That covers slow clients, and those that start again.
//
// In a loss, the chain returns to an earlier block, which may be before the switch. Clients repeat their commands, and lost
// transactions are sent again. There may be any number of losses.
//
// A fault is an invoice that is paid twice, or a payment after its cancellation. It is named by its two transactions.
type raceModel struct {
	*market
	setting
	start *modelBlock
}

func newRaceModel(t *testing.T, s setting) *raceModel {
	m := newMarket(t, ample, mempool.Config{})
	start := &modelBlock{version: chain.Version3, values: m.values, next: map[chain.Hash]*modelBlock{}}
	return &raceModel{market: m, setting: s, start: start}
}

// runsFromTheirStart leaves the later deals of a run to its client, which sends them once the earlier ones are final again.
func (m *raceModel) runsFromTheirStart(tx *chain.Tx) bool {
	isLaterDealOf := func(name string) bool {
		return tx.Nonce == m.ticket(dealName(name, 1)) || tx.Nonce == m.ticket(dealName(name, 2))
	}
	return !isLaterDealOf(m.first.name) && !isLaterDealOf(m.second.name)
}

// finds lets each client of one release race each of another, and checks that exactly these faults occur.
func (m *raceModel) finds(first, second release, isRepeated repeats, want ...string) {
	m.Helper()
	faults := map[string]bool{}
	for _, a := range m.clients(first, m.first) {
		for _, b := range m.clients(second, m.second) {
			r := &race{raceModel: m, clients: [2]modelClient{a, b}, faults: faults}
			r.run(isRepeated)
		}
	}

	if got := slices.Sorted(maps.Keys(faults)); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		m.Errorf("%+v and %+v have the faults\n%q, want\n%q", first, second, got, want)
	}
}

// race is the search for the faults of two clients.
type race struct {
	*raceModel
	clients  [2]modelClient
	everSent []*chain.Tx
	faults   map[string]bool
}

// run searches without a loss, and then with one more until nothing new is sent. Every earlier block can be reached from the start
// again, so that is where each loss returns.
func (r *race) run(isRepeated repeats) {
	r.explore(r.start, nil)
	for known := 0; known < len(r.everSent); {
		known = len(r.everSent)
		r.explore(r.start, slices.DeleteFunc(slices.Clone(r.everSent), func(tx *chain.Tx) bool { return !isRepeated(tx) }))
	}
}

// explore visits all chains that continue from a block, before which some transactions were sent.
func (r *race) explore(tip *modelBlock, sent []*chain.Tx) {
	for _, client := range r.clients {
		sent = union(sent, client(tip))
	}
	r.everSent = union(r.everSent, sent)

	if tip.version == chain.Version3 {
		r.explore(r.extend(tip, nil), sent)
	}
	for _, tx := range sent {
		next := r.extend(tip, tx)
		if next == nil {
			continue
		}
		if final := tip.withNonce(tx.Nonce); final != nil && final.ID() == tx.ID() { // the search would not end
			r.Fatalf("%s is final twice", formOf(next))
		}
		r.judge(next)
		r.explore(next, sent)
	}
}

// union does not change the memory of all.
func union(all, more []*chain.Tx) []*chain.Tx {
	for _, tx := range more {
		if !slices.Contains(all, tx) {
			all = append(slices.Clip(all), tx)
		}
	}
	return all
}

// judge notes the faults of a block's transaction.
func (r *race) judge(b *modelBlock) {
	payee := b.tx.Payments()[0].To
	name, _ := b.tx.ReadName()
	if isWanted := name.PaysAgain(0) && !r.hasOneName(); isWanted || payee == acme.addr {
		return
	}

	if cancellation := cancellationAt(b.parent); cancellation != nil {
		r.faults[faultOf(cancellation, b)] = true
	}
	for earlier := range b.parent.withTxs() {
		if earlier.tx.Payments()[0].To == payee {
			r.faults[faultOf(earlier, b)] = true
		}
	}
}

func faultOf(first, second *modelBlock) string {
	if len(first.tx.Name)+len(second.tx.Name) == 0 {
		return betweenNameless
	}
	return formOf(first) + ", then " + formOf(second)
}

func formOf(b *modelBlock) string {
	name, _ := b.tx.ReadName()
	form := "a payment"
	switch {
	case b.version < chain.Version4:
		return "nameless before the switch"
	case name.Tag.IsZero():
		return "nameless"
	case name.Cancels():
		return "a cancellation"
	case name.Also == 0:
		form = "a deal"
	}
	if name.PaysAgain(0) {
		form += " made again"
	}
	return form
}
