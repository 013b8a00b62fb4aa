package explorer

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

const (
	// latestEntries is how many entries the first page of an account reads. It is read again with every block.
	latestEntries = 50
	// maxEntries is how many entries any other request reads. Each may cost a block's reading, and 0.5 kB of memory.
	maxEntries = 50_000
	// sparePages is how many more pages a request reads than its entries need, because others are of other assets.
	sparePages = 4
	// latestRows is how many rows the first page of an account has at most.
	latestRows = 200
	// periodRows is that limit for the page of a period, so that one print job has it all. A row takes about 1 kB.
	periodRows = 10_000

	// carriedForward labels the balance at which a later page of the month continues.
	carriedForward = "Carried forward"
)

// shownStatement is a page of a statement.
type shownStatement struct {
	*statement.Statement
	Parts []shownMonth // newest first

	// Links to what follows the page. At most one is set.
	Older       string // the next page
	OlderMonth  month  // the month in which the latest entries begin
	OlderListed string // the entries that the statement did not reach
}

// OpeningRow returns the balance before the oldest row of the page.
func (s *shownStatement) OpeningRow() balanceRow { return s.Parts[len(s.Parts)-1].Opening }

// ClosingRow returns the balance after the newest row of the page.
func (s *shownStatement) ClosingRow() balanceRow { return s.Parts[0].Closing }

// IsPartial reports whether other pages have entries of the period.
func (s *shownStatement) IsPartial() bool {
	return s.Shortened || s.Older != "" || s.OlderMonth != "" || s.ClosingRow().Time.IsZero()
}

// PrecedesChain reports whether the period ends before the genesis.
func (s *shownStatement) PrecedesChain() bool { return s.Period.EndsBy(s.Start.Time) }

// shownMonth is the part of a month that is on a page. Its opening balance and rows add up to its closing balance.
type shownMonth struct {
	Month            month
	Opening, Closing balanceRow
	Rows             []shownEntry // newest first
}

// balanceRow is the row above or below the entries of a month.
type balanceRow struct {
	Label   string
	Time    time.Time // in the statement's zone; zero in the middle of a month
	Balance api.SignedUnits
}

// readPage returns the page of a statement that a filter asks for. It reads no more than that needs.
func (e *Explorer) readPage(ctx context.Context, reader statement.Reader, f *filter) (*shownStatement, error) {
	rows := latestRows // its limit of entries is lower
	if !f.isLatest() {
		rows, reader.MaxRows = e.periodRows, e.periodRows
	}
	if end, known := e.endOfRow(ctx, f.row); known && !f.Period.EndsBy(end) && end.After(f.Period.Since) {
		reader.PageEnd = end
	}

	s, err := e.readStatement(ctx, reader, f)
	if err != nil {
		return nil, err
	}
	return statementPage(s, f, rows, e.backend.Chain().Status().GenesisHash)
}

// endOfRow returns the first time after the block of a row, if the node has that. A row's id begins with the height.
func (e *Explorer) endOfRow(ctx context.Context, id string) (end time.Time, known bool) {
	digits, _, _ := strings.Cut(id, "-")
	height, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		return end, false
	}
	at, err := e.blockTime(ctx, height)
	return at.Add(time.Millisecond), err == nil
}

// moment returns the state of this node. Take it before the balances of a statement are read.
func (e *Explorer) moment() *client.Moment {
	now, ch := e.now(), e.backend.Chain()
	return &client.Moment{Time: now, Synced: ch.Freshness().Synced, Status: ch.Status()}
}

// reader returns one that reads at most limit entries.
func (e *Explorer) reader(node statement.Node, moment *client.Moment, limit int) statement.Reader {
	return statement.Reader{
		Node: node, BlockTime: e.blockTime, Moment: func(context.Context) (*client.Moment, error) { return moment, nil },
		MaxEntries: limit, MaxPages: limit/statement.PageSize + sparePages, OmitOtherAssets: true, Now: e.now,
	}
}

func (e *Explorer) readStatement(ctx context.Context, reader statement.Reader, f *filter) (_ *statement.Statement, err error) {
	reader.Genesis, err = e.genesis()
	if err != nil {
		return nil, err
	}

	s, err := reader.Read(ctx, f.account, f.Asset, f.Period)
	if errors.Is(err, statement.ErrPrunedMeanwhile) {
		return nil, httpapi.Fail(api.CodeUnavailable, err.Error())
	}
	return s, explainNoAsset(err, f.Asset)
}

