package txcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
)

const payBills = payTheFile + " --asset EURB.3.0"

// bills writes a file whose rows pay the worker. Each of them continues after the payee.
func (o *office) bills(header string, rows ...string) {
	text := "to;" + header
	for _, row := range rows {
		text += "\n" + o.Worker.Address.String() + ";" + row
	}
	o.write("wages.csv", text)
}

// openBills are rows of amount, memo and status, which get no warning.
func openBills(count int) (rows []string) {
	for i := range count {
		rows = append(rows, fmt.Sprintf("0,01;R-%03d;Open", i+1))
	}
	return rows
}

func TestAWarningStopsTheCommandAndEachWayOnThatItNamesWorks(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, c := range []struct{ header, second, kind, ignore string }{
		{"Status", "2;Paid", "status", "Status"},
		{"Due", "2;2999-01-01", "date", "Due"},
		{"Type", "2;Credit note", "credit", "Type"},
		{"Open balance", "2;1,99", "balance", ""},
		{"Note", "5;", "equal-rows", ""},
	} {
		o.bills("amount;"+c.header, "5;", c.second)
		for _, mode := range []string{"", " --dry-run", " --out @deal", " --out @run --whole", " --control-count 2"} {
			o.tx(1, payBills+mode, c.kind+", in line", "3: correct the file", "--accept-warnings "+c.kind)
		}
		o.tx(1, payBills+" --accept-warnings cell", "--accept-warnings cell,"+c.kind)
		o.tx(0, payBills+" --dry-run --accept-warnings "+c.kind, "warning: ", "0 of 2 rows")

		_, refusal := o.run(payBills)
		if strings.Contains(refusal.Error(), "--ignore-column") != (c.ignore != "") {
			t.Errorf("%s: got %v, want --ignore-column %q", c.kind, refusal, c.ignore)
		}
		if c.ignore != "" {
			o.tx(0, payBills+" --dry-run --ignore-column "+c.ignore, "0 of 2 rows")
		}
	}
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}
}

func TestARunThatHasBegunStopsOnlyForItsUnpaidRows(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	rows := openBills(100)
	o.bills("amount;memo;Status", append(rows, "9;R-101;Open")...)
	o.tx(0, payBills+" --out @first")
	o.tx(0, "approve @first")

	rows[0] = "0,01;R-001;Paid" // as the next export says
	o.bills("amount;memo;Status", append(rows, "9;R-101;Paid")...)
	for _, mode := range []string{"", " --dry-run", " --fail-on-warning"} {
		o.tx(3, payBills+mode, "status, in line 102:", "100 of 101 rows are paid")
	}
	o.bills("amount;memo;Status", append(rows, "9;R-101;Open")...)
	o.tx(0, payBills, "101 of 101 rows")
	o.bills("amount;memo;Status", append(rows, "9;R-101;Paid")...)
	o.tx(0, payBills, "already paid")
	o.hasEuros(o.Worker.Address, "80.00")
}

func TestAWarnedRowOfAPendingDealCannotBeCorrected(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;Status", "5;Open")
	o.crashAt.Store(1)
	o.tx(3, payBills)

	o.bills("amount;Status", "5;on hold")
	o.tx(3, payBills, "line 2: cancel may#1")
}

func TestARunsOwnDealsAreNoEarlierPayments(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo;Status", append(openBills(100), openBills(1)...)...)
	o.crashAt.Store(2)
	o.tx(3, payBills+equalWages, "100 of 101 rows are paid")

	// The pending deal becomes final between the comparison and the search.
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/entries") {
			o.solo.Forge()
		}
		forward.ServeHTTP(w, r)
	})
	o.tx(0, payBills+equalWages, "101 of 101 rows")
}

func TestTheSearchWaitsAtARateLimitAndPaysNothingAfterAFailure(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --memo INV-7 --key-file @bank --wait")
	o.solo.UpgradeToVersion4()
	o.bills("amount;memo", "3;INV-7")

	var failures, status atomic.Int64
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/entries") || failures.Add(-1) < 0 {
			forward.ServeHTTP(w, r)
			return
		}
		if status.Load() == http.StatusBadRequest { // the node's own refusal, which is not retried
			r.URL.RawQuery = "limit=none"
			forward.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(int(status.Load()))
		codes := map[int64]string{429: "rate_limited", 410: "pruned"}
		fmt.Fprintf(w, `{"error":{"code":%q,"message":"no"}}`, codes[status.Load()])
	})
	failWith := func(code, times int64) {
		status.Store(code)
		failures.Store(times)
	}

	failWith(429, 3)
	o.tx(1, payBills, "line 2: the invoice")
	failWith(400, 1000)
	o.tx(1, payBills, "read the payments from before")
	failWith(410, 1000)
	o.tx(1, payBills, "--accept-warnings missing-history")
}
