package mempool_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

func TestABlockTakesItsTransactionsAway(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr] = 1000
	p := newPool(t, state, nil)
	one := mustAdd(t, p, ann.sign(transfer(ann, bob, 1, 100, 10)))
	two := mustAdd(t, p, ann.sign(transfer(ann, bob, 2, 100, 10)))
	if err := state.apply(one.Body); err != nil {
		t.Fatal(err)
	}
	if err := committed(p, 1, 0, []chain.Hash{one.ID}, []chain.Address{ann.addr, bob.addr}); err != nil {
		t.Fatal(err)
	}
	if p.Get(one.ID) != nil || p.Get(two.ID) == nil || p.Executable() != 1 {
		t.Fatalf("want the second alone and executable: %+v", p.Stats())
	}
	_, err := p.Add(one.Raw)
	refused(t, err, chain.RefusedNonceUsed) // the same block twice, the same transaction twice
}

func TestWhatABlockMakesImpossibleLeavesWithItsReason(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr] = 1000
	why := map[uint64]chain.RefusalCode{}
	p := newPool(t, state, func(c *mempool.Config) {
		c.OnDrop = func(tx *mempool.Tx, code chain.RefusalCode) { why[tx.Body.Nonce] = code }
	})
	for nonce := range uint64(4) {
		mustAdd(t, p, ann.sign(transfer(ann, bob, nonce+1, 100, 10)))
	}
	// A block had another transaction with nonce 1, and it was dear: 120 are left, enough for one of 110.
	spent := transfer(ann, bob, 1, 870, 10)
	if err := state.apply(&spent); err != nil {
		t.Fatal(err)
	}
	if err := committed(p, 1, 0, []chain.Hash{spent.ID()}, []chain.Address{ann.addr, bob.addr}); err != nil {
		t.Fatal(err)
	}
	if s := p.Stats(); s.Transactions != 1 || s.Executable != 1 {
		t.Fatalf("want nonce 2 alone, got %+v", s)
	}
	for nonce, want := range map[uint64]chain.RefusalCode{1: chain.RefusedNonceUsed, 3: chain.RefusedBalance, 4: chain.RefusedBalance} {
		if why[nonce] != want {
			t.Errorf("nonce %d: want %s, got %q", nonce, want, why[nonce])
		}
	}
}

func TestAReceiverCanSpendWhatABlockPaidAlthoughOnlySendersAreReported(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr], state.balance[bob.addr] = 1000, 110
	p := newPool(t, state, nil)
	mustAdd(t, p, bob.sign(transfer(bob, ann, 1, 100, 10)))
	second := bob.sign(transfer(bob, ann, 2, 100, 10))
	_, err := p.Add(second)
	refused(t, err, chain.RefusedBalance)

	paid := mustAdd(t, p, ann.sign(transfer(ann, bob, 1, 110, 10)))
	if err := state.apply(paid.Body); err != nil {
		t.Fatal(err)
	}
	if err := committed(p, 1, 0, []chain.Hash{paid.ID}, []chain.Address{ann.addr}); err != nil {
		t.Fatal(err)
	}
	if mustAdd(t, p, second); p.Executable() != 2 {
		t.Errorf("want both of the receiver executable: %+v", p.Stats())
	}
}

func TestWhatExpiredLeavesAndWhatFollowsItWaits(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr] = 1000
	p := newPool(t, state, nil)
	brief := transfer(ann, bob, 1, 1, 10)
	brief.ValidUntil = 5
	mustAdd(t, p, ann.sign(brief))
	mustAdd(t, p, ann.sign(transfer(ann, bob, 2, 1, 10)))
	for height, want := range map[uint64]int{4: 2} {
		if err := committed(p, height, 0, nil, nil); err != nil || p.Executable() != want {
			t.Fatalf("after height %d want %d executable, got %d, %v", height, want, p.Executable(), err)
		}
	}
	if err := committed(p, 5, 0, nil, nil); err != nil {
		t.Fatal(err)
	}
	if s := p.Stats(); s.Transactions != 1 || s.Executable != 0 {
		t.Fatalf("after height 5 want the second alone and waiting, got %+v", s)
	}
	_, err := p.Add(ann.sign(brief))
	refused(t, err, chain.RefusedExpired)
}