func (e *Explorer) blockTime(ctx context.Context, height uint64) (time.Time, error) {
	head, err := e.backend.Chain().HeadAt(ctx, height)
	if err != nil {
		return time.Time{}, err
	}
	return time.UnixMilli(int64(head.Header.Time)), nil
}

// statementPage returns so many rows of a statement, from that which the filter asks for.
func statementPage(s *statement.Statement, f *filter, rows int, genesis chain.Hash) (*shownStatement, error) {
	end := len(s.Rows)
	if f.row != "" {
		end = 1 + slices.IndexFunc(s.Rows, func(r statement.Row) bool { return r.ID == f.row })
		if end == 0 {
			return nil, httpapi.Fail(api.CodeBadParameter, "this statement has no such row: open the account again")
		}
	}
	begin := max(0, end-rows)

	shown := &shownStatement{Statement: s, Parts: partsOf(s, begin, end)}
	if f.row != "" { // the statement may end with the row's block, but the month does not
		shown.Parts[0].Closing = balanceRow{Label: carriedForward, Balance: shown.Parts[0].Closing.Balance}
	}
	switch {
	case begin > 0 && f.isLatest():
		shown.OlderMonth = f.monthOf(s.Rows[begin-1].Time.Time)
	case begin > 0:
		shown.Older = f.link("", map[string]string{"row": s.Rows[begin-1].ID})
	case s.Shortened && f.isLatest():
		shown.OlderMonth = f.monthOf(s.Start.Time)
	case s.Shortened:
		shown.OlderListed = f.listLink(api.CursorAt(genesis, s.StartHeight), "")
	}
	return shown, nil
}

// partsOf divides the rows of a statement from begin to before end into months, newest first.
func partsOf(s *statement.Statement, begin, end int) []shownMonth {
	if len(s.Rows) == 0 {
		return []shownMonth{{
			Opening: balanceRow{"Opening balance", s.Period.Local(s.Start.Time), s.Opening},
			Closing: balanceRow{"Closing balance", s.Period.Local(s.End.Time), s.Closing},
		}}
	}

	var parts []shownMonth
	offset := 0 // of the month's first row in s.Rows
	for i := range s.Months {
		m := &s.Months[i]
		from, to := max(begin-offset, 0), min(end-offset, len(m.Rows))
		offset += len(m.Rows)
		if from < to {
			parts = append(parts, partOf(s, m, from, to))
		}
	}

	// A month without entries has no part, so the first and the last part reach to the ends of the statement.
	if oldest := &parts[0].Opening; begin == 0 && !s.Shortened && s.Period.IsLimited() {
		oldest.Time = s.Period.Local(s.Start.Time)
	}
	if end == len(s.Rows) {
		parts[len(parts)-1].Closing.Time = s.Period.Local(s.End.Time)
	}
	slices.Reverse(parts)
	return parts
}

// partOf returns the rows of a month from begin to before end.
func partOf(s *statement.Statement, m *statement.Month, begin, end int) shownMonth {
	rows := m.Rows[begin:end]
	part := shownMonth{
		Month:   month(m.Name),
		Opening: balanceRow{Label: "Brought forward", Balance: rows[0].Balance - rows[0].Amount},
		Closing: balanceRow{Label: carriedForward, Balance: rows[len(rows)-1].Balance},
	}

	period := statement.MonthOf(s.Period.Local(rows[0].Time.Time))
	start, last := s.Period.Local(s.Start.Time), s.Period.Local(s.End.Time)
	hasUnreadEntries := s.Shortened && s.Start.After(period.Since)
	if begin == 0 && !hasUnreadEntries {
		part.Opening.Label = "Opening balance"
		part.Opening.Time = slices.MaxFunc([]time.Time{period.Since, start}, time.Time.Compare)
	}
	if end == len(m.Rows) {
		part.Closing.Label = "Closing balance"
		part.Closing.Time = slices.MinFunc([]time.Time{period.Until.Add(-time.Millisecond), last}, time.Time.Compare)
	}

	for i := range slices.Backward(rows) {
		followsItsPayment := i > 0 && rows[i].Kind == api.EntryFee && rows[i-1].Position == rows[i].Position
		repeatsMemo := followsItsPayment && bytes.Equal(rows[i-1].MemoBytes(), rows[i].MemoBytes())
		part.Rows = append(part.Rows, shownEntry{
			Row: &rows[i], At: s.Period.Local(rows[i].Time.Time), Unit: s.Unit(), HidesMemo: repeatsMemo,
		})
	}
	return part
}
