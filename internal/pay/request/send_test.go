package request_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/settlement"
)

func TestNothingIsSentUntilEveryDealIsComplete(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	files := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob).Files()
	files[2].Approvals = files[2].Approvals[:1]
	r, err := request.New("may", files...)
	c.must(err)

	c.is(r, request.Incomplete, 0)
	c.send(t.Context(), r, payer.Unknown)
	c.hasPaid(0)

	c.send(t.Context(), c.approved(r, c.Carol), payer.Paid)
	c.hasPaid(201)
}

func TestARunContinuesAfterACrashAtAnySubmission(t *testing.T) {
	t.Parallel()
	for puts, rows := range map[int64]int{1: 100, 2: 201} {
		c := newCompany(t)
		r := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
		c.sendUntil(r, puts)
		c.hasPaid(rows)

		c.send(t.Context(), r, payer.Paid)
		c.send(t.Context(), r, payer.Paid)
		c.is(r, request.Final, 201)
		c.hasPaid(201)
	}
}

func TestProcessesThatSendOneRunAtOncePayItOnce(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.run("may", c.rows(1, 201))

	var senders sync.WaitGroup
	for _, copied := range []*request.Request{c.approved(r, c.Alice, c.Bob), c.approved(r, c.Bob, c.Carol), c.approved(r, c.Alice, c.Carol)} {
		o := c.open(copied)
		senders.Go(func() {
			if err := o.Send(t.Context(), payer.Terms{}, nil); err != nil {
				t.Error(err)
			}
		})
	}
	senders.Wait()
	c.hasPaid(201)
}

// Without its first row, row 101 of a run moves from the second deal to the first.
func TestTwoVersionsOfARunAreNeverMixed(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	original := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
	corrected := c.approved(c.run("may", c.rows(2, 201)), c.Alice, c.Bob)
	openedEarlier := c.open(original)

	c.sendUntil(corrected, 1)
	if err := openedEarlier.Send(t.Context(), payer.Terms{}, nil); err == nil {
		t.Fatal("the original is final, although the corrected version has its first ticket")
	}
	c.is(original, request.Replaced, 0)
	c.hasPaid(100)

	c.send(t.Context(), corrected, payer.Paid)
	c.hasPaid(200)
}

func TestOfTwoVersionsThatAreSentAtOnceOnlyOnePays(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	versions := []*request.Request{
		c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob),
		c.approved(c.run("may", c.rows(2, 201)), c.Alice, c.Bob),
	}

	var senders sync.WaitGroup
	for _, version := range versions {
		o := c.open(version)
		senders.Go(func() { _ = o.Send(t.Context(), payer.Terms{}, nil) })
	}
	senders.Wait()

	first, second := c.open(versions[0]), c.open(versions[1])
	if (first.Status == request.Final) == (second.Status == request.Final) {
		t.Fatalf("the versions are %s and %s, want one to be final", first.Status, second.Status)
	}
	c.hasPaid(first.PaidRows + second.PaidRows)
}

func TestARunIsNotBegunIfAnotherProgramHasPaidALaterDealDifferently(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	original := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
	shifted := c.approved(c.run("may", c.rows(0, 201)), c.Alice, c.Bob)
	c.solo.Commit(shifted.Files()[1].Signed())

	c.send(t.Context(), original, payer.Refused)
	c.is(original, request.Replaced, 0)
	c.hasPaid(100)
}

func TestAKeyThatIsReplacedMidwayStopsTheRunUntilAnotherApproves(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
	c.afterPut = func(count int64) {
		if count == 1 {
			c.solo.Commit(c.dropAlice())
		}
	}
	err := c.open(r).Send(t.Context(), payer.Terms{}, nil)
	if c.engine.Classify(err, payer.Subject{}).Outcome != payer.Unknown || !strings.Contains(err.Error(), "(rows 101 to 200)") {
		t.Fatalf("got %v, want an unknown outcome that names the rows of the second deal", err)
	}
	c.is(r, request.Incomplete, 100)

	void := request.Approval{Account: c.Acme.Address, Key: c.Alice.Address, Void: true}
	if approvals := c.open(r).Approvals; !slices.Contains(approvals, void) {
		t.Errorf("the approvals are %v, want that of Alice to be void", approvals)
	}
	c.send(t.Context(), c.approved(r, c.Carol), payer.Paid)
	c.hasPaid(201)
}

