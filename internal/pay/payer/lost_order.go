package payer

import (
	"cmp"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// sortLost sorts transactions that a recovery has undone into the order in which to send them again.
//
// Urgent ones, such as cancellations, come first: see [Lost.IsUrgent]. An account's ordinary nonces are executed in
// sequence, so the lower nonces that an urgent transaction has to wait for come first too. Within each of the two
// groups, the order is that of the lost blocks, because a payment may depend on an earlier one.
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
		return cmp.Or(cmp.Compare(rank(a), rank(b)), byHeight, cmp.Compare(a.position, b.position), compareNames(a.Name, b.Name))
	})

	// The outbox does not know every height, so the sort may have put an account's ordinary nonces out of sequence. Keep
	// the positions that each account has in the list, and fill them with its transactions by ascending nonce.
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
	putAgainLast(lost)
	putCancellationsBehindDeals(lost)
}

// putAgainLast moves each transaction that pays an invoice again behind those that pay it first. Only the archive shows
// the order within a block, and the chain would refuse those in the other order.
func putAgainLast(lost []*Lost) {
	lastFirst := map[chain.Hash]int{}
	for i, l := range lost {
		first, _ := invoicesOf(l.Tx)
		for _, invoice := range first {
			lastFirst[invoice] = i
		}
	}

	places := map[*Lost]int{} // twice an index, plus 1 for the place behind it
	for i, l := range lost {
		places[l] = 2 * i
		_, again := invoicesOf(l.Tx)
		for _, invoice := range again {
			if at, isLost := lastFirst[invoice]; isLost && at > i {
				places[l] = max(places[l], 2*at+1)
			}
		}
	}
	slices.SortStableFunc(lost, func(a, b *Lost) int { return cmp.Compare(places[a], places[b]) })
}

// invoicesOf returns the invoices that a transaction pays for the first time, and those that it pays again.
func invoicesOf(tx *chain.Tx) (first, again []chain.Hash) {
	field := settlement.FieldOf(tx)
	for i, payment := range tx.Payments() {
		switch invoice, hasInvoice := payment.Invoice(&field); {
		case !hasInvoice:
		case field.PaysAgain(i):
			again = append(again, invoice)
		default:
			first = append(first, invoice)
		}
	}
	return first, again
}

// compareNames puts the deals of a payroll in order: wages#9 comes before wages#10.
func compareNames(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
