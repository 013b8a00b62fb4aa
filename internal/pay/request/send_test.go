package request_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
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

func TestARunContinuesAfterACrashAtAnyDeal(t *testing.T) {
	t.Parallel()
	for deals := range int64(3) {
		c := newCompany(t)
		r := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
		c.sendUntil(r, deals+1)
		c.hasPaid(min(int(deals+1)*100, 201))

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

	void := request.Approval{Signer: chain.Signer{Account: c.Acme.Address, Key: c.Alice.Address}, Void: true}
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
	if _, err := c.tryRun("may", c.rows(2, 201)); err == nil || !strings.Contains(err.Error(), "differ from deal may#1") {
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

func TestATicketWhoseTransactionNoNodeHasStopsTheRunWithAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	c.terms.Expiry = payer.Expiry{Given: true, At: 500}
	c.sendUntil(c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob), 1)
	c.solo.Prune(c.solo.Forge())

	c.is(r, request.Unknown, 0)
	c.send(t.Context(), r, payer.Unknown)
	c.hasPaid(100)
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

func TestOneApprovalCancelsTheRestOfARun(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 301)), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	cancellation := c.cancellation(r)
	if cancellation.Competes(r) || !cancellation.SharesName(r) {
		t.Error("a cancellation must be able to wait beside its run")
	}
	c.sendUntil(r, 1) // the second deal comes first

	c.send(t.Context(), cancellation, payer.Paid)
	if o := c.open(cancellation); o.Count(request.Final) != 2 || o.Count(request.Replaced) != 3 {
		t.Errorf("the deals are %+v, want the name and two deals paid, and two cancelled", o.Deals)
	}
	c.send(t.Context(), r, payer.Unknown)
	c.is(r, request.Cancelled, 200)
	c.hasPaid(200)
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

func TestACancellationHasFailedIfAnyTicketOfThePaymentHasPaid(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 2)), c.Alice, c.Bob)
	cancellation := c.cancellation(r)
	c.solo.Commit(cancellation.Files()[0].Signed())
	c.solo.Commit(r.Files()[0].Signed())

	c.is(cancellation, request.Replaced, 0)
	c.send(t.Context(), cancellation, payer.Refused)
}

func TestARunEndsAtACancelledDealOnlyAfterTheDealsBeforeIt(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 201)), c.Alice, c.Bob)
	c.solo.Commit(c.cancellation(r).Files()[2].Signed())

	c.is(r, request.Complete, 0)
	c.send(t.Context(), r, payer.Unknown)
	c.is(r, request.Cancelled, 100)
	c.hasPaid(100)
}

// renamed returns an unsigned run under another name, which only an earlier release may have accepted.
func (c *company) renamed(run *request.Request, name string) *request.Request {
	c.t.Helper()
	files := run.Files()
	for i, file := range files {
		ticket, err := chain.TicketFor(file.Genesis, settlement.DealName(name, i))
		c.must(err)
		file.Tx.Nonce = ticket
	}
	r, err := request.New(name, files...)
	c.must(err)
	return r
}

func TestARunStopsIfAnAliasOfItsNameIsUsed(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"may", "may "} {
		c := newCompany(t)
		run := c.approved(c.renamed(c.run("may", c.rows(1, 101)), name), c.Alice, c.Bob)
		payment := c.approved(c.single("may", httpapitest.Deal(c.Acme.Gives(c.Worker, 7, c.EuroID, ""))), c.Alice, c.Bob)
		if !run.Competes(payment) || !payment.Competes(run) {
			t.Errorf("the run %q and the payment may could wait together", name)
		}

		c.send(t.Context(), payment, payer.Paid)
		c.is(run, request.Replaced, 0)
		c.send(t.Context(), run, payer.Refused)
		c.hasPaid(7)
	}
}

func TestARunWaitsWhileAnAliasOfItsNameIsPending(t *testing.T) {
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

func TestARunContinuesAfterADealThatWasPaidUnderItsOwnName(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	first := c.run("may", c.rows(1, 100)).Files()[0].Tx
	c.send(t.Context(), c.approved(c.single("may", chain.Tx{Kind: first.Kind, Payload: first.Payload}), c.Alice, c.Bob), payer.Paid)

	r := c.run("may", c.rows(1, 101))
	c.is(r, request.Incomplete, 100)
	c.send(t.Context(), c.approved(r, c.Alice, c.Bob), payer.Paid)
	c.hasPaid(101)
}