func TestARunThatExpiresMidwayIsContinuedUnderItsName(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.terms.Expiry = payer.Expiry{Given: true, At: c.solo.Forge() + 1}
	r := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
	c.send(t.Context(), r, payer.Unknown) // a script must not conclude that nothing was paid
	c.is(r, request.Expired, 100)

	c.terms.Expiry = payer.Expiry{}
	_, err := c.tryRun("may", c.rows(2, 201))
	if err == nil || !strings.Contains(err.Error(), "differs from the one with which may has begun") {
		t.Fatalf("got %v, want other rows to be refused", err)
	}
	again := c.run("may", c.rows(1, 201))
	if files := again.Files(); files[1].Tx.ValidUntil != files[2].Tx.ValidUntil {
		t.Error("the unpaid deals have different expiries")
	}

	c.solo.Prune(c.solo.Forge()) // the request has the paid transaction, so it needs no block
	c.is(again, request.Incomplete, 100)
	c.send(t.Context(), c.approved(again, c.Alice, c.Bob), payer.Paid)
	c.hasPaid(201)
}

func TestARunThatHasExpiredUnpaidCanBePaidAgain(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.terms.Expiry = payer.Expiry{Given: true, At: c.solo.Forge() + 1}
	r := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	c.solo.Forge()
	c.send(t.Context(), r, payer.Failed)
}

func TestANamelessTicketWhoseTransactionNoNodeHasStopsTheRunWithAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.nameless("may", c.rows(1, 101)), c.Alice, c.Bob)
	c.terms.Expiry = payer.Expiry{Given: true, At: 500}
	c.sendUntil(c.approved(c.nameless("may", c.rows(1, 101)), c.Alice, c.Bob), 1)
	c.solo.Prune(c.solo.Forge())

	c.is(r, request.Unknown, 0)
	c.send(t.Context(), r, payer.Unknown)
	c.hasPaid(100)
}

func TestARunContinuesAfterAPrunedDealOfAnotherCopy(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	c.terms.Expiry = payer.Expiry{Given: true, At: 500}
	c.sendUntil(c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob), 1)
	c.solo.Prune(c.solo.Forge())

	c.is(c.run("may", c.rows(1, 101)), request.Incomplete, 100)
	c.send(t.Context(), r, payer.Paid)
	c.hasPaid(101)
}

func TestARunThatWasPaidInAPrunedBlockIsFinalWhileAnotherNodeIsDown(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 3)), c.Alice, c.Bob)
	c.send(t.Context(), r, payer.Paid)
	c.solo.Prune(c.solo.Forge())

	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer down.Close()
	c.connect(c.url, down.URL)
	c.is(r, request.Final, 3)
}

func TestOneTransactionCancelsTheRestOfARunWithGaps(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 301)), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	cancellation := c.cancellation(r)
	if cancellation.Competes(r) || !cancellation.SharesName(r) || len(cancellation.Files()) != 1 {
		t.Error("a cancellation must be one file, which can wait beside its run")
	}
	c.solo.Commit(r.Files()[2].Signed()) // the third deal comes first

	c.send(t.Context(), cancellation, payer.Paid)
	if deal := c.open(cancellation).Deals[0]; deal.Status != request.Final || !deal.PartlyPaid {
		t.Errorf("the cancellation is %+v, want it to be final after some deals", deal)
	}
	c.send(t.Context(), r, payer.Unknown)
	c.is(r, request.Cancelled, 200)
	if o := c.open(r); !o.IsStopped() || o.Deals[1].Status != request.Cancelled || o.Deals[2].Status != request.Final {
		t.Errorf("the deals are %+v, want the first and the third paid, and the others cancelled", o.Deals)
	}
	c.hasPaid(200)
}

func TestTheCancellationOfOneDealDoesNotFreeTheOtherRows(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 301)), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	second := r.Files()[1].Tx
	file, err := approval.New(r.Genesis(), settlement.TicketCancellation(second.From, second.Nonce, second.ValidUntil, second.Fee))
	c.must(err)
	ofRelease, err := request.New("may#2", file) // as 0.11.0 writes it
	c.must(err)
	c.solo.Commit(c.approved(ofRelease, c.Alice, c.Bob).Files()[0].Signed())

	if o := c.open(r); o.IsStopped() || !strings.Contains(o.Err().Error(), "cancel the whole name") {
		t.Errorf("the request is %s with the deals %+v: %v", o.Status, o.Deals, o.Err())
	}
}

