package desk_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func supplier(n int) chain.Address {
	return keys.FromSeed([keys.SeedSize]byte{byte(n), byte(n >> 8), 1}).Public()
}

// enterBills enters a payment to each of some suppliers, whom the book and the chain know.
func (o *office) enterBills(count int) {
	o.t.Helper()
	var parts []chain.Part
	for n := range count {
		o.names += fmt.Sprintf("Supplier %d,%s\n", n, supplier(n))
		parts = append(parts, o.Bank.Gives(httpapitest.Party{Address: supplier(n)}, 1, o.EuroID, ""))
	}
	o.solo.Commit(o.solo.Approve(httpapitest.Deal(parts...), o.Bank.Own()))

	for n := range count {
		bill := o.invoice(fmt.Sprint("bill-", n), "0.01")
		bill.To = fmt.Sprint("Supplier ", n)
		o.entry(o.ProposePayment(o.ctx, bill))
	}
}

// longRun has another payee in each row. It is another token's.
func (o *office) longRun(rows int) *desk.Entry {
	o.t.Helper()
	o.solo.Commit(o.solo.Approve(httpapitest.Deal(
		o.Bank.Gives(o.Acme, 20*chain.UnitsPerPOS, chain.POS, ""), o.Bank.Gives(o.Acme, uint64(rows), o.EuroID, ""),
	), o.Bank.Own()))
	run := o.payroll("long", 0)
	for n := range rows {
		run.CSV = fmt.Appendf(run.CSV, "%s,0.01,row %d\n", supplier(1000+n), n)
	}
	return o.entry(o.ProposeRun(as(o.t, "other"), run))
}

// costOf returns the requests to the node, and the reads of the address book, that a page takes.
func (o *office) costOf(path string) (requests, bookReads int64) {
	requests, bookReads = o.asked.Load(), o.bookReads.Load()
	o.page("GET", path)
	return o.asked.Load() - requests, o.bookReads.Load() - bookReads
}

func TestTheListAndTheHistoryReadWhatWaitsTogether(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.enterBills(100)
	check := func(when string) {
		t.Helper()
		for _, path := range []string{"/", "/history"} {
			if requests, bookReads := o.costOf(path); requests > 20 || bookReads != 1 {
				t.Errorf("%s, %s takes %d requests, and reads the book %d times", when, path, requests, bookReads)
			}
		}
	}
	check("with 100 payments")
	run := o.longRun(2000)
	check("with a long run too")

	marks := func() int { return strings.Count(o.page("GET", "/"), "Has warnings") }
	o.reads("/", "Its page checks its rows")
	before := marks()
	o.reads(run.Link, "2,000 payees are not in the address book")
	o.reads("/", "!Its page checks its rows")
	if got := marks(); got != before+1 {
		t.Errorf("the list has %d marks after the run's check, and had %d", got, before)
	}
}

func TestAnApprovalReadsTheInvoicesOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := o.longRun(200)

	o.invoiceReads.Store(0)
	o.approve(run, o.Alice)
	if reads := o.invoiceReads.Swap(0); reads != 1 {
		t.Errorf("an approval on the page reads the invoices %d times", reads)
	}
	o.entry(o.Submit(o.ctx, o.signed(run.Opened.Request(), o.Bob).Marshal()))
	if reads := o.invoiceReads.Load(); reads != 1 {
		t.Errorf("an approval in a file reads the invoices %d times", reads)
	}
}

func TestTheRecordOfARunReadsEachBlockOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := o.longRun(2000)
	o.approve(run, o.Alice, o.Bob)
	o.blockReads.Store(0)
	o.settle()
	record, err := o.RecordOf(o.ctx, o.is(run, request.Final))
	o.must(err)
	reads := o.blockReads.Load()

	heights := map[uint64]bool{}
	for i, deal := range record.Deals {
		heights[deal.Height] = true
		block, err := o.Nodes().LookUpBlock(o.ctx, deal.Height)
		o.must(err)
		if !deal.Time.Equal(block.Time.Time) || len(deal.Approvers) != 2 {
			t.Errorf("deal %d has the time %s and %d approvers, want %s and 2", i+1, deal.Time, len(deal.Approvers), block.Time)
		}
	}
	if int(reads) != len(heights) || len(heights) == len(record.Deals) {
		t.Errorf("the record of %d deals in %d blocks takes %d reads of blocks", len(record.Deals), len(heights), reads)
	}
}

func TestTheListMarksAFrozenPayeeAndARowThatALongRunHasToo(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.withoutLookalike()
	o.enterBills(3)
	o.reads(o.runToSupplier("may").Link, "!warning")
	o.reads("/", "!Has warnings", "Its page checks its rows")

	freeze := chain.Tx{Kind: chain.TxFreeze, To: supplier(1), Payload: chain.FreezePayload(o.EuroID, true)}
	o.solo.Commit(o.solo.Approve(freeze, o.Bank.Own()))
	row := o.invoice("single", "0.01")
	row.To, row.Memo = "Supplier 0", "may 7"
	o.is(o.entry(o.ProposePayment(o.ctx, row)), request.Incomplete)
	if marks := strings.Count(o.page("GET", "/"), "Has warnings"); marks != 3 {
		t.Errorf("the list has %d marks, want the frozen payee, the run and its duplicate", marks)
	}
}

func TestTheListMarksBothOfTwoEqualLongRuns(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.withoutLookalike()
	o.enterBills(1)
	o.reads(o.runToSupplier("may").Link, "!warning")
	o.reads(o.runToSupplier("may-again").Link, "may be duplicates")
	if marks := strings.Count(o.page("GET", "/"), "Has warnings"); marks != 2 {
		t.Errorf("the list has %d marks", marks)
	}
}

// withoutLookalike gives away the asset about which each request of Acme would warn.
func (o *office) withoutLookalike() {
	o.solo.Commit(o.solo.Approve(httpapitest.Deal(o.Acme.Gives(o.Stranger, 7000, o.LookalikeID, "")), o.Alice.For(o.Acme), o.Bob.For(o.Acme)))
}

func (o *office) runToSupplier(name string) *desk.Entry {
	o.t.Helper()
	run := o.payroll(name, 0)
	for n := range 101 {
		run.CSV = fmt.Appendf(run.CSV, "Supplier 0,0.01,may %d\n", n)
	}
	return o.entry(o.ProposeRun(o.ctx, run))
}
