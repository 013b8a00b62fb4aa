package history

import (
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/posnet/posnet/node/chain"
)

// Query selects records. An empty field selects all.
type Query struct {
	Name string // a part of the request's name or of a row's memo, with any capitals
	// Payee is a part of the name that a payee had. A payee also matches if it has the Address.
	Payee   string
	Address chain.Address
	// Since and Until are the first instant of the period, and the first one after it.
	Since, Until time.Time
}

// HasPayee reports whether a payee matches.
func (q Query) HasPayee(payee Payee) bool {
	return contains(payee.Name, q.Payee) || !q.Address.IsZero() && payee.Address == q.Address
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
