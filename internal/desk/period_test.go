package desk_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/node/statement"
)

// nextBlockAt forges a block shortly before a time, so that a request is still valid then, and the next block has it.
func (o *office) nextBlockAt(at time.Time) {
	if gap := uint64(at.UnixMilli()) - o.solo.View().Time; gap > 1000 {
		o.solo.Pace = gap - 1000
		o.solo.Forge()
	}
	o.solo.Pace = uint64(at.UnixMilli()) - o.solo.View().Time
}

func (o *office) statementPath(period string) string {
	return fmt.Sprintf("/statement.csv?account=%s&asset=%s&%s", o.Acme.Address, httpapitest.Euro, period)
}

// paidIn returns the local time and the name of each of the desk's payments in a download.
func (o *office) paidIn(path, zone string) (paid []string) {
	o.t.Helper()
	for _, line := range o.table(path) {
		if line["result"] == "Paid" || (line["kind"] == "sent" && line["payment"] != "") {
			paid = append(paid, line["time ("+zone+")"]+" "+line["payment"])
		}
	}
	return paid
}

var (
	historyRow   = regexp.MustCompile(`class="place">(.*?)</td>\s*<td class="lead"><a [^>]*><bdi>(.*?)</bdi>`)
	downloadLink = regexp.MustCompile(`href="(history\.csv[^"]*)"`)
)

func TestTheStatementAndTheHistoryListTheSamePaymentsInEveryZone(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	// One payment is made in the last millisecond before each of these midnights, and one in the first after it.
	var times []time.Time
	for _, midnight := range []string{
		"2026-06-30 22:00:00", "2026-07-01 00:00:00", "2026-07-01 07:00:00", // Berlin, UTC and Los Angeles in summer
		"2026-12-31 23:00:00", "2027-01-01 00:00:00", "2027-01-01 08:00:00", // and in winter
	} {
		at, err := time.Parse(time.DateTime, midnight)
		o.must(err)
		times = append(times, at.Add(-time.Millisecond), at)
	}
	for i, at := range times {
		o.nextBlockAt(at)
		o.pay(o.propose(fmt.Sprint("bill-", i)))
	}

	for name, first := range map[string]struct{ july, january int }{
		"Europe/Berlin": {1, 7}, "UTC": {3, 9}, "America/Los_Angeles": {5, 11},
	} {
		zone, err := time.LoadLocation(name)
		o.must(err)
		for days, bills := range map[string]struct{ from, until int }{
			"from=2026-06-01&to=2026-06-30": {0, first.july},
			"from=2026-07-01&to=2026-07-31": {first.july, 6},
			"from=2026-12-31&to=2026-12-31": {6, first.january},
			"from=2026-01-01&to=2026-12-31": {0, first.january},
			"from=2027-01-01&to=2027-12-31": {first.january, 12},
			"from=2026-07-01&to=":           {first.july, 12},
			"from=&to=2026-06-30":           {0, first.july},
		} {
			var wantLines, wantRows []string
			for i := bills.from; i < bills.until; i++ {
				wantLines = append(wantLines, fmt.Sprint(times[i].In(zone).Format(time.DateTime), " bill-", i))
				wantRows = append(wantRows, fmt.Sprint(times[i].In(zone).Format(time.DateOnly), " bill-", i))
			}

			period := days + "&time-zone=" + name
			page := o.page("GET", "/history?"+period)
			var rows []string
			for _, row := range slices.Backward(historyRow.FindAllStringSubmatch(page, -1)) {
				rows = append(rows, row[1]+" "+row[2])
			}
			if !slices.Equal(rows, wantRows) || !strings.Contains(page, "Date ("+name+")") {
				t.Fatalf("the page of %s lists\n%q, want\n%q under the name of the zone", period, rows, wantRows)
			}

			download := "/" + strings.ReplaceAll(downloadLink.FindStringSubmatch(page)[1], "&amp;", "&")
			for _, path := range []string{download, o.statementPath(period)} {
				if got := o.paidIn(path, name); !slices.Equal(got, wantLines) {
					t.Errorf("%s lists\n%q, want\n%q", path, got, wantLines)
				}
			}
		}

		byMonth, byDays := o.statementPath("month=2026-12&time-zone="+name), o.statementPath("from=2026-12-01&to=2026-12-31&time-zone="+name)
		if got, want := o.page("GET", byMonth), o.page("GET", byDays); got != want {
			t.Errorf("%s is\n%s\nwant\n%s", byMonth, got, want)
		}
	}
}

