package statement

import (
	"fmt"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// Statement is what happened to one balance in a period. Opening and the amounts of all rows add up to Closing.
type Statement struct {
	Account  chain.Address `json:"account"`
	Asset    string        `json:"asset"`
	Decimals int           `json:"decimals"` // of the asset; all amounts are in base units

	// Period is what was asked for.
	Period Period `json:"-"`
	// TimeZone is the name of the zone of the days and months; "" is UTC. Timestamps are always in UTC.
	TimeZone string `json:"timeZone,omitempty"`

	// Start is the first millisecond that the statement covers. It is later than the start of the period if that is
	// before the genesis, if there is a Gap, or if the statement is Shortened.
	Start api.Timestamp `json:"start"`
	// End is the last millisecond that the statement covers. If it is Provisional, that is the time of the block at
	// Height, or Start if that is later.
	End api.Timestamp `json:"end"`
	// Height is the last final block when the statement was made.
	Height uint64 `json:"height"`
	// Provisional means that later blocks can still fall into the period.
	Provisional bool `json:"provisional"`

	Opening api.SignedUnits `json:"opening"` // the balance before the first row
	Closing api.SignedUnits `json:"closing"` // the balance after the last row
	Rows    []Row           `json:"-"`       // oldest first
	Months  []Month         `json:"months"`  // the same rows; a month without rows is omitted

	// OtherAssets are those of which the account has a balance at Height.
	OtherAssets []string `json:"otherAssets"`
	// Gap is the beginning of the chain that the node lacks, or nil. Only a statement without a period has one.
	Gap *Gap `json:"gap,omitempty"`
	// Shortened means that a limit of the [Reader] was reached, and the entries before Start were not read.
	Shortened bool `json:"shortened,omitempty"`
	// StartHeight is the first block of a Shortened statement.
	StartHeight uint64 `json:"-"`
}

// Row is an entry with the balance after it. The balance is exact in the last row of each block.
//
// A day's consecutive forged entries are one row: the last of them, with the amount of all.
type Row struct {
	api.Entry
	Balance api.SignedUnits `json:"balance"`
	Blocks  int             `json:"blocks,omitempty"` // how many forged entries the row stands for; 0 for other kinds

	// LocalTime is the entry's time in [OffsetLayout], if the statement has a TimeZone.
	LocalTime string `json:"localTime,omitempty"`
}

// Text returns the memo as one line of visible characters, or the number of blocks of a forged row.
func (r *Row) Text() string {
	switch r.Blocks {
	case 0:
		return terminal.Line(string(r.MemoBytes()))
	case 1:
		return "1 block"
	}
	return fmt.Sprintf("%d blocks", r.Blocks)
}

// Month is the part of a statement that lies in one month.
type Month struct {
	Name    string          `json:"month"` // in [MonthLayout]
	Opening api.SignedUnits `json:"opening"`
	Closing api.SignedUnits `json:"closing"`
	Rows    []Row           `json:"entries"`
}

// byMonth divides rows, oldest first, into the months of a period's zone.
func byMonth(rows []Row, p Period) []Month {
	months := []Month{}
	for len(rows) > 0 {
		period := MonthOf(p.Local(rows[0].Time.Time))
		n := 1
		for n < len(rows) && rows[n].Time.Before(period.Until) {
			n++
		}

		months = append(months, Month{
			Name:    period.Since.Format(MonthLayout),
			Opening: rows[0].Balance - rows[0].Amount,
			Closing: rows[n-1].Balance,
			Rows:    rows[:n:n],
		})
		rows = rows[n:]
	}
	return months
}

// Unit returns the statement's asset with its decimals.
func (s *Statement) Unit() assets.Unit { return assets.Unit{Asset: s.Asset, Decimals: s.Decimals} }

// Format writes an amount of the statement's asset as a decimal number, such as -1.5.
func (s *Statement) Format(units api.SignedUnits) string { return s.Unit().Number(units) }
