package explorer_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi"
)

func TestAStatementOfAnyPeriodReachesFromItsFirstDayToItsLast(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	h := w.Serve(t, httpapi.Options{}).Handler()
	path := accountPath(w.Faucet.Public()) + "?from=2026-01-10&to=2026-02-15&time-zone=europe/berlin"

	wantRows(t, allEntriesFrom(t, h, path),
		"2026-02-15 23:59|Closing balance||876.549",
		"2026-01-21 01:00|Fee|−0.001|876.549",
		"2026-01-21 01:00|To Shop Order 4711|−123.45|876.55",
		"2026-01-10 00:00|Opening balance||1,000")
	shows(t, h, path, http.StatusOK, `value="Europe/Berlin" list="zones"`, `<option value="Asia/Tokyo">`)

	file := view(h, linkTo(t, path, view(h, path).Body.String(), "Workbook"))
	if name := file.Header().Get("Content-Disposition"); !strings.HasSuffix(name, `-2026-01-10-to-2026-02-15-Europe-Berlin.xlsx"`) {
		t.Errorf("the file is offered as %q", name)
	}
	book, err := excelize.OpenReader(file.Body)
	require.NoError(t, err)
	defer book.Close()
	if rows, err := book.GetRows("Sheet1"); err != nil || len(rows) != 5 || rows[2][6] != "Order 4711" {
		t.Errorf("the workbook has %q: %v", rows, err)
	}
}

func TestAMistakeInThePeriodKeepsTheForm(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	h := w.Serve(t, httpapi.Options{}).Handler()
	for query, says := range map[string][]string{
		"from=2026-01-10&time-zone=berlin&memo=4711": {"is not a time zone", `value="berlin"`, `value="2026-01-10"`, `value="4711"`},
		"from=2026-02-01&to=2026-01-31":              {"exchange the two dates", `value="2026-02-01"`, `value="2026-01-31"`},
		"since=2026-02-01":                           {"with from and to"},
	} {
		path := accountPath(w.Spare) + "?" + query
		shows(t, h, path, http.StatusBadRequest, says...)
		wantRows(t, entriesOn(view(h, path).Body.String()))
	}
}