func TestEachYearHasItsOwnRowsOfARunThatIsPaidAroundMidnight(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	newYear := time.Date(2026, time.December, 31, 23, 0, 0, 0, time.UTC) // in Berlin
	o.nextBlockAt(newYear.Add(-time.Millisecond))
	run := o.run("wages", 102)
	o.payFirstDeal(run)
	o.pay(run)

	old, next := "from=2026-01-01&to=2026-12-31&time-zone=Europe/Berlin", "from=2027-01-01&time-zone=Europe/Berlin"
	o.reads("/history?"+old, "2026-12-31 wages", "100 of 102 rows 1.00")
	o.reads("/history?"+next, "2027-01-01 wages", " 2 of 102 rows 0.02")
	o.reads("/history?to=2026-12-31", "2026-12-31 wages", ", 102 rows 1.02")
	for period, rows := range map[string]int{old: 100, next: 2} {
		paid, sent := o.paidIn("/history.csv?"+period, "Europe/Berlin"), o.paidIn(o.statementPath(period), "Europe/Berlin")
		if len(paid) != rows || !slices.Equal(paid, sent) {
			t.Errorf("%s: the history has %d rows and the statement %d, want the same %d", period, len(paid), len(sent), rows)
		}
	}
}

func TestTheDayOnWhichTheClocksGoBackHasBothItsTwoOClocks(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for i, at := range []string{"24T21:59:59", "24T22:00:00", "25T00:30:00", "25T01:30:00", "25T22:59:59", "25T23:00:00"} {
		utc, err := time.Parse(time.RFC3339, "2026-10-"+at+"Z")
		o.must(err)
		o.nextBlockAt(utc)
		o.pay(o.propose(fmt.Sprint("bill-", i)))
	}

	const period = "from=2026-10-25&to=2026-10-25&time-zone=europe/berlin"
	want := []string{"2026-10-25 00:00:00 bill-1", "2026-10-25 02:30:00 bill-2", "2026-10-25 02:30:00 bill-3", "2026-10-25 23:59:59 bill-4"}
	for _, path := range []string{"/history.csv?" + period, o.statementPath(period)} {
		if got := o.paidIn(path, "Europe/Berlin"); !slices.Equal(got, want) {
			t.Errorf("%s lists %q, want %q", path, got, want)
		}
	}
}

func TestRowsThatArePaidAfterARejectionBelongToTheirOwnPeriod(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.nextBlockAt(time.Now().Add(3 * day))
	run := o.run("wages", 102)
	rejected := o.entry(o.Reject(o.ctx, run.ID)).Record.Rejected.Time
	o.payFirstDeal(run)
	o.retireAll()

	o.hasHistory("from="+rejected.UTC().Add(day).Format(time.DateOnly), "wages Paid 100")
}

// answerTo is [office.page] for a request that may be refused.
func (o *office) answerTo(path string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	web.New(o.Desk, slog.New(slog.DiscardHandler)).ServeHTTP(answer, httptest.NewRequestWithContext(o.ctx, "GET", path, nil))
	return answer
}

func TestTheStatementAndTheHistoryRefuseTheSamePeriods(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for period, words := range map[string]string{
		"from=2026-02-30":               "is not a date",
		"to=31.12.2026":                 "is not a date",
		"from=2026-02-01&to=2026-01-31": "exchange the two dates",
		"time-zone=Berlin":              "is not a time zone",
	} {
		for _, path := range []string{"/history?" + period, "/history.csv?" + period, o.statementPath(period)} {
			if a := o.answerTo(path); a.Code != http.StatusUnprocessableEntity || !strings.Contains(a.Body.String(), words) {
				t.Errorf("%s: got %d, want 422 with %q:\n%s", path, a.Code, words, a.Body)
			}
		}
	}
}

func TestTheFileOfAStatementIsNamedAfterItsPeriod(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for period, name := range map[string]string{
		"month=2026-01": "2026-01",
		"from=2026-01-01&to=2026-01-31&time-zone=Europe/Berlin":       "2026-01",
		"from=2026-01-01&to=2026-12-31&time-zone=America/Los_Angeles": "2026-01-01-to-2026-12-31",
		"from=&to=": "start-to-now",
	} {
		got := o.answerTo(o.statementPath(period)).Header().Get("Content-Disposition")
		if want := `filename="` + name + "-" + httpapitest.Euro; !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %s…", period, got, want)
		}
	}
}

func TestADeskWhoseNodeIsLateGivesNoStatementOfAPeriodThatHasEnded(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.solo.CutOff = true
	reached := time.UnixMilli(int64(o.solo.View().Time)).UTC().Format("2006-01-02T15:04:05")

	for _, format := range []string{".csv", ".xlsx"} {
		got := o.answerTo(strings.Replace(o.statementPath("month=2026-01"), ".csv", format, 1))
		if got.Code != http.StatusServiceUnavailable || !strings.Contains(got.Body.String(), reached) {
			t.Errorf("%s: status %d, want 503 and the time %s:\n%s", format, got.Code, reached, got.Body)
		}
	}
}

func TestAStatementThatRunsOutOfTimeDoesNotBlameTheNodes(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	ctx, cancel := context.WithTimeout(o.ctx, 0)
	defer cancel()

	_, err := o.Statement(ctx, o.Acme.Address, httpapitest.Euro, statement.Period{})
	o.refused(err, desk.CodeInvalid, "takes too long", "choose a shorter one")
}
