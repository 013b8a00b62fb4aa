package history

import (
	"hash/maphash"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/node/chain"
)

// comparedRows is how many of the latest paid rows the index remembers at least. It forgets older ones when it has half
// as many again, which bounds its memory.
const comparedRows = 1_000_000

// RowKey is the same for rows with one payee, amount and memo. Only this process can compare it.
type RowKey uint64

var rowSeed = maphash.MakeSeed()

// Key returns that of the row. It ignores the capitals and the spaces of the memo.
func (p Payment) Key() RowKey {
	p.From = chain.Address{}
	p.Memo = invoices.PlainMemo(p.Memo)
	return RowKey(maphash.Comparable(rowSeed, p))
}

// payments finds the latest request that has paid a row or a name. Its summaries may have been replaced since.
type payments struct {
	rows        map[RowKey]*Summary
	minRows     int       // comparedRows, except in tests
	forgotUntil time.Time // rows lacks the records up to this time
	names       map[string]paidAddress
	addresses   map[chain.Address]bool
}

type paidAddress struct {
	address chain.Address
	by      *Summary
}

func newPayments() payments {
	return payments{
		rows: map[RowKey]*Summary{}, minRows: comparedRows, names: map[string]paidAddress{}, addresses: map[chain.Address]bool{},
	}
}

func (x *Index) addPayments(r *Record, s *Summary) {
	p := &x.payments
	replaces := func(known *Summary) bool {
		return known == nil || x.byID[known.ID] != known || known.Time.Before(s.Time)
	}

	named := map[chain.Address]bool{} // an address may have many names, and many rows
	for _, deal := range r.Deals {
		if !deal.IsPaid() {
			continue
		}
		for _, row := range deal.Payments {
			p.addresses[row.To] = true
			if key := row.Key(); s.Time.After(p.forgotUntil) && replaces(p.rows[key]) {
				p.rows[key] = s
			}
			if named[row.To] {
				continue
			}
			named[row.To] = true
			for _, name := range addressbook.SplitNames(r.Names[row.To]) {
				if key := addressbook.NameKey(name); replaces(p.names[key].by) {
					p.names[key] = paidAddress{row.To, s}
				}
			}
		}
	}

	if len(p.rows) > p.minRows+p.minRows/2 {
		x.forgetOldRows()
	}
}

func (x *Index) forgetOldRows() {
	p, rows := &x.payments, 0
	for _, s := range slices.Backward(x.recorded) {
		if rows >= p.minRows {
			p.forgotUntil = s.Time
			break
		}
		rows += s.PaidRows
	}
	maps.DeleteFunc(p.rows, func(_ RowKey, s *Summary) bool { return !s.Time.After(p.forgotUntil) })
}
