package payer

import (
	"cmp"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// sortLost puts what is urgent first, with the lower nonces that it waits for. Otherwise it keeps the order of the lost
// blocks, in which a payment may need an earlier one.
func sortLost(lost []*Lost) {
	lastUrgent := map[chain.Address]uint64{}
	for _, l := range lost {
		if l.entry != nil && l.IsUrgent() && l.IsRepeatable() {
			lastUrgent[l.Tx.From] = max(lastUrgent[l.Tx.From], l.Tx.Nonce)
		}
	}
	rank := func(l *Lost) int {
		if l.IsUrgent() || l.entry != nil && l.Tx.Nonce < lastUrgent[l.Tx.From] {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(lost, func(a, b *Lost) int {
		byHeight := cmp.Compare(cmp.Or(a.Height, math.MaxUint64), cmp.Or(b.Height, math.MaxUint64))
		return cmp.Or(cmp.Compare(rank(a), rank(b)), byHeight, compareNames(a.Name, b.Name))
	})

	// The outbox does not know every height, so the nonces of an account exchange their places until they ascend.
	byNonce := map[chain.Address][]*Lost{}
	compareNonces := func(a, b *Lost) int { return cmp.Compare(a.Tx.Nonce, b.Tx.Nonce) }
	for _, l := range slices.SortedStableFunc(slices.Values(lost), compareNonces) {
		if l.entry != nil {
			byNonce[l.Tx.From] = append(byNonce[l.Tx.From], l)
		}
	}
	for i, l := range lost {
		if queue := byNonce[l.Tx.From]; l.entry != nil {
			lost[i], byNonce[l.Tx.From] = queue[0], queue[1:]
		}
	}
}

// compareNames puts the deals of a payroll in order: wages#9 comes before wages#10.
func compareNames(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
