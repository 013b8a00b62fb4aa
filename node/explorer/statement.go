package explorer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

const (
	// latestEntries is how many entries the first page of an account reads. It is read again with every block.
	latestEntries = 50
	// maxEntries is how many entries any other request reads. Each may cost a block's reading, and 0.5 kB of memory.
	maxEntries = 50_000
	// sparePages is how many more pages a request reads than its entries need, because others are of other assets.
	sparePages = 4
	// pageRows is how many rows of a statement a page has.
	pageRows = 200

	// csvPath follows the path of an account.
	csvPath = "/statement.csv"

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

// IsPartial reports whether the page begins or ends in the middle of a month.
func (s *shownStatement) IsPartial() bool {
	return s.OpeningRow().Time.IsZero() || s.ClosingRow().Time.IsZero()
}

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

// readPage returns as much of a statement as the page of a filter needs.
func (e *Explorer) readPage(ctx context.Context, f *filter, limit int) (*statement.Statement, error) {
	if f.isLatest() {
		return e.readStatement(ctx, f, limit, 0)
	}

	upToRow := *f
	if end, known := e.endOfRow(ctx, f.from); known && !f.period.EndsBy(end) && end.After(f.period.Since) {
		upToRow.period.Until = end
	}
	return e.readStatement(ctx, &upToRow, limit, pageRows)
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

// readStatement reads at most limit entries, and stops after so many rows unless that is 0.
func (e *Explorer) readStatement(ctx context.Context, f *filter, limit, rows int) (*statement.Statement, error) {
	genesis, err := e.genesis()
	if err != nil {
		return nil, err
	}

	reader := statement.Reader{
		Node: e.backend.Chain(), Genesis: genesis, BlockTime: e.blockTime,
		MaxEntries: limit, MaxRows: rows, MaxPages: limit/statement.PageSize + sparePages, OmitOtherAssets: true,
	}
	s, err := reader.Read(ctx, f.account, f.Asset, f.period)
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

// statementPage returns the page of a statement that the filter asks for.
func statementPage(s *statement.Statement, f *filter, genesis chain.Hash) (*shownStatement, error) {
	end := len(s.Rows)
	if f.from != "" {
		end = 1 + slices.IndexFunc(s.Rows, func(r statement.Row) bool { return r.ID == f.from })
		if end == 0 {
			return nil, httpapi.Fail(api.CodeBadParameter, "this statement has no such row: open the account again")
		}
	}
	begin := max(0, end-pageRows)

	shown := &shownStatement{Statement: s, Parts: partsOf(s, begin, end)}
	if f.from != "" { // the statement may end with the row's block, but the month does not
		shown.Parts[0].Closing = balanceRow{Label: carriedForward, Balance: shown.Parts[0].Closing.Balance}
	}
	switch {
	case begin > 0:
		next := &s.Rows[begin-1]
		shown.Older = f.link("", map[string]string{"month": string(f.monthOf(next.Time.Time)), "from": next.ID})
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

// statementCSV answers with a whole statement, and never with the part that fits into the limit.
func (e *Explorer) statementCSV(c echo.Context) error {
	f, err := filterOf(c, c.QueryParam("asset"))
	if err != nil {
		return err
	}
	release, err := e.beginLongRead(c)
	if err != nil {
		return err
	}
	defer release()

	s, err := e.readStatement(c.Request().Context(), f, e.maxEntries, 0)
	_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
	switch {
	case unknownPeriod:
		return httpapi.Fail(api.CodePruned, err.Error())
	case errors.Is(err, statement.ErrTooLong):
		return tooLongForCSV(f)
	case err != nil:
		return err
	case s.Shortened:
		return tooLongForCSV(f)
	}

	header := c.Response().Header()
	header.Set(echo.HeaderContentType, statement.CSVType)
	header.Set(echo.HeaderContentDisposition, fmt.Sprintf("attachment; filename=%q", csvName(s, f)))
	header.Set(echo.HeaderCacheControl, "no-cache")
	c.Response().WriteHeader(http.StatusOK)
	return s.WriteCSV(c.Response())
}

func tooLongForCSV(f *filter) error {
	return httpapi.Fail(api.CodeBadParameter,
		"the account has too many entries for the explorer: choose a month with fewer, or run "+f.Command()+" -o csv")
}

// csvName is the name of the file. It says so if the node lacks the beginning of the period.
func csvName(s *statement.Statement, f *filter) string {
	name := s.Account.String() + "-" + s.Asset
	if f.Month != "" {
		name += "-" + string(f.Month)
	}
	if s.TimeZone != "" {
		name += "-" + strings.ReplaceAll(s.TimeZone, "/", "-")
	}
	if s.Gap != nil {
		name += fmt.Sprintf("-from-block-%d", s.Gap.Height)
	}
	return name + ".csv"
}
