package desk_test

import (
	"testing"

	"github.com/posnet/posnet/internal/desk"
)

func (o *office) runWithNotes() *desk.Entry {
	o.t.Helper()
	p := o.payroll("may", 0)
	p.CSV = []byte("to;amount;Status;Note\nThe worker;3;Open;<b>urgent</b>\nThe worker;1;Open;paid by check\nThe worker;5;Open;\n")
	return o.entry(o.ProposeRun(o.ctx, p))
}

func TestApproversSeeUnusedValuesAsTextAndNoRecordKeepsThem(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.runWithNotes()
	o.restart()
	o.reads(e.Link, "Not signed: Note: <b>urgent</b> 2 The worker", "Not signed: Note: paid by check 3 The worker",
		"Status: Open", "!Status: Open,", "!Not signed: Status")

	o.pay(e)
	o.retireAll()
	o.reads(e.Link, "3 rows", "!paid by check", "!Status: Open")
}

func TestTheRestOfARunKeepsTheValuesOfItsRows(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.runWithNotes()
	o.expire(e)

	rest := o.entry(o.ProposeRest(o.ctx, e.ID, []int{1}))
	o.reads(rest.Link, "Not signed: Note: paid by check 2 The worker", "!Not signed: Note: <b>", "Status: Open (in the whole file)")
}
