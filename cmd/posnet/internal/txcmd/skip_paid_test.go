package txcmd_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

const (
	statusColumns = "amount;memo;Status"
	juneBills     = "deal --parts @wages.csv --asset EURB.3.0 --once june --key-file @bank"
	skipInJune    = juneBills + " --skip-paid"
)

var suggested = regexp.MustCompile(`(?m)^  posnet tx (.*)$`)

// paste runs the commands that a message has suggested, of which there must be so many.
func (o *office) paste(message string, count int) {
	o.t.Helper()
	lines := suggested.FindAllStringSubmatch(message, -1)
	if len(lines) != count {
		o.t.Fatalf("got %d commands, want %d:\n%s", len(lines), count, message)
	}
	for _, line := range lines {
		o.tx(0, strings.ReplaceAll(line[1], "'", ""))
	}
}

// countRequests counts those whose path has a text, from now on.
func (o *office) countRequests(path string) *atomic.Int64 {
	var count atomic.Int64
	o.node = proxytest.Start(o.t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.Contains(r.URL.Path, path) {
			count.Add(1)
		}
		forward.ServeHTTP(w, r)
	})
	return &count
}

// beginNameless pays the first 100 of [openBills] as a release up to 0.11.0 does for the run may.
func (o *office) beginNameless() {
	o.t.Helper()
	var parts []chain.Part
	for i := range 100 {
		parts = append(parts, o.Bank.Gives(o.Worker, 1, o.EuroID, fmt.Sprintf("R-%03d", i+1)))
	}
	tx := chain.Tx{From: o.Bank.Address, Nonce: settlement.NameOf(o.solo.GenesisHash(), "may#1").Ticket()}
	payer.SetPayments(&tx, parts)
	o.solo.Commit(o.solo.Approve(tx, httpapitest.Signer{Key: o.Bank.Key}))
}

func TestARowIsSkippedOnlyIfOneNameHasPaidItsInvoicesSum(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills(statusColumns, slices.Concat([]string{"1;split;Open", "2;less;Open", "3;rent;Open"}, openBills(97), []string{"2;split;Open"})...)
	o.tx(0, payBills+" --accept-warnings total")
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --memo rent --again --once second-rent --key-file @bank")
	o.tx(0, "transfer @worker 4 --asset EURB.3.0 --once by-name --key-file @bank")

	for _, row := range []string{"1;split", "3;less", "3;rent", "6;rent", "5;by-name"} {
		o.bills("amount;memo", "0,01;R-001", row)
		o.refusesInvoice(1, skipInJune, "signed: line 3: ", "not left out")
	}

	o.bills(statusColumns, "0,50;split;Paid", "7;new;Open", "2,50;SPLIT;Open", "4;by-name;Open", "3;rent;Open")
	line := skipInJune + " --again @worker,rent --control-total 17 --control-count 5"
	for _, mode := range []string{" --dry-run", " --out @run --whole", "", ""} {
		o.tx(0, line+mode, "skipped lines 2, 4, 5")
	}
	var result payroll.Result
	out := o.tx(0, line+" -o json")
	o.must(json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &result))
	if !slices.Equal(result.Skipped, []int{2, 4, 5}) || result.Rows != 2 || result.PaidRows != 2 || result.Totals[0].Amount != 1000 {
		t.Errorf("got %+v, want two paid rows, and three skipped ones", result)
	}
	o.hasEuros(o.Worker.Address, "95.97")
}

func TestARefusalSuggestsNeitherAFlagTwiceNorOneThatWasGiven(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 5 --asset EURB.3.0 --once INV-7 --key-file @bank")
	o.bills("amount;memo", "1;INV-7", "2;inv-7")

	again := "--again " + o.Worker.Address.String() + ",INV-7"
	for line, skips := range map[string]int{juneBills: 1, skipInJune: 0} {
		_, err := o.run(line)
		if message := fmt.Sprint(err); strings.Count(message, "--again") != 1 || strings.Count(message, "--skip-paid") != skips {
			t.Errorf("%s: want --again once, and --skip-paid %d times:\n%s", line, skips, message)
		}
	}
	o.refusesInvoice(1, skipInJune, again, "delete the row")
	o.tx(0, skipInJune+" "+again, "2 of 2 rows")
}

