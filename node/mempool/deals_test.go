package mempool_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

const plenty = 1_000_000

func manyDeals() int {
	if testing.Short() {
		return 100
	}
	return 3000
}

func TestOfThousandsOfDealsThatSpendOneUnitOneWaits(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	m.commit(m.sign(take(acme, 19)))

	var batch [][]byte
	for i := range manyDeals() {
		batch = append(batch, m.sign(deal(traders[i%len(traders)], part(acme, shop, euro, 1))))
	}
	results := m.pool.AddAll(batch)
	for _, r := range results[1:] {
		refused(t, r.Err, chain.RefusedBalance)
	}
	m.selects(results[0].Tx)
}

func TestThousandsOfDealsLeaveWhenTheirGiverSpendsElsewhere(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{MaxPerAccount: manyDeals()})
	var waiting []*mempool.Tx
	for range manyDeals() {
		waiting = append(waiting, m.add(deal(shop, part(acme, shop, chain.POS, 1))))
	}

	m.commit(m.sign(deal(mill, part(acme, mill, chain.POS, plenty-1))))
	m.selects(waiting[0])
	m.hasDropped(chain.RefusedBalance, waiting[1:]...)
}

func TestWaitingMintsKeepToTheLimit(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	mint := m.add(deal(shop, part(bank, shop, euro, 60)))
	more := m.sign(deal(bank, part(bank, mill, euro, 1)))
	m.refuses(more, chain.RefusedSupply)

	m.commit(more)
	m.hasDropped(chain.RefusedSupply, mint)
}

func TestAFreezeDropsTheDealsOfItsHolding(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	gives := m.add(deal(shop, part(acme, shop, euro, 1)))
	receives := m.add(deal(mill, part(mill, acme, euro, 1)))
	unrelated := m.add(deal(acme, part(mill, acme, bolt, 1), part(mill, shop, euro, 1)))

	m.commit(m.sign(freeze(acme, true)), m.sign(freeze(acme, false)))
	m.selects(gives, receives, unrelated)

	m.commit(m.sign(freeze(acme, true)))
	m.selects(unrelated)
	m.hasDropped(chain.RefusedFrozen, gives, receives)
	m.refuses(gives.Raw, chain.RefusedFrozen)
	m.refuses(receives.Raw, chain.RefusedFrozen)
}

func TestAHolderCannotKeepATakeOut(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	queued := m.add(withNonce(deal(acme, part(acme, shop, euro, 20)), 2))

	m.commit(m.add(take(acme, 20)).Raw)
	m.hasDropped(chain.RefusedBalance, queued)
}

func TestADealInWhichAnotherGivesIsNeverQueued(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	shared := withNonce(deal(shop, part(acme, shop, euro, 20)), 2)
	m.refuses(m.sign(shared), chain.RefusedNonceGap)

	first := m.add(transfer(shop, mill, 1, 1, 10))
	second := m.add(shared)
	m.pool.Remove(chain.RefusedExpired, first.ID)
	m.hasDropped(chain.RefusedNonceGap, second)
	m.add(deal(acme, part(acme, mill, euro, 20)))
}

func TestADealToAnUnusableKeyIsRefused(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	identity := user{addr: chain.Address{1}}
	m.refuses(m.sign(deal(acme, part(acme, mill, euro, 1), part(acme, identity, euro, 1))), chain.RefusedBadKey)
}

func TestAChangeOfKeysDropsWhatTheOldKeysApproved(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	plain := m.add(transfer(acme, mill, 1, 1, 10))
	approved := m.add(deal(shop, part(acme, shop, euro, 1)))
	abandoned := m.add(m.rekey(shop, acme, 1, shop))
	receives := m.add(deal(mill, part(mill, acme, euro, 1)))

	m.commit(m.sign(m.rekey(bank, acme, 1, acme, mill)))
	m.selects(plain, approved, receives)
	m.hasDropped(chain.RefusedBadKey, abandoned)

	m.commit(m.sign(m.rekey(bank, acme, 2, acme, mill)))
	m.selects(receives)
	m.hasDropped(chain.RefusedNotAgreed, plain, approved)
	for range 2 { // with and without a cached account
		m.refuses(plain.Raw, chain.RefusedNotAgreed)
		m.commit()
	}
}

