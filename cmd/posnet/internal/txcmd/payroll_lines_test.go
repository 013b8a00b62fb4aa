package txcmd_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/settlement"
)

const billsHeader = "amount;memo;Status"

func isBatch(r *http.Request) bool {
	return r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/transactions")
}

// holdBackAfterFirstDeal pays the first deal of 350 bills. The outbox has the others as sent, but the node has not got them.
func (o *office) holdBackAfterFirstDeal() {
	o.t.Helper()
	direct := o.node
	o.node = proxytest.Start(o.t, direct, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if isBatch(r) {
			(*o.interrupt.Load())()
			panic(http.ErrAbortHandler)
		}
		forward.ServeHTTP(w, r)
	})
	o.bills(billsHeader, openBills(350)...)
	o.tx(3, payBills+" --outbox @box", "100 of 350 rows are paid")
	o.node = direct
}

// hasLines checks the lines of a dry run: the paid, the pending and the unpaid ones.
func (o *office) hasLines(code int, flags string, want ...review.RowRanges) {
	o.t.Helper()
	out := o.tx(code, payBills+" --dry-run -o json "+flags, `"paidRows": `)
	var s payroll.Standing
	o.must(json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&s))
	got := []review.RowRanges{review.RangesOf(s.Paid), review.RangesOf(s.Pending), review.RangesOf(s.Unpaid)}
	if !slices.Equal(got, want) {
		o.t.Errorf("the paid, pending and unpaid lines are %q, want %q", got, want)
	}
}

func TestOnlyFinalDealsCountAsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.holdBackAfterFirstDeal()
	o.hasLines(0, "--outbox @box", "2 to 101", "102 to 351", "")
	o.hasLines(0, "--outbox @fresh", "2 to 101", "", "102 to 351")
	o.tx(0, payBills+" --dry-run --outbox @fresh", "unpaid lines", "102 to 351")

	o.bills(billsHeader, slices.Delete(openBills(350), 3, 4)...)
	o.tx(1, payBills+" --outbox @box", "has made: lines 2 to 100.", "can still become final: lines 101 to 350.", "posnet tx cancel may")
	o.saysNot(o.tx(1, payBills+" --outbox @fresh", "Unpaid: lines 101 to 350.", "1 payment that no line has"), "another amount")
	o.hasLines(1, "--outbox @box", "2 to 100", "101 to 350", "")

	o.tx(0, "cancel may --key-file @bank --outbox @fresh", "cancelled")
	out := o.tx(1, payBills+" --outbox @box", "was cancelled", "Unpaid: lines 101 to 350.")
	o.saysNot(out, "still become final")
	o.saysNot(out, "tx cancel")
	o.hasLines(1, "--outbox @box", "2 to 100", "", "101 to 350")

	o.bills(billsHeader, openBills(350)...)
	o.hasLines(1, "--outbox @box", "2 to 101", "", "102 to 351")
}

func TestTheCancellationOfOneDealDoesNotFreeTheRowsOfTheOthers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.holdBackAfterFirstDeal()
	ticket := settlement.NameOf(o.solo.GenesisHash(), "may").DealTicket(1)
	o.solo.Commit(o.solo.Sign(o.Bank.Key, *settlement.TicketCancellation(o.Bank.Address, ticket, 1000, 1000))) // as 0.11.0 does

	o.saysNot(o.tx(1, payBills+" --outbox @box", "only may#2", "posnet tx cancel may"), "Unpaid:")
	o.saysNot(o.tx(3, "resume may#2 --outbox @box", "only the deal may#2", "posnet tx cancel may"), "payroll may was cancelled")
	o.hasLines(1, "--outbox @box", "2 to 101", "202 to 351", "102 to 201")

	o.tx(0, "cancel may --key-file @bank --outbox @box", "cancelled")
	o.tx(1, payBills+" --outbox @box", "Unpaid: lines 102 to 351", "--skip-paid")
}

func TestCancellingAPaidRunShowsNoMixtureOfItsDeals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills(billsHeader, openBills(201)...)
	o.tx(0, payBills+" --outbox @box")
	for _, box := range []string{"@box", "@fresh"} {
		out := o.tx(1, "cancel may --key-file @bank -o json --outbox "+box, "cannot be cancelled")
		o.saysNot(out, `"pruned"`)
		o.saysNot(out, "R-001")
	}
}

func TestResumeSaysOnceThatARunIsCancelled(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.holdBackAfterFirstDeal()
	o.tx(0, "cancel may --key-file @bank --outbox @box", "cancelled")

	out := o.tx(3, "resume --outbox @box", "--dry-run lists the unpaid lines")
	if strings.Count(out, "the payroll may was cancelled") != 1 || strings.Count(out, "status") != 1 || strings.Contains(out, "may#") {
		t.Errorf("want one cancellation of the run, and no deal:\n%s", out)
	}
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
	o.saysNot(o.tx(0, "resume may#1 --outbox @box", "final", "rows"), "R-001")
}

func TestTheNameOfADealIsUnusedAndShowsThatDeal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.holdBackAfterFirstDeal()
	o.nameIs("bank", "may#1", "fresh", `"status": "unused"`, `"status": "paid"`, `"dealOf": "may"`)
	o.nameIs("bank", "may#2", "box", `"status": "pending"`, `"dealOf": "may"`)
	o.nameIs("bank", "may#9", "box", `"status": "unused"`)

	o.tx(0, "cancel may --key-file @bank --outbox @fresh", "cancelled")
	o.nameIs("bank", "may#1", "box", `"status": "paid"`)
	o.nameIs("bank", "may#2", "box", `"status": "cancelled"`)
}

func TestDealsWhoseAnswerIsLostCountAsPaidByTheCommand(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !isBatch(r) {
			forward.ServeHTTP(w, r)
			return
		}
		r.URL.RawQuery = "" // without a wait
		forward.ServeHTTP(httptest.NewRecorder(), r)
		o.solo.Forge()
		http.NotFound(w, r) // a proxy's answer, after which the deals are sent alone
	})
	o.bills(billsHeader, openBills(350)...)
	o.saysNot(o.tx(0, payBills+" -o json", `"paidNow": 350`), "earlier")
}
