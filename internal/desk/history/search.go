package history

import (
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
)

// Query selects records. An empty field selects all.
type Query struct {
	Name string // a part of the request's name or of a row's memo, with any capitals
	// Payee is a part of the name that a payee had or has in the Book, or the beginning of its address. See [Index.Resolve].
	Payee string
	Book  *addressbook.Book // may be nil
	// Since and Until are the first instant of the period, and the first one after it.
	Since, Until time.Time

	isExact bool          // Payee is a whole name or address, and matches no other that contains it
	address chain.Address // of an exact payee; zero if only records have the name
}

// Resolve returns a query that matches only one payee if it has that payee's address or whole name, in any case. A present
// name also finds what was paid to its address under another.
func (x *Index) Resolve(q Query) Query {
	if q.Payee == "" {
		return q
	}
	if q.address, q.isExact = q.Book.Similar(q.Payee); q.isExact {
		return q
	}
	if address, err := chain.ParseAddress(q.Payee); err == nil {
		q.address, q.isExact = address, true
		return q
	}

	hasName := func(payee unique.Handle[Payee]) bool { return payee.Value().isNamed(q.Payee) }
	x.mu.RLock()
	defer x.mu.RUnlock()
	q.isExact = slices.ContainsFunc(x.recorded, func(s *Summary) bool { return slices.ContainsFunc(s.payees, hasName) })
	return q
}

// HasPayee reports whether a payee matches.
func (q Query) HasPayee(payee Payee) bool {
	if q.isExact {
		return payee.Address == q.address || payee.isNamed(q.Payee)
	}
	hasPart := func(name string) bool { return contains(name, q.Payee) }
	hasName := hasPart(payee.Name) || slices.ContainsFunc(q.Book.NamesOf(payee.Address), hasPart)
	return hasName || (len(q.Payee) > len("pos1") && strings.HasPrefix(payee.Address.String(), strings.ToLower(q.Payee)))
}

// isNamed reports whether one of the names that the payee had is this, in any case.
func (p Payee) isNamed(name string) bool {
	return slices.ContainsFunc(addressbook.SplitNames(p.Name), func(own string) bool { return strings.EqualFold(own, name) })
}

// HasRow reports whether a row of a record matches the name and the payee.
func (q Query) HasRow(r *Record, row Payment) bool {
	hasName := contains(r.Name, q.Name) || contains(row.Memo, q.Name)
	return hasName && q.HasPayee(Payee{Address: row.To, Name: r.Names[row.To]})
}

// Overlaps reports whether the period has an instant from first to last.
func (q Query) Overlaps(first, last time.Time) bool {
	return !last.Before(q.Since) && (q.Until.IsZero() || first.Before(q.Until))
}

// Spans reports whether all rows of a record lie in the period.
func (q Query) Spans(s *Summary) bool {
	return q.Overlaps(s.since, s.since) && q.Overlaps(s.until, s.until)
}

func contains(text, part string) bool {
	return part == "" || strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

// Found is a record that a query has selected.
type Found struct {
	*Summary
	Successor chain.Hash // the request that has superseded it, or zero
	Unchecked bool       // a loss may have made the record untrue
}

// Describe returns a record as a search would find it.
func (x *Index) Describe(s *Summary) Found {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.describe(s)
}

func (x *Index) describe(s *Summary) Found {
	return Found{Summary: s, Successor: x.successor(s), Unchecked: x.unchecked[s.ID]}
}

// Search returns up to limit matching records, the latest first, after it has skipped some. It reads no file.
func (x *Index) Search(q Query, skip, limit int) (found []Found) {
	payees := map[unique.Handle[Payee]]bool{}
	hasPayee := func(payee unique.Handle[Payee]) bool {
		if _, isKnown := payees[payee]; !isKnown {
			payees[payee] = q.HasPayee(payee.Value())
		}
		return payees[payee]
	}

	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range slices.Backward(x.recorded) {
		if len(found) == limit {
			break
		}
		hasName := contains(s.Name, q.Name) || strings.Contains(s.memos, strings.ToLower(q.Name))
		matches := q.Overlaps(s.since, s.until) && hasName && (q.Payee == "" || slices.ContainsFunc(s.payees, hasPayee))
		switch {
		case matches && skip > 0:
			skip--
		case matches:
			found = append(found, x.describe(s))
		}
	}
	return found
}
