package desk_test

import (
	"context"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

func TestAPaymentIsSentWhenItHasAllApprovals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("invoice-17")
	o.refused(o.tryApproval(e, o.Stranger), desk.CodeNotAsked)
	o.approve(e, o.Alice, o.Alice)
	if round := o.settle(); round.Open[request.Incomplete] != 1 {
		t.Errorf("the round has found %+v", round)
	}
	o.hasPaid(0)

	o.approve(e, o.Bob, o.Carol) // a spare approval would make the fee too low
	o.settle()
	o.hasPaid(100)
	o.lists("", "invoice-17")
	o.refused(o.tryApproval(e, o.Carol), desk.CodeEnded, "final")

	if again := o.propose("invoice-17"); again.ID != e.ID || again.Status != request.Final {
		t.Errorf("proposing it again gives %+v", again.Item)
	}
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("invoice-17", "2"))), desk.CodeInvalid)
}

func TestARunningDeskSendsAfterTheLastApprovalAndEndsWithItsContext(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("invoice")
	o.approve(e, o.Alice)
	paid, looked, ended := make(chan struct{}), make(chan struct{}), make(chan error)
	o.solo.Stored = sync.OnceFunc(func() { close(paid) })

	ctx, stop := context.WithCancel(o.ctx)
	defer stop()
	afterRound := sync.OnceFunc(func() { close(looked) })
	go func() { ended <- o.Run(ctx, func(desk.Round) { afterRound() }) }()
	<-looked

	o.approve(e, o.Bob)
	<-paid
	stop()
	o.must(<-ended)
}

func TestSignaturesThatAreNotOfTheRequestAreRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 101)))
	good := o.approval(e.Opened.Request(), o.Alice)

	for _, signatures := range [][][]byte{nil, good.Signatures[:1], {good.Signatures[0], good.Signatures[0]}, {good.Signatures[0], {1}}} {
		_, _, err := o.AddSignatures(o.ctx, e.ID, desk.Approval{Signer: good.Signer, Signatures: signatures})
		o.refused(err, desk.CodeInvalid)
	}
	if copies := o.files(e, "copy-*"); len(copies) != 1 {
		t.Errorf("the desk has stored %v", copies)
	}
}

func TestAnExchangeThatIsValidForLongNeedsConsent(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	week := payer.Expiry{Given: true, After: 7 * day}
	trade := o.made("trade", week, o.Bank.Gives(o.Acme, 5, chain.POS, ""), o.Acme.Gives(o.Bank, 5, o.EuroID, ""))
	e := o.entry(o.Submit(o.ctx, trade.Marshal()))
	o.refused(o.tryApproval(e, o.Alice), desk.CodeLongExpiry)
	o.refused(failure(o.ProposeCancellation(o.ctx, e.ID)), desk.CodeNotOurs, "only its sender")

	consenting := o.approval(trade, o.Alice)
	consenting.AcceptsExpiry = true
	if _, added, err := o.AddSignatures(o.ctx, e.ID, consenting); err != nil || !added {
		t.Errorf("got %t, %v", added, err)
	}
}

func TestANameHasOneVersionThatWaits(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 2)))
	if again := o.entry(o.ProposeRun(o.ctx, o.payroll(" may ", 2))); again.ID != e.ID {
		t.Errorf("the same payments wait twice")
	}

	for _, err := range []error{
		failure(o.ProposeRun(o.ctx, o.payroll("may", 3))),
		failure(o.ProposePayment(o.ctx, o.invoice("may", "1"))), // the name of its run
		failure(o.Submit(as(t, "another"), o.firstDeal("may").Marshal())),
	} {
		o.refused(err, deskapi.CodeNameWaits)
		if link := desk.ErrorOf(err).Link; link != e.Link {
			t.Errorf("the refusal links to %q, want %q", link, e.Link)
		}
	}
	o.lists("may", "")
}

func TestARejectedRequestFreesItsNameAndStaysRejected(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("invoice")
	o.approve(e, o.Alice)
	o.entry(o.Reject(as(t, "boss"), e.ID))
	o.entry(o.Reject(o.ctx, e.ID))

	o.restart()
	o.refused(o.tryApproval(e, o.Bob), desk.CodeEnded, "rejected")
	complete := o.signed(e.Opened.Request(), o.Alice, o.Bob)
	if again := o.entry(o.Submit(o.ctx, complete.Marshal())); again.Status != deskapi.Rejected || again.Record.Rejected.By != "boss" {
		t.Errorf("the same file gives %+v, %+v", again.Item, again.Record.Rejected)
	}
	o.entry(o.ProposePayment(o.ctx, o.invoice("invoice", "2")))
	o.settle()
	o.hasPaid(0)
	o.lists("invoice", "invoice")

	o.solo.Commit(complete.Files()[0].Signed()) // a rejection revokes no signature
	o.is(e, request.Final)
}