func TestABlockRechecksApprovalsThatThePoolVerified(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	change := m.add(m.rekey(bank, acme, 1, mill))
	m.add(transfer(acme, shop, 1, 1, 10))
	m.add(deal(shop, part(acme, shop, euro, 1)))

	out := m.execute(encodings(m.selected()), func(_ int, err error) { refused(t, err, chain.RefusedSignature) })
	if !slices.Equal(out.TxIDs, []chain.Hash{change.ID}) {
		t.Errorf("%d transactions apply, want only the change of keys", len(out.TxIDs))
	}
}

func TestAlteredApprovalsDoNotKeepTheOriginalOut(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	original := m.sign(withFee(deal(shop, part(acme, shop, euro, 1)), 100))
	stranger := chain.Signer{Account: mill.addr, Key: mill.addr}

	var altered [][]byte
	for _, c := range []struct {
		want  chain.RefusalCode
		alter func(*chain.SignedTx)
	}{
		{chain.RefusedNotAgreed, func(s *chain.SignedTx) { s.Approvals = nil }},
		{chain.RefusedNotAgreed, func(s *chain.SignedTx) { s.Approvals = s.Approvals[:1] }},
		{chain.RefusedMalformed, func(s *chain.SignedTx) { slices.Reverse(s.Approvals) }},
		{chain.RefusedSignature, func(s *chain.SignedTx) { s.Approvals[1].Signature = s.Approvals[0].Signature }},
		{chain.RefusedSignature, func(s *chain.SignedTx) {
			m.must(s.AddApproval(chain.Approve(m.genesis, s.Tx.ID(), stranger, mill.key.Sign)))
		}},
	} {
		signed, err := chain.DecodeTx(original)
		m.must(err)
		c.alter(signed)
		m.refuses(chain.Encode(signed), c.want)
		altered = append(altered, chain.Encode(signed))
	}

	results := m.pool.AddAll(append(altered, original))
	m.must(results[len(altered)].Err)
	for i, raw := range altered {
		if opened(t, m.pool, raw) {
			t.Errorf("the pool vouches for alteration %d", i)
		}
	}
}

func TestATransactionLeavesWhenABlockHasItWithOtherApprovals(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	m.commit(m.sign(m.rekey(acme, acme, 1, mill, shop)))
	tx := withNonce(deal(acme, part(acme, shop, euro, 1)), chain.FirstTicket)
	waiting := mustAdd(t, m.pool, m.signBy(tx, chain.Signer{Account: acme.addr, Key: mill.addr}))

	m.commit(m.signBy(tx, chain.Signer{Account: acme.addr, Key: shop.addr}))
	m.hasDropped("", waiting)
}

func TestATicketWaitsForNothingAndIsUsedOnce(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{MaxPerAccount: 2})
	m.add(transfer(acme, mill, 2, 1, 10))
	all := withNonce(deal(acme, part(acme, mill, euro, 20)), chain.FirstTicket)
	first := m.add(all)
	m.selects(first)
	m.refuses(m.sign(transfer(acme, mill, chain.FirstTicket+1, 1, 10)), chain.RefusedPoolFull)

	m.refuses(m.sign(withFee(all, 21)), chain.RefusedFee)
	second := m.add(withFee(all, 22))
	m.selects(second)

	m.commit(m.sign(transfer(acme, acme, chain.FirstTicket, 1, 10)))
	m.hasDropped(chain.RefusedNonceUsed, second)
	m.refuses(first.Raw, chain.RefusedNonceUsed)
}

func TestFeesCountPerWeight(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{MaxTxs: 2})
	weighsTen := deal(acme, slices.Repeat([]chain.Part{part(acme, mill, euro, 1)}, 9)...)
	m.refuses(m.sign(withFee(weighsTen, 99)), chain.RefusedFee)

	heavy := m.add(withFee(weighsTen, 119))
	light := m.add(transfer(mill, shop, 1, 1, 12))
	m.selects(light, heavy)

	m.refuses(m.sign(transfer(shop, mill, 1, 1, 11)), chain.RefusedPoolFull)
	m.selects(light, m.add(transfer(shop, mill, 1, 1, 12)))
	m.hasDropped(chain.RefusedPoolFull, heavy)
}

