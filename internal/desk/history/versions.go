package history

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// RestName is the name under which the unpaid rows of a cancelled run are entered. It is fixed, so the chain pays them once.
// Like every new name, it has no invisible characters.
func RestName(name string) string { return settlement.VisibleName(name) + "-rest" }

// foldedName is the same for names that differ only in case.
func foldedName(name string) string { return strings.ToLower(strings.ToUpper(name)) }

// versions returns the requests of all senders that have a name. The caller holds the lock.
func (x *Index) versions(name string) []*Summary {
	return slices.DeleteFunc(slices.Clone(x.byName[foldedName(name)]), func(s *Summary) bool { return s.Name != name })
}

// OtherSpelling returns the latest request of a sender whose name differs from one only in case. It returns nil if there is
// none, or if the sender has used that very name too, as an earlier release has allowed.
func (x *Index) OtherSpelling(sender chain.Address, name string) (other *Summary) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.byName[foldedName(name)] {
		switch {
		case s.Sender != sender:
		case s.Name == name:
			return nil
		case other == nil || s.Entered.After(other.Entered):
			other = s
		}
	}
	return other
}

// Owner returns the request for which a transaction counts, or nil. Two versions of a run can have one in common. It then
// counts for that whose record says so, else for one that is not rejected, and else for the one that was entered first.
func (x *Index) Owner(tx chain.Hash) *Summary {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if len(x.byTx[tx]) == 0 {
		return nil
	}

	rank := func(s *Summary) int {
		switch {
		case s.HasPaid(tx):
			return 0
		case !s.Marks.Rejected:
			return 1
		}
		return 2
	}
	return slices.MinFunc(x.byTx[tx], func(a, b *Summary) int {
		if rank(a) != rank(b) {
			return rank(a) - rank(b)
		}
		return a.Entered.Compare(b.Entered)
	})
}

// Next returns the request that was entered next under the name of another, or nil.
func (x *Index) Next(v Version) *Summary {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next(v, v.Name)
}

// Rest returns the first request for the unpaid rows of a cancelled one, or nil.
func (x *Index) Rest(v Version) *Summary {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next(v, RestName(v.Name))
}

// Target returns the latest version of the name that a cancellation is about, or nil.
func (x *Index) Target(cancellation Version) (latest *Summary) {
	if cancellation.Name == "" {
		return nil
	}

	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.versions(cancellation.Name) {
		if s.Sender == cancellation.Sender && !s.Cancellation && (latest == nil || s.Entered.After(latest.Entered)) {
			latest = s
		}
	}
	return latest
}

// PaidAs returns a request that has paid rows under a name, or nil.
func (x *Index) PaidAs(sender chain.Address, name string) *Summary {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.versions(name) {
		if s.Sender == sender && s.PaidRows > 0 && !x.unchecked[s.ID] {
			return s
		}
	}
	return nil
}

func (x *Index) next(v Version, name string) (next *Summary) {
	if v.Name == "" {
		return nil
	}
	for _, s := range x.versions(name) {
		isLater := s.ID != v.ID && s.Sender == v.Sender && s.Cancellation == v.Cancellation && s.Entered.After(v.Entered)
		if isLater && (next == nil || s.Entered.Before(next.Entered)) {
			next = s
		}
	}
	return next
}

// successor returns the request that has superseded a recorded one, also if it was entered after the record was written.
func (x *Index) successor(s *Summary) chain.Hash {
	if !s.SupersededBy.IsZero() || s.Status == request.Final || request.IsOpen(s.Status) {
		return s.SupersededBy
	}

	next := x.next(s.Version, s.Name)
	if next == nil && s.Status == request.Cancelled {
		next = x.next(s.Version, RestName(s.Name))
	}
	if next == nil {
		return chain.Hash{}
	}
	return next.ID
}