func TestATransactionMayExpireAtATime(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	for _, c := range []struct {
		params chain.Params
		left   int
	}{{chain.DefaultParams(), 0}, {chain.ParamsV1(), 1}} { // version 1 takes it for a height
		state := newModel()
		state.balance[ann.addr] = 1 << 20
		p := newPool(t, state, func(cfg *mempool.Config) { cfg.Params = c.params })
		tx := transfer(ann, bob, 1, 1, 1000)
		tx.ValidUntil = chain.FirstTime + 5000
		mustAdd(t, p, ann.sign(tx))
		for _, at := range []uint64{4999, 5000} {
			want := c.left
			if at == 4999 {
				want = 1
			}
			block := ledger.Outcome{Params: c.params, System: ledger.System{Height: 9, Time: chain.FirstTime + at}}
			if err := p.Committed(&block); err != nil || p.Stats().Transactions != want {
				t.Errorf("version %d, at %d: %d transactions wait, want %d (%v)", c.params.Version(), at, p.Stats().Transactions, want, err)
			}
		}
	}
}

// To let a validator in is free and goes first, also into a full pool.
func TestAnEnterGoesFirst(t *testing.T) {
	t.Parallel()
	ann, bob, validator := newUser(1), newUser(2), newUser(3)
	state := newModel()
	state.balance[ann.addr], state.balance[bob.addr] = 1<<20, 1<<20
	p := newPool(t, state, func(cfg *mempool.Config) { cfg.MaxTxs = 2 })
	mustAdd(t, p, ann.sign(transfer(ann, bob, 1, 1, 5000)))
	mustAdd(t, p, bob.sign(transfer(bob, ann, 1, 1, 4000)))
	enter := chain.Tx{Kind: chain.TxEnter, From: validator.addr, To: validator.addr, Nonce: 1, ValidUntil: 100}
	mustAdd(t, p, validator.sign(enter))
	if got := p.Select(2, 1<<20); len(got) != 2 || got[0].Body.Kind != chain.TxEnter || got[1].Body.Fee != 5000 {
		t.Errorf("the next block begins with %+v", got)
	}
	if s := p.Stats(); s.Special != 1 {
		t.Errorf("%d transactions are no transfers, want 1", s.Special)
	}
}

func TestAnAdmissionBetweenTheStateAndCommittedSeesTheNewState(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr] = 1000
	p := newPool(t, state, func(c *mempool.Config) {
		c.OnDrop = func(*mempool.Tx, chain.RefusalCode) { t.Error("a transaction was lost") }
	})
	one := mustAdd(t, p, ann.sign(transfer(ann, bob, 1, 500, 10)))
	if err := state.apply(one.Body); err != nil {
		t.Fatal(err)
	}
	mustAdd(t, p, ann.sign(transfer(ann, bob, 2, 480, 10))) // affordable only if the first is not counted twice
	if err := committed(p, 1, 0, []chain.Hash{one.ID}, []chain.Address{ann.addr, bob.addr}); err != nil {
		t.Fatal(err)
	}
	if s := p.Stats(); s.Transactions != 1 || s.Executable != 1 {
		t.Fatalf("want the second alone, got %+v", s)
	}
}

func TestChangesAreAnnouncedOnce(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr] = 1000
	p := newPool(t, state, nil)
	announced := func() bool {
		select {
		case <-p.Changed():
			return true
		default:
			return false
		}
	}
	if announced() {
		t.Fatal("nothing happened yet")
	}
	one := mustAdd(t, p, ann.sign(transfer(ann, bob, 1, 1, 10)))
	mustAdd(t, p, ann.sign(transfer(ann, bob, 2, 1, 10)))
	if !announced() || announced() {
		t.Fatal("two admissions before anybody looked are one token")
	}
	if _, err := p.Add(one.Raw); err == nil || announced() {
		t.Fatal("a refusal is no change")
	}
	if err := committed(p, 1, 0, nil, []chain.Address{bob.addr}); err != nil || announced() {
		t.Fatal("a block that touched nothing here is no change")
	}
	p.Remove(chain.RefusedSupply, one.ID)
	if !announced() {
		t.Fatal("a removal is a change")
	}
}

