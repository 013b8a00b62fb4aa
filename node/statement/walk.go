package statement

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// walk is a statement that is being read, from the newest entry to the oldest.
type walk struct {
	account chain.Address
	asset   string
	period  Period
	height  uint64 // of the balance with which the walk began

	balance api.SignedUnits // before the oldest entry
	oldest  api.Entry       // the entry that was subtracted last
	count   int             // of the entries that were subtracted
	rows    []Row           // those of the period, newest first

	olderRows int  // how many of the rows are of an earlier block than the newest
	hasPage   bool // they are more than [Reader.MaxRows]

	firstHeight uint64 // the node's first block with entries
	lowest      uint64 // the oldest block to read, once a limit of the reader is reached; 0 before that
	shortened   bool   // older entries of the period were not read
}

// subtract moves the walk to before an entry.
func (w *walk) subtract(entry *api.Entry) {
	if !w.period.EndsBy(entry.Time.Time) {
		w.addRow(entry)
	}

	w.balance -= entry.Amount
	w.oldest = *entry
	w.count++
}

func (w *walk) addRow(entry *api.Entry) {
	if entry.Kind != api.EntryForged {
		w.append(Row{Entry: *entry, Balance: w.balance})
		return
	}

	if len(w.rows) > 0 {
		later := &w.rows[len(w.rows)-1]
		if later.Kind == api.EntryForged && w.period.SameDay(later.Time.Time, entry.Time.Time) {
			later.Amount += entry.Amount
			later.Blocks++
			return
		}
	}
	w.append(Row{Entry: *entry, Balance: w.balance, Blocks: 1})
}

func (w *walk) append(row Row) {
	w.rows = append(w.rows, row)
	if row.Height < w.rows[0].Height {
		w.olderRows++
	}
}

// statement returns the balances and rows of a walk that has ended.
func (w *walk) statement() *Statement {
	s := &Statement{
		Account:   w.account,
		Asset:     w.asset,
		Period:    w.period,
		TimeZone:  w.period.ZoneName(),
		Opening:   w.balance,
		Closing:   w.balance,
		Rows:      w.rows,
		Shortened: w.shortened,
	}
	if len(s.Rows) > 0 {
		s.Closing = s.Rows[0].Balance
	}

	if s.TimeZone != "" {
		for i := range s.Rows {
			s.Rows[i].LocalTime = w.period.Local(s.Rows[i].Time.Time).Format(OffsetLayout)
		}
	}

	slices.Reverse(s.Rows)
	s.Months = byMonth(s.Rows, w.period)
	return s
}
