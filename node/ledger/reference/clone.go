package reference

import (
	"maps"
	"slices"
)

// Clone is an independent copy, on which a block can be tried.
func (b *Ledger) Clone() *Ledger {
	c := *b
	c.Accounts = cloneRecords(b.Accounts)
	c.Validators = cloneRecords(b.Validators)
	c.Bonds = cloneRecords(b.Bonds)
	c.Members = maps.Clone(b.Members)
	c.recovered = maps.Clone(b.recovered)
	c.Votes = maps.Clone(b.Votes)
	c.Sets = slices.Clone(b.Sets)
	c.Queue = slices.Clone(b.Queue)
	c.Keys = maps.Clone(b.Keys)
	c.Tickets = maps.Clone(b.Tickets)
	c.Assets = maps.Clone(b.Assets)
	c.Holdings = maps.Clone(b.Holdings)
	c.Invoices = maps.Clone(b.Invoices)
	return &c
}

// cloneRecords copies a map and its records. An [Int] never changes.
func cloneRecords[K comparable, V any](records map[K]*V) map[K]*V {
	clone := make(map[K]*V, len(records))
	for key, record := range records {
		clone[key] = new(*record)
	}
	return clone
}