func TestAFileOfPaidRowsLeavesItsNameUnusedAndTakesFewRequests(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills(statusColumns, openBills(1200)...)
	o.tx(0, payBills)

	asked, puts := o.countRequests("/"), o.puts.Load()
	o.tx(0, skipInJune, "0 of 0 rows", "2 to 1201", "stays unused")
	if asked.Load() > 40 || o.puts.Load() != puts {
		t.Errorf("got %d requests and %d transactions, want few and none", asked.Load(), o.puts.Load()-puts)
	}
	o.bills("amount;memo", "1;new")
	o.tx(0, juneBills, "1 of 1 rows")
}

func TestNeitherAPendingPaymentNorAPrunedOneIsSkipped(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo", "3;INV-7", "1;INV-8")
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --once INV-7 --key-file @bank --wait=false")
	o.tx(0, skipInJune+" --dry-run", "0 of 2 rows")

	o.solo.Forge()
	o.tx(0, skipInJune+" --dry-run", "0 of 1 rows")
	o.solo.Prune(o.solo.Forge())
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --once INV-8 --key-file @bank")
	o.refusesInvoice(1, skipInJune, "skipped line 3", "signed: line 2: ")
}

func TestARepetitionThatSkipsMoreSendsNothing(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills(statusColumns, openBills(102)...)
	o.tx(0, skipInJune+" --out @first")
	o.tx(0, "approve @first")
	o.tx(0, "transfer @worker 0.01 --asset EURB.3.0 --once R-101 --key-file @bank")

	puts := o.puts.Load()
	message := o.tx(1, skipInJune, "Unpaid: line 103.")
	if o.puts.Load() != puts {
		t.Error("a deal was sent")
	}
	o.paste(message, 2)
	o.hasEuros(o.Worker.Address, "71.02")
}

func TestAnInterruptedRunContinuesFromAnyExportByItsMessage(t *testing.T) {
	t.Parallel()
	sorted := openBills(150)
	slices.Reverse(sorted)
	exports := map[string][]string{"sorted": sorted, "open bills": sorted[:50]}
	beginnings := map[string]func(*office){
		"with its name": func(o *office) {
			o.solo.UpgradeToVersion4()
			o.bills(statusColumns, openBills(150)...)
			o.tx(0, payBills+" --out @first")
			o.tx(0, "approve @first")
		},
		"before the switch": func(o *office) { o.beginNameless(); o.solo.UpgradeToVersion4() },
		"nameless":          func(o *office) { o.solo.UpgradeToVersion4(); o.beginNameless() },
	}

	for beginning, begin := range beginnings {
		for name, export := range exports {
			t.Run(beginning+", "+name, func(t *testing.T) {
				t.Parallel()
				o := newOfficeOfVersion3(t)
				begin(o)
				o.bills(statusColumns, export...)
				o.paste(o.tx(1, payBills+" --accept-warnings date,status --fail-on-warning=false", "Unpaid: lines 2 to 51."), 2)
				o.hasEuros(o.Worker.Address, "71.50")
			})
		}
	}
}

func TestTheMessageListsThePaidRowsThatTheChainDoesNotGuard(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	rows := slices.Concat([]string{"1;;Open", "2;rent;Open"}, openBills(99), []string{"3;;Open"})
	o.bills(statusColumns, rows...)
	o.tx(0, payBills+" --allow-no-memo --again @worker,rent --out @first")
	o.tx(0, "approve @first")

	slices.Reverse(rows)
	o.bills(statusColumns, rows...)
	o.tx(1, payBills+" --allow-no-memo", "Remove lines 102, 103,", "Unpaid: lines 2, 3.")
	o.bills(statusColumns, rows[:2]...)
	o.saysNot(o.tx(1, payBills+" --allow-no-memo", "Unpaid: lines 2, 3.", "2 payments of that kind"), "Remove line")
}

func TestANamelessRunWithAPaidInvoiceGoesOnUnderANewName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.beginNameless()
	o.tx(0, "transfer @worker 0.01 --asset EURB.3.0 --memo R-101 --key-file @bank --wait")
	o.bills(statusColumns, openBills(102)...)

	o.tx(3, payBills+" --again @worker,R-001", "Remove line 2,")
	o.paste(o.tx(3, payBills+" --skip-paid", "signed: line 102: "), 2)
	o.hasEuros(o.Worker.Address, "71.02")
}

func TestAnInvoiceThatWasPaidBeforeVersion4StopsARunWhateverItsAmount(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --memo 007 --key-file @bank --wait")
	o.solo.UpgradeToVersion4()

	o.bills("amount;memo", "1;8", "4;7")
	for _, flags := range []string{"", " --skip-paid", " --accept-warnings missing-history"} {
		o.refusesInvoice(1, payBills+flags, "line 3: ", "already paid on", "with 3.00")
	}
	o.tx(1, payBills+" --accept-warnings already-paid", "--skip-paid", "--again")
	o.tx(0, payBills+" --dry-run --again @worker,7")
	o.tx(0, acmesBills+" --dry-run")
	o.tx(0, payTheFile+" --asset POS --dry-run")

	o.bills("amount;memo", "1;8", "3;7")
	o.tx(0, payBills+" --skip-paid", "1 of 1 rows")
}