func TestAPaidInvoiceStopsOnlyItsDeal(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 301)), c.Alice, c.Bob)
	other := c.approved(c.single("other", httpapitest.Deal(c.Acme.Gives(c.Worker, 1000, c.EuroID, "150"))), c.Alice, c.Bob)
	c.afterPut = func(count int64) {
		if count == 1 {
			c.solo.Commit(other.Files()[0].Signed())
		}
	}

	err := c.open(r).Send(t.Context(), payer.Terms{}, nil)
	refusal, _ := errors.AsType[*payer.InvoicePaidError](err)
	if refusal == nil || refusal.Where != "row 150" || !strings.Contains(err.Error(), "201 of 301 rows are paid") {
		t.Errorf("got %v, want the invoice of row 150 to be refused, and the other deals paid", err)
	}
	c.send(t.Context(), r, payer.Unknown)
	c.hasPaid(1201)
}

func TestOneApprovalCancelsTheRestOfANamelessRun(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.nameless("may", c.rows(1, 301)), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	cancellation := c.cancellation(r)
	c.sendUntil(r, 1) // the second deal comes first

	c.send(t.Context(), cancellation, payer.Paid)
	if o := c.open(cancellation); o.Count(request.Final) != 2 || o.Count(request.Replaced) != 3 {
		t.Errorf("the deals are %+v, want the name and two deals paid, and two cancelled", o.Deals)
	}
	c.send(t.Context(), r, payer.Unknown)
	c.is(r, request.Cancelled, 200)
	c.hasPaid(200)
}

func TestANamelessRunThatHasNotBegunIsCancelledByOneTransaction(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.nameless("may", c.rows(1, 201)), c.Alice, c.Bob)
	cancellation := c.cancellation(r)
	c.send(t.Context(), cancellation, payer.Paid)

	if len(cancellation.Files()) != 1 || !c.open(r).IsStopped() {
		t.Errorf("%d files leave the deals %+v", len(cancellation.Files()), c.open(r).Deals)
	}
	c.send(t.Context(), r, payer.Refused)
	c.hasPaid(0)
}

func TestARunEndsInTheFormInWhichItBegan(t *testing.T) {
	t.Parallel()
	for _, beginsNameless := range []bool{true, false} {
		c := newCompany(t)
		begun := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
		other := c.approved(c.nameless("may", c.rows(1, 201)), c.Alice, c.Bob)
		if beginsNameless {
			begun, other = other, begun
		}
		c.sendUntil(begun, 1)

		c.send(t.Context(), other, payer.Refused)
		c.hasPaid(100)
		rest := c.run("may", c.rows(1, 201))
		if isNameless := len(rest.Files()[2].Tx.Name) == 0; isNameless != beginsNameless {
			t.Errorf("the rest is nameless: %t, want %t", isNameless, beginsNameless)
		}
		c.send(t.Context(), c.approved(rest, c.Alice, c.Bob), payer.Paid)
		c.hasPaid(201)
	}
}

func TestACancellationStopsTheRestIfADealIsPaidWhileItIsSigned(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 301)), c.Alice, c.Bob)
	unsigned, err := c.tracker.ProposeCancellation(t.Context(), r, payer.Terms{})
	c.must(err)
	o := c.open(c.approved(unsigned, c.Alice))

	c.sendUntil(r, 1)
	signing, err := o.Prepare(t.Context(), "stop.json", "", payer.Terms{Signer: payer.KeySigner(c.Bob.Key, c.Acme.Address)})
	c.must(err)
	c.must(signing.Approve(t.Context()))
	if !o.IsSendable() {
		t.Fatalf("the cancellation has all approvals, and is %s: %v", o.Status, o.Err())
	}

	c.must(o.Send(t.Context(), payer.Terms{}, nil))
	c.is(r, request.Cancelled, 100)
	c.hasPaid(100)
}

func TestAPaidRunCannotBeCancelled(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	cancellation := c.cancellation(r)
	c.send(t.Context(), r, payer.Paid)

	c.is(cancellation, request.Replaced, 0)
	c.send(t.Context(), cancellation, payer.Refused)
}