func TestASelectionKeepsToItsWeight(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	weighsTen := deal(acme, slices.Repeat([]chain.Part{part(acme, mill, euro, 1)}, 9)...)
	first := m.add(weighsTen)
	second := m.add(weighsTen)
	light := m.add(transfer(acme, mill, 0, 1, 10))

	for _, c := range []struct {
		weight, minTxs int
		want           []*mempool.Tx
	}{
		{1, 0, []*mempool.Tx{first}},
		{1, 2, []*mempool.Tx{first, second}},
		{19, 1, []*mempool.Tx{first, light}},
		{21, 1, []*mempool.Tx{first, second, light}},
	} {
		got := m.pool.SelectWithin(mempool.Limits{Txs: 10, Bytes: 1 << 20, Weight: c.weight, MinTxs: c.minTxs})
		if !slices.Equal(got, c.want) {
			t.Errorf("weight %d, at least %d: got the nonces %v, want %v", c.weight, c.minTxs, nonces(got), nonces(c.want))
		}
	}
}

func TestThePoolFollowsTheUpgradeToVersion3(t *testing.T) {
	t.Parallel()
	m := marketOfVersion2(t, plenty, mempool.Config{})
	plain := m.add(transfer(acme, mill, 1, 1, 10))
	ticket := transfer(acme, mill, chain.FirstTicket, 1, 10)
	exchange := withNonce(deal(mill, part(mill, acme, chain.POS, 1)), 1)
	m.refuses(m.sign(ticket), chain.RefusedNonceGap)
	m.refuses(m.sign(exchange), chain.RefusedUnknownKind)

	m.version = 3
	m.commit()
	m.selects(plain, m.add(ticket), m.add(exchange))
	m.commit(encodings(m.selected())...)
	m.selects()
}

// On a chain without idle blocks, a selection below minTxs makes no block, and the deals would never pay their fees.
func TestLargeDealsLeaveRoomForTheLeastNumberOfTransactions(t *testing.T) {
	t.Parallel()
	m := newMarket(t, plenty, mempool.Config{})
	large := deal(acme, slices.Repeat([]chain.Part{part(acme, mill, chain.POS, 1)}, chain.MaxParts)...)
	first := m.add(large)
	second := m.add(large)
	m.add(large)

	limits := mempool.Limits{Txs: 10, Bytes: 2*len(first.Raw) + 100, Weight: 1000, MinTxs: 3}
	if got := m.pool.SelectWithin(limits); !slices.Equal(got, []*mempool.Tx{first, second}) {
		t.Errorf("got the nonces %v, want the two deals that fit", nonces(got))
	}

	want := []*mempool.Tx{first, m.add(transfer(mill, shop, 1, 1, 10)), m.add(transfer(mill, shop, 2, 1, 10))}
	if got := m.pool.SelectWithin(limits); !slices.Equal(got, want) {
		t.Errorf("got the nonces %v, want %v", nonces(got), nonces(want))
	}
}

func TestLargeDealsLeaveRoomForTransfersWithNames(t *testing.T) {
	t.Parallel()
	m := marketOfVersion4(t, plenty, mempool.Config{})
	large := deal(acme, slices.Repeat([]chain.Part{part(acme, mill, chain.POS, 1)}, chain.MaxParts)...)
	want := []*mempool.Tx{m.add(large)}
	m.add(large)
	for _, name := range []string{"a", "b"} {
		tx := transfer(acme, mill, m.ticket(name), 1, 10)
		tx.Memo, tx.Name = slices.Repeat([]byte(name), chain.MaxMemoBytes), m.single(name, bill(mill, "")).Name
		want = append(want, m.add(tx))
	}

	limits := mempool.Limits{Txs: 10, Bytes: 2*len(want[0].Raw) + len(want[1].Raw), Weight: 1000, MinTxs: 3}
	if got := m.pool.SelectWithin(limits); !slices.Equal(got, want) {
		t.Errorf("got the nonces %v, want %v", nonces(got), nonces(want))
	}
}
