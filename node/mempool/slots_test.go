package mempool_test

import (
	"maps"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

// searches is a cache in front of a state. It counts how often each account is looked up without its slot.
type searches struct {
	state ledger.Reader
	cold  bool // it has slots for the accounts, but not their values
	slots map[chain.Address]ledger.Slot
	count map[chain.Address]int
}

func (s *searches) Get(key []byte) ([]byte, error) { return s.GetAt(key, 0) }

func (s *searches) GetAt(key []byte, slot ledger.Slot) ([]byte, error) {
	for addr, own := range s.slots {
		if slot != own && string(key) == string(ledger.AccountKey(addr)) {
			s.count[addr]++
		}
	}
	return s.state.Get(key)
}

func (s *searches) cached(some []ledger.Party, found func(i int, a ledger.Account)) {
	for i, party := range some {
		if party.Slot != s.slots[party.Address] {
			s.count[party.Address]++
		}
		some[i].Slot = s.slots[party.Address]

		a, err := ledger.ReadAccount(s.state, party.Address)
		if err == nil && a.Balance > 0 && !s.cold {
			found(i, a)
		}
	}
}

func TestEachPartyOfATransferIsLookedUpOnceFromAdmissionToCommit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]lookupCase{
		"cached accounts":                 {to: mill},
		"uncached accounts":               {to: mill, cold: true},
		"a new receiver":                  {to: newUser(200)},
		"cached accounts on the forger":   {to: mill, forging: true},
		"uncached accounts on the forger": {to: mill, cold: true, forging: true},
		"a new receiver on the forger":    {to: newUser(200), forging: true},
	} {
		t.Run(name, c.run)
	}
}

type lookupCase struct {
	to            user
	cold, forging bool
}

func (c lookupCase) run(t *testing.T) {
	t.Parallel()
	m := newMarket(t, 1000, mempool.Config{})
	s := &searches{
		state: m, cold: c.cold,
		slots: map[chain.Address]ledger.Slot{acme.addr: 7, c.to.addr: 9}, count: map[chain.Address]int{},
	}
	pool, err := mempool.New(mempool.Config{
		Genesis: m.genesis, Params: m.last.Params, Version: m.version, Height: m.last.System.Height, State: s, Cached: s.cached,
	})
	m.must(err)

	// The second stays in the pool, so the pool reads its sender again after the block.
	nonce := m.account(acme.addr).Nonce
	first := acme.signFor(m.genesis, transfer(acme, c.to, nonce+1, 5, m.last.Params.MinFee))
	mustAdd(t, pool, first)
	mustAdd(t, pool, acme.signFor(m.genesis, transfer(acme, c.to, nonce+2, 5, m.last.Params.MinFee)))

	in := ledger.Input{
		Genesis: m.genesis, Height: m.last.System.Height + 1, Time: m.last.System.Time + 1000, Forger: forger.addr,
		Txs: [][]byte{first}, Decoded: pool.Decoded, Cached: s.cached,
	}
	if c.forging {
		in.Refused = func(_ int, err error) { t.Error(err) }
	}
	out, err := ledger.Apply(s, m.tree, in)
	m.must(err)
	m.store(out)
	m.must(pool.Committed(out))

	if want := map[chain.Address]int{acme.addr: 2, c.to.addr: 2}; !maps.Equal(s.count, want) {
		t.Errorf("lookups for two transfers: %v, want %v", s.count, want)
	}
	forCommit := map[chain.Address]ledger.Slot{}
	for i, slot := range out.Slots {
		if slot != 0 {
			forCommit[chain.Address(out.Changes[i].Key[1:])] = slot
		}
	}
	if !maps.Equal(forCommit, s.slots) {
		t.Errorf("the commit gets the slots %v, want %v", forCommit, s.slots)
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
