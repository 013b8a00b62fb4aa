package desk_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
)

// returnLookalike rids Acme and the worker of the second EURB, of which every request would warn.
func (o *office) returnLookalike() {
	deal := httpapitest.Deal(o.Acme.Gives(o.Stranger, 7000, o.LookalikeID, ""), o.Worker.Gives(o.Stranger, 7000, o.LookalikeID, ""))
	o.solo.Commit(o.solo.Approve(deal, o.Alice.For(o.Acme), o.Bob.For(o.Acme), o.Worker.Own()))
}

func TestApproversSeeTheControlTotalTheGroupsAndTheWarnedRows(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.payroll("may", 0)
	p.CSV = []byte("May\n\nto;amount;Type\nThe worker;3;Invoice\nTotal;1;Credit note\n")
	p.Meanings, p.ControlTotal, p.ControlCount = []string{"to", "amount", "unused"}, "2", "2"
	o.refused(failure(o.ProposeRun(o.ctx, p)), desk.CodeInvalid, "2.00 in 2 payments", "4.00 in 2 payments")

	p.ControlTotal = "4,00"
	e := o.entry(o.ProposeRun(o.ctx, p))
	shown := []string{"4.00 in 2 payments", "reads like a credit note"}
	o.reads(e.Link, shown...)
	o.reads("/api"+e.Link, shown...)
	o.reads(e.Link, "Type Invoice 1 3.00 Credit note 1 1.00")
	o.reads("/api"+e.Link, "Type: Invoice, 1 row, 3.00; Credit note, 1 row, 1.00")
	o.reads(e.Link, "Go to row 2", "2 Total Warning 1", "!The worker Warning")

	unchecked := o.run("june", 2)
	o.reads(unchecked.Link, "Control total Not checked")
	o.reads("/api"+unchecked.Link, "no control total was checked")
}

func TestTheListFlagsOnlyRequestsWithWarnings(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.returnLookalike()
	o.run("clean", 2)

	for name, replace := range map[string][]string{
		"held":      {"memo", "status", "0.01,row 2", "0.02,on hold"},
		"duplicate": {"row 2", "clean 2"},
		"unknown":   {"The worker", o.Stranger.Address.String()},
	} {
		o.reads("/", "!Has warnings")
		e := o.run(name, 2, replace...)
		o.reads("/", "Has warnings")
		o.entry(o.Reject(o.ctx, e.ID))
	}
}

func TestAFirstPaymentIsNotedAndTheRecordKeepsTheWarnings(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.reads(o.propose("first").Link, "first payment to this address")
	o.pay(o.propose("first"))
	o.reads(o.propose("second").Link, "!first payment")

	o.names = fmt.Sprintf("The worker,%s\n", o.Stranger.Address)
	e := o.pay(o.propose("moved"))
	o.retireAll()
	o.reads(e.Link, "What approvers were warned of", "the address of “The worker” has changed")
}

func TestHistoryNamesTheRunWhosePaidRowsItLacks(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.run("may", 101)
	o.reads("/history", "!lack")
	o.payFirstDeal(e)
	o.reads("/history", "History lacks 100 paid rows of may , which is still open")
	o.pay(e)
	o.reads("/history", "!lack")
}

func TestASearchShowsOnlyTheRowsOfARunThatMatch(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.pay(o.run("may", 3, "The worker,0.01,row 2", "Total,2.40,INV-17"))

	o.reads("/history?name=inv-17", "1 of 3 rows to Total 2.40", "!2.42")
	o.reads("/history?payee=worker", "2 of 3 rows to The worker 0.02", "!2.42")
	o.reads("/history?name=may", "3 rows 2.42")
	o.reads("/history?name=inv-17&payee=worker", "No request matches")
	o.hasHistory("name=inv-17", "may Paid 1")
}

func TestAmountsInMessagesGetSeparators(t *testing.T) {
	t.Parallel()
	got := desk.ForPage(nil, "row 1204 needs 1000117537.50 EURB.8123.3, 2500 POS and 0.00012 POS")
	if want := "row 1204 needs 1,000,117,537.50 EURB.8123.3, 2,500 POS and 0.00012 POS"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
