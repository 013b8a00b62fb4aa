package mempool_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

// The draws are uniform, unlike those of rapid: conflicts need a full pool and amounts near the balances.
func TestThePoolAgreesWithTheLedgerInEveryHistory(t *testing.T) {
	t.Parallel()
	seeds := uint64(100)
	if testing.Short() {
		seeds = 4
	}

	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			limits := mempool.Config{MaxTxs: 6 << (seed % 3), MaxBytes: 3000 << (seed % 2 * 2), MaxPerAccount: 6}
			h := &history{market: newMarket(t, 4000, limits), Rand: rand.New(rand.NewPCG(seed, 0))}
			for range 250 {
				h.step()
				h.check()
			}
			h.drain()
		})
	}
}

type history struct {
	*market
	*rand.Rand
	signed [][]byte // all so far, which may arrive again
}

const longestValidity = 8 // blocks

func (h *history) step() {
	switch waiting := h.pool.List(0, 100); h.IntN(16) {
	case 0:
		h.decide(encodings(h.pool.SelectWithin(mempool.Limits{Txs: h.IntN(6), Bytes: 2000, Weight: h.IntN(20)})))
	case 1, 2: // a block of another forger
		h.decide([][]byte{h.anySigned(), h.anySigned(), h.anySigned()})
	case 3:
		if len(waiting) > 0 {
			h.pool.Remove(chain.RefusedSupply, waiting[h.IntN(len(waiting))].ID)
		}
	default:
		admitted := h.arrive()
		if !admitted && !slices.Equal(waiting, h.pool.List(0, 100)) {
			h.Fatal("a refusal changed the pool")
		}
		for _, tx := range waiting {
			if h.pool.Get(tx.ID) == nil && h.dropped[tx.ID] == "" {
				h.Fatal("a transaction left without a report")
			}
		}
	}
}

func (h *history) arrive() (admitted bool) {
	_, err := h.pool.Add(h.anySigned())
	if _, isRefusal := errors.AsType[*chain.Refusal](err); !isRefusal {
		h.must(err)
	}
	return err == nil
}

// decide commits those of txs that apply. Others arrive before the pool learns of the block.
func (h *history) decide(txs [][]byte) {
	h.store(h.execute(txs, func(int, error) {}))
	for range h.IntN(4) {
		h.arrive()
		h.must(h.pool.CheckIndexes())
	}
	h.must(h.pool.Committed(h.last))
}

func (h *history) anySigned() []byte {
	if len(h.signed) > 10 && h.IntN(5) == 0 {
		return h.signed[len(h.signed)-1-h.IntN(10)]
	}

	tx := h.anyTx()
	tx.Fee = (9 + h.Uint64N(15)) * tx.Weight(3)
	tx.ValidUntil = h.last.System.Height + 1 + h.Uint64N(longestValidity)
	tx.Nonce = h.account(tx.From).Nonce + 1 + h.Uint64N(3)
	if h.IntN(2) == 0 {
		tx.Nonce = chain.FirstTicket + h.last.System.Height/2 + h.Uint64N(4)
	}

	raw := h.sign(tx)
	h.signed = append(h.signed, raw)
	return raw
}

func (h *history) anyTx() chain.Tx {
	from, other := h.anyPair()
	holder := traders[1+h.IntN(len(traders)-1)]
	switch h.IntN(12) {
	case 0:
		return freeze(holder, h.IntN(2) == 0)
	case 1:
		return take(holder, 1+h.Uint64N(15))
	case 2:
		first, second := h.anyPair()
		return h.rekey(from, holder, 1+h.Uint64N(2), first, second)
	case 3, 4:
		return transfer(from, other, 0, 1+h.Uint64N(2000), 0)
	}

	parts := make([]chain.Part, 1+h.IntN(2))
	for i := range parts {
		giver, receiver := h.anyPair()
		parts[i] = part(giver, receiver, []chain.AssetID{chain.POS, euro, bolt}[h.IntN(3)], 1+h.Uint64N(20))
		if parts[i].Asset == chain.POS {
			parts[i].Amount *= 100
		}
	}
	return deal(from, parts...)
}

func (h *history) anyPair() (user, user) {
	order := h.Perm(len(traders))
	return traders[order[0]], traders[order[1]]
}

// check executes all selected payments, except for those that need the nonce of another kind.
func (h *history) check() {
	h.must(h.pool.CheckIndexes())
	selected, stats := h.selected(), h.pool.Stats()
	if len(selected) != stats.Executable || stats.Transactions > stats.MaxTransactions || stats.Bytes > stats.MaxBytes {
		h.Fatalf("selected %d of %+v", len(selected), stats)
	}

	var payments [][]byte
	hasGap := map[chain.Address]bool{}
	for _, tx := range selected {
		ordinary := !chain.IsTicket(tx.Body.Nonce)
		switch {
		case ordinary && hasGap[tx.Body.From]:
		case len(tx.Body.Payments()) > 0:
			payments = append(payments, tx.Raw)
		case ordinary:
			hasGap[tx.Body.From] = true
		default:
			h.execute([][]byte{tx.Raw}, nil)
		}
	}
	h.execute(payments, nil)
}

// drain checks that nothing remains once all has been executed or has expired.
func (h *history) drain() {
	for range longestValidity {
		h.store(h.execute(encodings(h.selected()), func(int, error) {}))
		h.must(h.pool.Committed(h.last))
		h.check()
	}
	if stats := h.pool.Stats(); stats.Transactions != 0 {
		h.Fatalf("transactions remain: %+v", stats)
	}
}
