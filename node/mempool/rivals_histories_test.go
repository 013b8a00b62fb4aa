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

// Whatever arrives, and whatever other forgers include, a block of all that waits is valid in any order: under version 3, as the
// first block of version 4, and after it.
func TestAllThatWaitsIsValidInAnyOrder(t *testing.T) {
	t.Parallel()
	seeds := uint64(200)
	if testing.Short() {
		seeds = 20
	}

	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			limits := mempool.Config{MaxTxs: 6 << (seed % 3), MaxPerAccount: 8 << (seed % 2)}
			h := &namesHistory{market: newMarket(t, ample, limits), Rand: rand.New(rand.NewPCG(seed, 4))}
			for step := range 150 {
				if step == 20 {
					h.version = chain.Version4
				}
				h.step()
				h.check()
			}
		})
	}
}

type namesHistory struct {
	*market
	*rand.Rand
}

func (h *namesHistory) step() {
	waiting := h.pool.List(0, 100)
	switch h.IntN(10) {
	case 0:
		h.decide(encodings(h.pool.Select(h.IntN(4), 1<<30)))
	case 1: // a block of another forger
		h.decide([][]byte{h.anySigned(), h.anySigned()})
	default:
		if !h.arrive() && !slices.Equal(waiting, h.pool.List(0, 100)) {
			h.Fatal("a refusal changed the pool")
		}
	}
}

func (h *namesHistory) arrive() (admitted bool) {
	_, err := h.pool.Add(h.anySigned())
	if _, isRefusal := errors.AsType[*chain.Refusal](err); !isRefusal {
		h.must(err)
	}
	return err == nil
}

// decide commits those of txs that apply. Others arrive before the pool learns of the block, which must drop only what the ledger
// refuses.
func (h *namesHistory) decide(txs [][]byte) {
	h.store(h.execute(txs, func(int, error) {}))
	for range h.IntN(3) {
		h.arrive()
	}

	before := h.selected()
	h.must(h.pool.Committed(h.last))
	for _, tx := range before {
		isValid := len(h.execute([][]byte{tx.Raw}, func(int, error) {}).TxIDs) == 1
		if isValid && h.pool.Get(tx.ID) == nil {
			h.Fatalf("a valid transaction was dropped with %q", h.dropped[tx.ID])
		}
	}
}

// anySigned draws from a few names and invoices, which move on with the height so that some are always unused.
func (h *namesHistory) anySigned() []byte {
	anyName := func() string { return fmt.Sprint("n", h.last.System.Height/3+h.Uint64N(3)) }
	anyBill := func() chain.Part { return bill(mill, []string{"", anyName(), anyName() + "x"}[h.IntN(3)]) }

	name := anyName()
	file := h.run(name, bill(shop, name), bill(shop, name), bill(bank, name))
	choices := []chain.Tx{
		h.single(name, anyBill()), again(h.single(name, anyBill(), anyBill()), byte(h.IntN(2))), h.single(dealName(name, 0), anyBill()),
		file[0], file[1], file[2], h.run(name, anyBill(), anyBill())[h.IntN(2)], h.cancellation(name),
		h.nameless(name, anyBill()), h.nameless(dealName(name, h.IntN(2)), anyBill()), h.namelessCancellation(name),
		deal(acme, anyBill()), deal(shop, anyBill()),
	}

	tx := choices[h.IntN(len(choices))]
	if len(tx.Name) > 0 && h.IntN(6) == 0 {
		tx = twin(tx)
	}
	return h.sign(withFee(tx, 40+h.Uint64N(100)))
}

func (h *namesHistory) check() {
	h.must(h.pool.CheckIndexes())
	all := encodings(h.selected())
	h.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	h.execute(all, nil)
	slices.Reverse(all) // so each pair has had both orders
	h.execute(all, nil)
}
