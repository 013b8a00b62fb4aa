package measure

import "github.com/posnet/posnet/node/ledger"

// maxUnbondingReads bounds how many entries the event loop reads at once: a long queue takes several calls.
const maxUnbondingReads = 1000

// unbondingTotal is the sum of a range of entries of the unbonding queue.
type unbondingTotal struct {
	first uint64 // the number of the first entry in the sum
	next  uint64 // the number of the entry after the last
	sum   uint64 // in base units
}

// follow moves the range towards that of the queue, and reports whether they are equal. It can subtract entries that
// have been paid because the state keeps them.
func (t *unbondingTotal) follow(state ledger.Reader, queue *ledger.Unbonding) bool {
	if t.next < queue.First {
		*t = unbondingTotal{first: queue.First, next: queue.First}
	}

	for range maxUnbondingReads {
		switch {
		case t.next < queue.Next:
			amount, ok := unbondingAmount(state, t.next)
			if !ok {
				return false
			}
			t.sum += amount
			t.next++
		case t.first < queue.First:
			amount, ok := unbondingAmount(state, t.first)
			if !ok {
				return false
			}
			t.sum -= amount
			t.first++
		default:
			return true
		}
	}
	return t.first == queue.First && t.next == queue.Next
}

// unbondingAmount reads the amount of an entry of the queue. ok is false if the entry cannot be read.
func unbondingAmount(state ledger.Reader, number uint64) (amount uint64, ok bool) {
	var entry ledger.UnbondingEntry
	found, err := ledger.Load(state, ledger.UnbondingEntryKey(number), &entry)
	return entry.Amount, found && err == nil
}
