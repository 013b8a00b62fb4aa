package desk_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

func TestADeskRefusesWhatItShouldNotKeep(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	wage := o.Acme.Gives(o.Worker, 1, o.EuroID, "")
	foreign := o.wage("foreign").Files()[0]
	foreign.Genesis = chain.Hash{1}
	settlement.NameOf(foreign.Genesis, foreign.Name).SetSingle(&foreign.Tx, nil)

	for _, c := range []struct {
		text       []byte
		code, says string
	}{
		{[]byte("to,amount\n"), desk.CodeInvalid, "not an approval file"},
		{bytes.Repeat([]byte(" "), request.MaxBytes+1), desk.CodeTooLarge, "4.0 MiB"},
		{foreign.Marshal(), desk.CodeInvalid, "for chain 01000000"},
		{o.made("theirs", payer.Expiry{}, o.Bank.Gives(o.Acme, 1, chain.POS, "")).Marshal(), desk.CodeNotOurs, "none of this desk's"},
		{o.made("long", payer.Expiry{Given: true, After: 32 * day}, wage).Marshal(), desk.CodeLongExpiry, "31 days"},
		{o.made("height", payer.Expiry{Given: true, At: 1000}, wage).Marshal(), desk.CodeLongExpiry, "height 1000"},
	} {
		o.refused(failure(o.Submit(o.ctx, c.text)), c.code, c.says)
	}

	o.entry(o.Submit(o.ctx, o.made("month", payer.Expiry{Given: true, After: 31 * day}, wage).Marshal()))
	o.lists("month", "")
}

func TestATokenHasALimitOfWaitingRequests(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.SetLimits(2, 0)
	first, second := o.propose("a"), o.propose("b")
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("c", "1"))), desk.CodeFull, "2 requests of this token wait")
	o.entry(o.ProposePayment(as(t, "another"), o.invoice("other", "1")))

	o.entry(o.Submit(o.ctx, o.signed(first.Opened.Request(), o.Alice, o.Bob).Marshal())) // approvals need no room
	o.settle()
	o.entry(o.Reject(o.ctx, second.ID))
	o.propose("c")
	o.propose("d")
	o.lists("other c d", "b a")
}

func TestOnlyAnApprovalThatCountsTakesRoom(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.SetLimits(0, 2)
	r := o.wage("invoice")
	var e *desk.Entry
	for _, other := range []*request.Request{r, r, o.signed(r, o.Stranger), o.signed(r, o.Alice), o.signed(r, o.Alice, o.Stranger)} {
		e = o.entry(o.Submit(o.ctx, other.Marshal()))
	}
	if copies := o.files(e, "copy-*"); len(copies) != 2 || len(e.Opened.Request().Files()[0].Approvals) != 1 {
		t.Errorf("the desk has stored %v, with the approvals %+v", copies, e.Opened.Approvals)
	}
	o.refused(o.tryApproval(e, o.Bob), desk.CodeFull, "changed 2 times")
}

func TestACellIsNeverReadAsAKeyFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	existing, missing := filepath.Join(t.TempDir(), "a.pem"), filepath.Join(t.TempDir(), "a.pem")
	o.must(keys.SavePrivateFile(existing, o.Acme.Key))

	messages := func(path string) (all []string) {
		payment, payee, sender := o.invoice("a", "1"), o.payroll("a", 0), o.payroll("a", 0)
		payment.To = path
		payee.CSV = fmt.Appendf(nil, "to,amount\n%s,1\n", path)
		sender.CSV = fmt.Appendf(nil, "from,to,amount\n%s,The worker,1\n", path)

		for _, err := range []error{
			failure(o.ProposePayment(o.ctx, payment)), failure(o.ProposeRun(o.ctx, payee)), failure(o.ProposeRun(o.ctx, sender)),
		} {
			o.refused(err, desk.CodeInvalid, "neither an address nor a name")
			before, _, _ := strings.Cut(desk.ErrorOf(err).Message, `"`)
			all = append(all, before)
		}
		return all
	}
	if got, want := messages(existing), messages(missing); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("a file that exists gives %q, and another %q", got, want)
	}
	o.lists("", "")
}

func TestTheFaultsOfAnUploadAreNamedByLine(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.payroll("may", 0)
	p.CSV = []byte("to,amount\nThe worker,1\nthe Worker,1\nThe worker,0.001\n")
	o.refused(failure(o.ProposeRun(o.ctx, p)), desk.CodeInvalid, `line 3: "the Worker" is spelt "The worker"`, "\nline 4: ")

	o.refused(failure(o.ProposeRun(o.ctx, o.payroll(" ", 1))), desk.CodeInvalid, "the name is missing")
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll("may", request.MaxRows+1))), desk.CodeInvalid, "at most 10000")
	p.CSV = make([]byte, request.MaxBytes+1)
	o.refused(failure(o.ProposeRun(o.ctx, p)), desk.CodeTooLarge)

	p = o.payroll("may", 1)
	p.From = o.Bank.Address
	o.refused(failure(o.ProposeRun(o.ctx, p)), desk.CodeInvalid, "not an account of this desk")
	o.lists("", "")
}

func TestApproversLearnWhatWasSkippedOfAnUpload(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.payroll("may", 0)
	p.CSV = []byte("to,amount\nThe worker,1\nThe worker,0\nTotal,2\n") // Total is a name in the book
	e := o.entry(o.ProposeRun(o.ctx, p))

	o.restart()
	origin := o.is(e, request.Incomplete).Record.Origin
	if e.Rows != 2 || origin.By != "clerk" || !strings.Contains(fmt.Sprint(origin.Notes), "skipped line 3") {
		t.Errorf("got %d rows, and the origin %+v", e.Rows, origin)
	}
}

func TestATokenWithoutRoomCanStillCancel(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.SetLimits(1, 0)
	e := o.entry(o.ProposePayment(o.ctx, o.invoice("large", "5000")))
	o.approve(e, o.Alice, o.Bob)
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("other", "1"))), desk.CodeFull)
	o.entry(o.ProposeCancellation(o.ctx, e.ID))

	others := o.entry(o.ProposePayment(as(t, "another"), o.invoice("other", "1")))
	o.refused(failure(o.ProposeCancellation(o.ctx, others.ID)), desk.CodeFull, "2 requests of this token wait")
}

func TestTheLinesOfAnUploadAndItsNotesHaveLimits(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.payroll("may", 0)
	for _, newline := range []string{"\n", "\r\n", "\r"} {
		p.CSV = []byte(strings.ReplaceAll("to,amount\n"+strings.Repeat("a,1\n", 500_000), "\n", newline))
		o.refused(failure(o.ProposeRun(o.ctx, p)), desk.CodeInvalid, "more than 50000 lines")
	}

	p.CSV = []byte("to,amount\nThe worker,1\n" + strings.Repeat("The worker,0\n\n", 2000))
	notes := fmt.Sprint(o.entry(o.ProposeRun(o.ctx, p)).Record.Origin.Notes)
	if len(notes) > 1000 || !strings.Contains(notes, "skipped lines 3, 5") || !strings.Contains(notes, "4001: the amount is 0") {
		t.Errorf("the notes have %d bytes: %.1000s", len(notes), notes)
	}
}
