package measure

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

type stateMap map[string][]byte

func (s stateMap) Get(key []byte) ([]byte, error) { return s[string(key)], nil }

func TestTheSumOfLeavingStakeFollowsTheQueue(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		state, queue, sum := stateMap{}, ledger.Unbonding{}, unbondingTotal{}
		for range rapid.IntRange(1, 6).Draw(t, "blocks") {
			for range rapid.IntRange(0, 3*maxUnbondingReads/2).Draw(t, "leave") {
				state[string(ledger.UnbondingEntryKey(queue.Next))] = chain.Encode(&ledger.UnbondingEntry{Amount: queue.Next + 1})
				queue.Next++
			}
			queue.First += rapid.Uint64Range(0, queue.Next-queue.First).Draw(t, "paid")
			if rapid.Bool().Draw(t, "look") {
				sum.follow(state, &queue)
			}
		}
		for !sum.follow(state, &queue) {
		}
		want := uint64(0)
		for n := queue.First; n < queue.Next; n++ {
			want += n + 1
		}
		if sum.sum != want {
			t.Errorf("%d leave, want %d", sum.sum, want)
		}
	})
}