func TestListPagesInOrderOfArrival(t *testing.T) {
	t.Parallel()
	bob := newUser(100)
	state := newModel()
	p := newPool(t, state, nil)
	for i := range uint64(7) {
		u := newUser(i + 1)
		state.balance[u.addr] = 1000
		mustAdd(t, p, u.sign(transfer(u, bob, 1, 1, 10+i)))
	}
	var seen []uint64
	for cursor := uint64(0); ; {
		page := p.List(cursor, 3)
		if len(page) == 0 {
			break
		}
		for _, tx := range page {
			seen = append(seen, tx.Body.Fee)
		}
		cursor = page[len(page)-1].Seq
	}
	for i, fee := range seen {
		if fee != uint64(10+i) {
			t.Fatalf("want arrival order, got fees %v", seen)
		}
	}
	if len(seen) != 7 {
		t.Fatalf("want all 7, got %v", seen)
	}
	if got := p.Select(7, 1<<20); got[0].Body.Fee != 16 {
		t.Fatalf("selection goes by fee, got %d first", got[0].Body.Fee)
	}
}

func TestSelectKeepsToItsLimits(t *testing.T) {
	t.Parallel()
	ann, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[ann.addr], state.balance[bob.addr] = 1000, 1000
	p := newPool(t, state, nil)
	big := transfer(ann, bob, 1, 1, 90)
	big.Memo = make([]byte, chain.MaxMemoBytes)
	mustAdd(t, p, ann.sign(big))
	mustAdd(t, p, ann.sign(transfer(ann, bob, 2, 1, 80)))
	small := mustAdd(t, p, bob.sign(transfer(bob, ann, 1, 1, 10)))
	if got := p.Select(0, 1<<20); len(got) != 0 {
		t.Fatalf("want none, got %d", len(got))
	}
	if got := p.Select(2, 1<<20); len(got) != 2 || got[1].Body.Nonce != 2 {
		t.Fatalf("want ann's two, got %d", len(got))
	}
	// Too large for what is left of the block: the account waits, the others go on.
	got := p.Select(3, len(small.Raw)+3)
	if len(got) != 1 || got[0] != small {
		t.Fatalf("want the small one alone, got %v", nonces(got))
	}
	block := chain.Encode([][]byte{small.Raw})
	if len(block) != 1+3+len(small.Raw)-1 {
		t.Fatalf("three bytes of overhead must be the most: %d for %d", len(block), len(small.Raw))
	}
}

// A block of chosen transactions is never larger than what was asked for, and nothing that fits is left out.
func TestWhatIsChosenFitsAsABlockEncodesIt(t *testing.T) {
	t.Parallel()
	l := newModel()
	to := newUser(99)
	p := newPool(t, l, nil)
	var all [][]byte
	for i := range uint64(4) {
		u := newUser(i + 1)
		l.balance[u.addr] = 1_000_000
		tx := transfer(u, to, 1, 100, 90-10*i)     // all of one size
		tx.Memo = make([]byte, chain.MaxMemoBytes) // so large that its head is, too
		all = append(all, mustAdd(t, p, u.sign(tx)).Raw)
	}
	for n := range all {
		size := len(chain.Encode(all[:n+1])) - 1 // without the head of the list
		for _, c := range []struct{ room, want int }{{size, n + 1}, {size - 1, n}} {
			if got := p.Select(100, c.room); len(got) != c.want {
				t.Errorf("%d bytes: %d transactions were chosen, %d fit", c.room, len(got), c.want)
			}
		}
	}
}
