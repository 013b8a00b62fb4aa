package statement_test

import (
	"bytes"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

func workbookOf(t *testing.T, write func(*bytes.Buffer) error) *excelize.File {
	t.Helper()
	var file bytes.Buffer
	require.NoError(t, write(&file))
	book, err := excelize.OpenReader(&file)
	require.NoError(t, err)
	t.Cleanup(func() { book.Close() })
	return book
}

func TestAWorkbookKeepsEveryMemoAsText(t *testing.T) {
	t.Parallel()
	memos := slices.Concat(hostileMemos, []string{"0004711", "210000000003139471430009017", "12E3", "+49 30 1234", "1/2", "_x0041_", "<&>"})
	legitimate := []string{
		"می\u200cخواهم", "👩\u200d🔧", "क्\u200dष", "חשבונית\u200f 12", "\u2068Acme\u2069",
		"Rechnungs\u00adnummer", "ใบ\u200bแจ้ง",
		"🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f", "\uf8ff", "\ufffd", "\u200c=1+1", "\ufeff=1+1",
	}
	memos = slices.Concat(memos, legitimate, []string{"invoice \u202e21", "a\uffff", "\x1b[2J"})
	n := newNode()
	for _, memo := range memos {
		sent := entry(api.EntrySent, -1_500)
		sent.Memo = memo
		n.forge(time.Hour, sent)
	}
	s := mustRead(t, n, statement.Period{})
	book := workbookOf(t, func(file *bytes.Buffer) error { return s.Write(file, statement.Workbook, nil) })

	rows, err := book.GetRows("Sheet1")
	require.NoError(t, err)
	if len(rows) != len(memos)+3 || rows[0][6] != "memo" || rows[2][2] != "-0.0015" {
		t.Fatalf("the workbook has %d rows, and begins with %q", len(rows), rows[:3])
	}
	for i, memo := range memos {
		name, _ := excelize.CoordinatesToCellName(7, i+3)
		kind, _ := book.GetCellType("Sheet1", name)
		want := terminal.Line(memo)
		if slices.Contains(legitimate, memo) {
			want = memo
		}
		if got := rows[i+2][6]; got != want || kind != excelize.CellTypeInlineString {
			t.Errorf("the memo %q has become %q, of type %d", memo, got, kind)
		}
	}
}

func TestAWorkbookHasNumbersAndTimesButRoundsNothing(t *testing.T) {
	t.Parallel()
	const long = "9007199254.740993"
	row := []string{"2026-10-25 02:30:00", "-70.50", "12", long, ""}
	sheet := statement.Sheet{Rows: slices.Values([][]string{row}), Columns: []statement.Column{
		{Type: statement.Time}, {Type: statement.Number}, {Type: statement.Number}, {Type: statement.Number}, {Type: statement.Number},
	}}
	book := workbookOf(t, func(file *bytes.Buffer) error { return sheet.Write(file, statement.Workbook) })

	for i, want := range row {
		name, _ := excelize.CoordinatesToCellName(i+1, 2)
		got, _ := book.GetCellValue("Sheet1", name)
		kind, _ := book.GetCellType("Sheet1", name)
		if isText := kind == excelize.CellTypeInlineString; got != want || isText != (want == long) {
			t.Errorf("%q is shown as %q, of type %d", want, got, kind)
		}
	}
}

func TestEveryZoneIsFoundInAnyCase(t *testing.T) {
	t.Parallel()
	zones := statement.Zones()
	if !slices.Contains(zones, "UTC") || !slices.Contains(zones, "America/Port-au-Prince") || slices.Contains(zones, "Etc/GMT+1") {
		t.Errorf("a form offers %q", zones)
	}
	for _, name := range append(slices.Clone(zones), "Etc/GMT+1", "CET") {
		for _, written := range []string{name, strings.ToLower(name), strings.ToUpper(name)} {
			if got := mustZone(t, written).String(); got != name {
				t.Errorf("%s is read as %s", written, got)
			}
		}
	}
}

func TestAFormsPeriodHasBothItsDaysWhenTheClocksChange(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]struct {
		name   string
		length time.Duration
	}{
		"from=2026-03-29&to=2026-03-29&time-zone=europe/berlin": {"2026-03-29-to-2026-03-29", 23 * time.Hour},
		"from=2026-10-25&to=2026-10-25&time-zone=Europe/Berlin": {"2026-10-25-to-2026-10-25", 25 * time.Hour},
		"from=2026-10-01&to=2026-10-31&time-zone=Europe/Berlin": {"2026-10", 31*day + time.Hour},
		"month=2026-02&from=2020-01-01":                         {"2026-02", 28 * day},
		"from=&to=":                                             {"start-to-now", 0},
	} {
		form, _ := url.ParseQuery(query)
		p, err := statement.PeriodOf(form)
		if err != nil || p.Name() != want.name || p.Until.Sub(p.Since) != want.length {
			t.Errorf("%s is %s, of %s: %v", query, p.Name(), p.Until.Sub(p.Since), err)
		}
	}
}
