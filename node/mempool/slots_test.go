package mempool_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

// searches is a cache in front of a market. It counts how often each key is looked up without its slot.
type searches struct {
	state *market
	cold  bool // it has slots, but no values
	slots map[string]ledger.Slot
	count map[string]int
}

// watchSearches gives a market a new pool, which reads through the returned cache.
func watchSearches(m *market, cold bool) *searches {
	s := &searches{state: m, cold: cold, slots: map[string]ledger.Slot{}, count: map[string]int{}}
	var dry ledger.DryRunner
	pool, err := mempool.New(mempool.Config{
		Genesis: m.genesis, Params: m.last.Params, Version: m.version, Height: m.last.System.Height, State: s, Cached: s.cached,
		Check: func(state ledger.Reader, tx *chain.Tx) error { return dry.Try(state, m.genesis, tx) },
	})
	m.must(err)
	m.pool = pool
	return s
}

// locate returns the slot of a key, and counts a search unless that is the given one.
func (s *searches) locate(key string, given ledger.Slot) ledger.Slot {
	if s.slots[key] == 0 {
		s.slots[key] = ledger.Slot(len(s.slots) + 1)
	}
	if given != s.slots[key] {
		s.count[key]++
	}
	return s.slots[key]
}

func (s *searches) Get(key []byte) ([]byte, error) { return s.GetAt(key, 0) }

func (s *searches) GetAt(key []byte, slot ledger.Slot) ([]byte, error) {
	s.locate(string(key), slot)
	return s.state.Get(key)
}

func (s *searches) cached(some []ledger.Party, found func(i int, a ledger.Account)) {
	for i, party := range some {
		some[i].Slot = s.locate(keyOf(party), party.Slot)
		if a, exists := s.state.party(party); exists && !s.cold {
			found(i, a)
		}
	}
}

// commit executes and commits a block with one transaction.
func (s *searches) commit(tx *mempool.Tx, forging bool) {
	m := s.state
	in := ledger.Input{
		Genesis: m.genesis, Height: m.last.System.Height + 1, Time: m.last.System.Time + 1000, Forger: forger.addr,
		Txs: [][]byte{tx.Raw}, Decoded: m.pool.Decoded, Cached: s.cached,
	}
	if forging {
		in.Refused = func(_ int, err error) { m.Error(err) }
	}
	out, err := ledger.Apply(s, m.tree, in)
	m.must(err)

	for i, change := range out.Changes {
		s.locate(string(change.Key), out.Slots[i])
	}
	m.store(out)
	m.must(m.pool.Committed(out))
}

func TestEachAccountAndHoldingIsLookedUpOnceFromAdmissionToCommit(t *testing.T) {
	t.Parallel()
	newcomer := newUser(200)
	for name, tx := range map[string]chain.Tx{
		"transfer":                  transfer(acme, mill, 0, 5, 0),
		"transfer to a new account": transfer(acme, newcomer, 0, 5, 0),
		"stake":                     {Kind: chain.TxStake, From: acme.addr, To: forger.addr, Amount: 1 << 32},
		"payroll in POS":            deal(acme, part(acme, mill, chain.POS, 1), part(acme, newcomer, chain.POS, 1)),
		"payroll in an asset":       deal(acme, part(acme, mill, euro, 1), part(acme, newcomer, euro, 1), part(acme, bank, euro, 1)),
		"exchange":                  deal(acme, part(acme, mill, euro, 1), part(mill, acme, chain.POS, 1)),
		"exchange between others":   deal(shop, part(acme, mill, bolt, 1), part(mill, acme, chain.POS, 1)),
		"issue":                     issue(acme, chain.ControlNone),
		"freeze":                    freeze(acme, true),
		"take":                      take(acme, 1),
		"keys":                      newMarket(t, 1000, mempool.Config{}).rekey(shop, acme, 1, mill),
	} {
		for _, c := range []struct{ cold, forging bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
			t.Run(fmt.Sprintf("%s %+v", name, c), func(t *testing.T) {
				t.Parallel()
				m := newMarket(t, 1<<40, mempool.Config{})
				s := watchSearches(m, c.cold)

				// The second stays in the pool, so the pool reads its parties again after the block.
				first := m.add(tx)
				m.add(tx)
				s.commit(first, c.forging)

				for i, u := range []user{bank, acme, mill, shop, newcomer} {
					for _, asset := range []chain.AssetID{chain.POS, euro, bolt} {
						n, involved := s.count[keyOf(ledger.Party{Address: u.addr, Asset: asset})]
						if involved && n != 2 {
							t.Errorf("user %d, asset %d: %d lookups for two transactions, want 2", i, asset, n)
						}
					}
				}
				if s.count[keyOf(ledger.Party{Address: tx.From})] == 0 {
					t.Error("no lookup of the sender was counted")
				}
			})
		}
	}
}

func TestTheReceiversOfABadlySignedDealAreNotLookedUp(t *testing.T) {
	t.Parallel()
	m := newMarket(t, 1000, mempool.Config{})
	s := watchSearches(m, false)
	raw := m.sign(deal(acme, part(acme, mill, euro, 1), part(acme, mill, chain.POS, 1)))
	raw[len(raw)-10] ^= 1

	m.refuses(raw, chain.RefusedSignature)
	for _, asset := range []chain.AssetID{chain.POS, euro} {
		if n := s.count[keyOf(ledger.Party{Address: mill.addr, Asset: asset})]; n != 0 {
			t.Errorf("%d lookups of the receiver of asset %d, want none", n, asset)
		}
	}
}

func TestTheHoldingsOfADealWhoseSenderCannotPayAreNotLookedUp(t *testing.T) {
	t.Parallel()
	m := newMarket(t, 1000, mempool.Config{})
	s := watchSearches(m, false)

	m.refuses(m.sign(withFee(deal(acme, part(acme, mill, euro, 1)), 2000)), chain.RefusedBalance)
	if n := s.count[keyOf(ledger.Party{Address: acme.addr, Asset: euro})]; n != 0 {
		t.Errorf("%d lookups of the sender's holding, want none", n)
	}
}

// A lookup gives an uncached account a slot, and so evicts another one.
func TestATransactionThatThePoolAloneRefusesIsNotLookedUp(t *testing.T) {
	t.Parallel()
	state := newModel()
	state.balance[acme.addr] = 1000
	lookups := 0
	p := newPool(t, state, func(c *mempool.Config) {
		c.Cached = func(some []ledger.Party, _ func(int, ledger.Account)) { lookups += len(some) }
	})
	admitted := acme.sign(transfer(acme, mill, 1, 5, 10))
	mustAdd(t, p, admitted)

	results := p.AddAll([][]byte{admitted, acme.sign(transfer(acme, shop, 2, 5, 0))})
	refused(t, results[0].Err, chain.RefusedDuplicate)
	refused(t, results[1].Err, chain.RefusedFee)
	if lookups != 2 {
		t.Errorf("%d lookups, want only the two of the admitted transfer", lookups)
	}
}