// namelessCancellation is that of a run on protocol version 3: a file for its name, and one for each deal.
func (c *company) namelessCancellation(run *request.Request) *request.Request {
	c.t.Helper()
	model := c.cancellation(run).Files()[0]
	model.Tx.Name, model.Approvals = nil, nil
	files := []*approval.File{model}
	for _, deal := range run.Files() {
		file := *model
		file.Tx.Nonce = deal.Tx.Nonce
		files = append(files, &file)
	}
	r, err := request.New(run.Name(), files...)
	c.must(err)
	return c.approved(r, c.Alice, c.Bob)
}

func TestANamelessCancellationHasFailedIfAnyTicketOfThePaymentHasPaid(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.nameless("may", c.rows(1, 2)), c.Alice, c.Bob)
	cancellation := c.namelessCancellation(r)
	c.solo.Commit(cancellation.Files()[0].Signed())
	c.solo.Commit(r.Files()[0].Signed())

	c.is(cancellation, request.Replaced, 0)
	c.send(t.Context(), cancellation, payer.Refused)
}

func TestANamelessRunEndsAtACancelledDealOnlyAfterTheDealsBeforeIt(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.nameless("may", c.rows(1, 201)), c.Alice, c.Bob)
	c.solo.Commit(c.namelessCancellation(r).Files()[2].Signed())

	c.is(r, request.Complete, 0)
	c.send(t.Context(), r, payer.Unknown)
	c.is(r, request.Cancelled, 100)
	c.hasPaid(100)
}

func TestARunStopsIfASinglePaymentHasUsedItsName(t *testing.T) {
	t.Parallel()
	for _, plan := range []func(*company, string, []payroll.Row) *request.Request{(*company).run, (*company).nameless} {
		c := newCompany(t)
		run := c.approved(plan(c, "may", c.rows(1, 101)), c.Alice, c.Bob)
		payment := c.approved(c.single("may", httpapitest.Deal(c.Acme.Gives(c.Worker, 7, c.EuroID, ""))), c.Alice, c.Bob)
		if !run.Competes(payment) || !payment.Competes(run) {
			t.Error("the run and the payment could wait together")
		}

		c.send(t.Context(), payment, payer.Paid)
		c.is(run, request.Replaced, 0)
		c.send(t.Context(), run, payer.Refused)
		c.hasPaid(7)
	}
}

func TestARunWaitsWhileASinglePaymentOfItsNameIsPending(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	run := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	payment := c.approved(c.single("may", httpapitest.Deal(c.Acme.Gives(c.Worker, 7, c.EuroID, ""))), c.Alice, c.Bob)
	c.holdsBlocks = true
	_, err := c.engine.Nodes().Put(t.Context(), payment.Files()[0].Signed(), 0)
	c.must(err)

	c.is(payment, request.Pending, 0)
	c.send(t.Context(), run, payer.Unknown)
	c.hasPaid(7)
}

func TestARunContinuesAfterANamelessDealThatWasPaidUnderItsOwnName(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	first := c.nameless("may", c.rows(1, 100)).Files()[0]
	first.Tx.Nonce = settlement.NameOf(first.Genesis, "may").Ticket()
	single, err := request.New("may", first)
	c.must(err)
	c.send(t.Context(), c.approved(single, c.Alice, c.Bob), payer.Paid)

	r := c.run("may", c.rows(1, 101))
	c.is(r, request.Incomplete, 100)
	c.send(t.Context(), c.approved(r, c.Alice, c.Bob), payer.Paid)
	c.hasPaid(101)
}

func TestARequestMustHaveExactlyTheDealsOfItsField(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	run, other := c.run("may", c.rows(1, 201)).Files(), c.run("may", c.rows(2, 202)).Files()
	bare := c.nameless("may", c.rows(1, 201)).Files()
	single := c.single("may#1", httpapitest.Deal(c.Acme.Gives(c.Worker, 7, c.EuroID, ""))).Files()

	for what, files := range map[string][]*approval.File{
		"a deal is hidden":            run[:2],
		"a deal of another version":   {run[0], other[1], run[2]},
		"a deal without the field":    {run[0], bare[1], run[2]},
		"a deal with the field":       {bare[0], run[1], bare[2]},
		"a single payment for a deal": single,
	} {
		if _, err := request.New("may", files...); err == nil {
			t.Errorf("%s: the request is accepted", what)
		}
	}
}