func TestTheSearchAsksOtherNodesAndStopsAtAGap(t *testing.T) {
	t.Parallel()
	var offices [2]*office // two nodes of one chain
	for i := range offices {
		offices[i] = newOfficeOfVersion3(t)
	}
	o, full := offices[0], offices[1]
	for _, each := range offices {
		deal := httpapitest.Deal(each.Bank.Gives(each.Worker, 300, each.EuroID, "INV-7"))
		each.solo.Commit(each.solo.Approve(deal, httpapitest.Signer{Key: each.Bank.Key}))
		each.solo.UpgradeToVersion4()
		each.solo.Forge()
	}
	o.solo.Prune(o.solo.Tip())
	o.bills("amount;memo;Status", "3;INV-7;Open", "1;INV-8;Paid")

	o.refusesInvoice(1, payBills+" --node "+full.node, "line 2: ")
	o.tx(1, payBills+" --accept-warnings status", "missing-history, in the whole file")
	o.tx(1, payBills+" --accept-warnings missing-history", "status, in line 3")
	o.tx(0, payBills+" --accept-warnings status,missing-history", "2 of 2 rows")
}

func TestANewChainHasNoSwitchAndNoEntryIsReadLongAfterOne(t *testing.T) {
	t.Parallel()
	born := httpapitest.New(t)
	born.UpgradeToVersion4()
	read, err := born.Invoices(t.Context(), []chain.Hash{{}}, chain.Tag{})
	if err != nil || read.Invoices[0].PaidAt != 0 {
		t.Errorf("a new chain has the switch %+v, %v; want none", read, err)
	}

	o := newOffice(t)
	usual := o.solo.Pace
	o.solo.Pace = 101 * 24 * 3600 * 1000
	o.solo.Forge()
	o.solo.Pace = usual
	o.bills("amount;memo", "3;INV-7")
	entries := o.countRequests("/entries")
	o.tx(0, payBills+" --dry-run")
	if entries.Load() > 0 {
		t.Errorf("got %d reads of entries, want none", entries.Load())
	}
}

func TestTheSearchEndsAfterItsPeriodAlsoIfTheSwitchIsPruned(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.solo.UpgradeToVersion4()
	o.bills("amount;memo", "3;INV-7")
	pruneAfter := func(days uint64) {
		usual := o.solo.Pace
		o.solo.Pace = days * 24 * 3600 * 1000
		o.solo.Forge()
		o.solo.Pace = usual
		o.solo.Forge()
		o.solo.Prune(o.solo.Tip())
	}

	pruneAfter(99)
	o.tx(1, payBills+" --dry-run", "--accept-warnings missing-history")
	pruneAfter(2)
	o.tx(0, payBills+" --dry-run")
}

func TestANodeThatFailsIsNoGapThatCouldBeAccepted(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.solo.UpgradeToVersion4()
	o.solo.Forge()
	o.solo.Prune(o.solo.Tip())
	o.bills("amount;memo", "3;INV-7")
	failing := proxytest.Start(t, o.node, func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.WriteHeader(http.StatusBadGateway)
	})

	const accepting = payBills + " --accept-warnings missing-history"
	o.tx(1, accepting+" --node "+failing, "leave it out of --node")
	o.tx(0, accepting, "1 of 1 rows")
}

func TestTheMessageNamesAnOpenPartThatEqualsAPaidOne(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const half = "5;INV-7;Open"
	o.bills(statusColumns, slices.Concat([]string{half}, openBills(99), []string{half})...)
	o.tx(0, payBills+" --accept-warnings equal-rows --out @first")
	o.tx(0, "approve @first")

	o.bills(statusColumns, half)
	if said := o.tx(1, payBills, "in line 2 is a further part", "--again"); strings.Contains(said, "Paid:") {
		t.Errorf("an open row is called paid:\n%s", said)
	}
	o.tx(0, "cancel may --key-file @bank")
	o.tx(0, strings.Replace(payBills, "may", "may-rest", 1)+" --skip-paid --again @worker,INV-7", "1 of 1 rows")
	o.hasEuros(o.Worker.Address, "80.99")
}
