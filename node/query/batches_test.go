package query

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

func TestEachWaitingBatchLearnsOfItsFirstBlockAndLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	const ids = 8
	rapid.Check(t, func(t *rapid.T) {
		all := newBatchWaiters()
		var waiters []*batchWaiter
		for _, numbers := range rapid.SliceOfN(rapid.SliceOfNDistinct(rapid.IntRange(0, ids-1), 1, 4, rapid.ID), 1, 5).Draw(t, "batches") {
			var txs []httpapi.TxRef
			for _, n := range numbers {
				txs = append(txs, httpapi.TxRef{ID: chain.Hash{byte(n)}})
			}
			waiters = append(waiters, all.add(txs))
		}
		all.remove(waiters[0]) // the others may share its transactions

		heightOf := rapid.SliceOfN(rapid.Uint64Range(1, 5), ids, ids).Draw(t, "heights")
		for height := uint64(1); height <= 5; height++ {
			var block []chain.Hash
			for n := range heightOf {
				if heightOf[n] == height {
					block = append(block, chain.Hash{byte(n)})
				}
			}
			all.notify(height, block)
		}

		for _, waiter := range waiters[1:] {
			var want []uint64
			for _, tx := range waiter.txs {
				want = append(want, heightOf[tx.ID[0]])
			}
			first := slices.Min(want)
			for i := range want {
				if want[i] > first {
					want[i] = 0
				}
			}
			if waiter.found.Height != first || !slices.Equal(waiter.found.Blocks, want) {
				t.Fatalf("it has found %+v, want %d at height %d", waiter.found, want, first)
			}
			<-waiter.done
			all.remove(waiter)
		}
		if len(all.of) > 0 {
			t.Fatalf("%d transactions without a waiter are kept", len(all.of))
		}
	})
}