func TestARefusedRequestIsTriedAgainUntilItIsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposePayment(o.ctx, o.invoice("large", "5000")))
	o.approve(e, o.Alice, o.Bob)
	if round := o.settle(); round.Refused != 1 || o.is(e, request.Complete).Refusal == "" {
		t.Fatalf("the refusal is not reported: %+v", round)
	}

	o.solo.Commit(o.solo.Approve(httpapitest.Deal(o.Bank.Gives(o.Acme, 500_000, o.EuroID, "")), o.Bank.Own()))
	if round := o.settle(); round.Refused != 0 || o.is(e, request.Final).Refusal != "" {
		t.Errorf("the refusal is still reported: %+v", round)
	}
	o.hasPaid(500_000)
}

func TestOnlyACancellationStopsACompleteRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposePayment(o.ctx, o.invoice("large", "5000")))
	o.approve(e, o.Alice, o.Bob)
	o.refused(failure(o.Reject(o.ctx, e.ID)), desk.CodeApproved)

	cancellation := o.entry(o.ProposeCancellation(o.ctx, e.ID))
	again, found := o.entry(o.ProposeCancellation(o.ctx, e.ID)), o.entry(o.CancellationOf(o.ctx, e))
	if again.ID != cancellation.ID || found.ID != cancellation.ID {
		t.Errorf("got the cancellations %s, %s and %s, want one", cancellation.ID, again.ID, found.ID)
	}
	o.refused(failure(o.ProposeCancellation(o.ctx, cancellation.ID)), desk.CodeInvalid)

	o.approve(cancellation, o.Bob, o.Carol)
	o.settle()
	o.is(cancellation, request.Final)
	o.is(e, request.Cancelled)
	o.hasPaid(0)
}

func TestAnExpiredRequestFreesItsNameAndIsNotUploadedAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	unsent := o.wage("unsent")
	e := o.propose("invoice")
	o.approve(e, o.Alice)
	o.expire(e)

	o.is(e, request.Expired)
	o.refused(o.tryApproval(e, o.Bob), desk.CodeEnded, "expired")
	o.refused(failure(o.Reject(o.ctx, e.ID)), desk.CodeEnded, "expired")
	o.refused(failure(o.Submit(o.ctx, unsent.Marshal())), desk.CodeEnded, "expired")
	o.propose("invoice")
	o.lists("invoice", "invoice")
}

func TestWhileNoNodeAnswersCallsAreRefusedAndNothingIsLost(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	waiting, complete, unsent := o.propose("waiting"), o.propose("complete"), o.wage("unsent")
	o.approve(complete, o.Alice, o.Bob)

	o.isDown.Store(true)
	_, listErr := o.List(o.ctx, 0)
	_, statementErr := o.Statement(o.ctx, o.Acme.Address, "", statement.Period{})
	for _, err := range []error{
		listErr, statementErr, o.tryApproval(waiting, o.Alice),
		failure(o.Get(o.ctx, waiting.ID)),
		failure(o.Reject(o.ctx, waiting.ID)),
		failure(o.Submit(o.ctx, unsent.Marshal())),
		failure(o.ProposePayment(o.ctx, o.invoice("new", "1"))),
		failure(o.ProposeRun(o.ctx, o.payroll("new", 2))),
		failure(o.ProposeCancellation(o.ctx, waiting.ID)),
	} {
		o.refused(err, desk.CodeUnavailable)
	}
	if round := o.Settle(o.ctx); round.Err == nil {
		t.Error("the round has succeeded")
	}

	o.isDown.Store(false)
	o.settle()
	o.lists("waiting", "complete")
	o.hasPaid(100)
}

func TestOnlyTheDesksAccountsHaveStatements(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	s, err := o.Statement(o.ctx, o.Acme.Address, httpapitest.Euro, statement.Period{})
	if err != nil || s.Closing != 100_000-10_050-7000 {
		t.Errorf("got %+v, %v", s, err)
	}
	_, err = o.Statement(o.ctx, o.Mill.Address, "", statement.Period{})
	o.refused(err, desk.CodeInvalid, "not an account of this desk")
}
