package txcmd_test

import (
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
)

// overtake lets another clerk pay some rows just before the node gets the office's deal with a number, from 1. The office's
// command has then checked that deal's invoices, so only the chain can refuse it.
func (o *office) overtake(number int, rows []string) {
	o.t.Helper()
	o.bills(statusColumns, rows...)
	o.must(os.Rename(filepath.Join(o.dir, "wages.csv"), filepath.Join(o.dir, "other.csv")))
	other := &office{t: o.t, dir: o.dir, node: o.node}

	var mu sync.Mutex
	submitted := map[string]bool{}
	o.node = proxytest.Start(o.t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		mu.Lock()
		if r.Method == http.MethodPut && !submitted[r.URL.Path] {
			submitted[r.URL.Path] = true
			if len(submitted) == number {
				if out, err := other.run("deal --parts @other.csv --asset EURB.3.0 --once other --key-file @bank"); err != nil {
					o.t.Errorf("the other clerk fails:\n%s", out)
				}
			}
		}
		mu.Unlock()
		forward.ServeHTTP(w, r)
	})
}

func TestAClerkWhoIsOvertakenBeforeTheFirstDealGoesOnUnderTheSameName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	bills := openBills(6)
	o.overtake(1, bills[2:])
	o.bills(statusColumns, bills[:4]...)

	o.tx(1, payBills, "line 4: ", "--skip-paid")
	o.hasEuros(o.Worker.Address, "70.04")
	o.tx(0, payBills+" --skip-paid", "skipped lines 4, 5", "2 of 2 rows")
	o.hasEuros(o.Worker.Address, "70.06")
}

func TestAClerkWhoIsOvertakenHalfwayGoesOnByTheCommandsOfTheMessage(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	bills := openBills(160)
	o.overtake(2, bills[140:])
	o.bills(statusColumns, bills[:150]...)

	message := o.tx(3, payBills, "line 142: ", "100 of 150 rows are paid")
	o.hasEuros(o.Worker.Address, "71.20")
	o.paste(message, 2)
	o.hasEuros(o.Worker.Address, "71.60")
}

func TestALineThatWasSkippedIsNotSimplyCalledUnpaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 0.01 --asset EURB.3.0 --once R-001 --key-file @bank")
	o.bills(statusColumns, openBills(2)...)
	o.tx(0, skipInJune)

	o.paste(o.tx(1, juneBills, "Unpaid: line 2.", "another name may have paid"), 1)
	o.hasEuros(o.Worker.Address, "70.02")
}
