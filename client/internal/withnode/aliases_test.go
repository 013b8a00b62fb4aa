package withnode_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// path is one way to pay the wage under a name.
type path func(o *office, name string) (*client.Receipt, error)

var paths = map[string]path{
	"Pay without an outbox": func(o *office, name string) (*client.Receipt, error) {
		return o.net.Pay(o.t.Context(), o.solo.Faucet, name, wage, nil)
	},
	"Pay with a new outbox": func(o *office, name string) (*client.Receipt, error) {
		return o.pay(name, o.newOutbox())
	},
	"PayWith with a custom outbox": func(o *office, name string) (*client.Receipt, error) {
		return o.net.PayWith(o.t.Context(), client.KeySigner(o.solo.Faucet), name, wage, &table{rows: map[string][]byte{}})
	},
	"PayDeal": func(o *office, name string) (*client.Receipt, error) {
		return o.net.PayDeal(o.t.Context(), client.KeySigner(o.solo.Faucet), name, o.deal(), nil)
	},
	"Send": func(o *office, name string) (*client.Receipt, error) {
		return o.net.Send(o.t.Context(), o.file(name))
	},
}

func onEveryPath(t *testing.T, test func(t *testing.T, o *office, pay path)) {
	for name, pay := range paths {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newOffice(t), pay)
		})
	}
}

func TestAUsedTicketOfTheNameOrAnAliasDecides(t *testing.T) {
	t.Parallel()
	onEveryPath(t, func(t *testing.T, o *office, pay path) {
		for name, used := range map[string]string{"a": "a", "b": "b#1", "d\r": "d", " e": "e#1"} {
			id := o.commit(o.payment(used, wage.Amount))
			receipt, err := pay(o, name)
			expectReceipt(t, receipt, err, id)
		}

		o.commit(o.cancellation("cancelled#1"))
		_, err := pay(o, "cancelled")
		expectOnly(t, err, client.ErrCancelled)
		if strings.Contains(fmt.Sprint(err), "#1") {
			t.Errorf("the error %q names a deal", err)
		}

		o.commit(o.payment("other#1", 6))
		_, err = pay(o, "other")
		expectOnly(t, err, client.ErrOtherPayment)

		o.solo.Prune(o.solo.Forge())
		_, err = pay(o, "b")
		expectOnly(t, err, client.ErrOutcomeUnknown)
		o.expectNothingSent()
	})
}

func TestAPendingAliasIsAwaitedOnlyIfItMakesTheSamePayments(t *testing.T) {
	t.Parallel()
	onEveryPath(t, func(t *testing.T, o *office, pay path) {
		o.submit(o.payment("other#1", 6))
		_, err := pay(o, "other")
		expectOnly(t, err, client.ErrOutcomeUnknown)
		o.expectNothingSent()

		id := o.submit(o.payment("same#1", wage.Amount))
		o.forgeFirst.Store(true)
		receipt, err := pay(o, "same")
		expectReceipt(t, receipt, err, id)
		o.expectPaid(6 + wage.Amount)
	})
}

func TestNothingIsSentIfTheTicketsCannotBeRead(t *testing.T) {
	t.Parallel()
	onEveryPath(t, func(t *testing.T, o *office, pay path) {
		o.hideTickets.Store(true)
		_, err := pay(o, "wages")
		expectOnly(t, err, client.ErrOutcomeUnknown)
		o.expectNothingSent()
	})
}

func TestALaterDealOfAPayrollIsAPaymentOfItsOwn(t *testing.T) {
	t.Parallel()
	onEveryPath(t, func(_ *testing.T, o *office, pay path) {
		o.commit(o.payment("wages#2", wage.Amount))
		must(pay(o, "wages"))
		o.expectPaid(2 * wage.Amount)
	})
}

func TestTheOwnTicketPrecedesAnAliasAndAUsedAliasAPendingOne(t *testing.T) {
	t.Parallel()
	onEveryPath(t, func(t *testing.T, o *office, pay path) {
		o.commit(o.cancellation("a#1"))
		id := o.commit(o.payment("a", wage.Amount))
		receipt, err := pay(o, "a")
		expectReceipt(t, receipt, err, id)

		id = o.commit(o.payment("b#1", wage.Amount))
		o.submit(o.payment("b", 6))
		receipt, err = pay(o, "b ")
		expectReceipt(t, receipt, err, id)
	})
}

func TestAnAliasGivesNoVerdictWhileAStoredTransactionIsValid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.cancellation("cancelled#1"))
	o.commit(o.payment("other#1", 6))

	for name, verdict := range map[string]error{"cancelled": client.ErrCancelled, "other": client.ErrOtherPayment} {
		tx := o.payment(name, wage.Amount)
		tx.ValidUntil = o.solo.Tip() + 1
		box := o.holding(name, tx)
		_, err := o.pay(name, box)
		expectOnly(t, err, client.ErrOutcomeUnknown)

		o.solo.Forge()
		_, err = o.pay(name, box)
		expectOnly(t, err, verdict)
	}

	box := o.holding("cancelled", o.payment("cancelled", wage.Amount))
	expectOnly(t, o.cancel("cancelled", box), client.ErrOutcomeUnknown)
	o.expectNothingSent()
}

func TestCancelReportsAUsedAlias(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.payment("paid#1", wage.Amount))
	o.commit(o.cancellation("cancelled#1"))

	expectOnly(t, o.cancel("paid", nil), client.ErrPaid)
	for name, want := range map[string]error{"paid": client.ErrPaid, "cancelled": client.ErrCancelled} {
		_, err := o.net.ProposeCancellation(t.Context(), name, o.from)
		expectOnly(t, err, want)
	}
	_, err := o.net.ProposeCancellations(t.Context(), "paid", o.from)
	expectOnly(t, err, client.ErrPaid)
	o.expectNothingSent()

	expectError(t, o.cancel("cancelled", nil), nil)
	o.expectOwnTicketCancelled("cancelled")
}

func TestFilesCancelEveryTicketAndFirstThatOfAPendingAlias(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.submit(o.payment("a#1", wage.Amount))

	for _, file := range must(o.net.ProposeCancellations(t.Context(), "a", o.from)) {
		expectError(t, o.approve(file), nil)
		must(o.net.Send(t.Context(), file))
	}
	o.expectOwnTicketCancelled("a")
	o.expectOwnTicketCancelled("a#1")
	if files := must(o.net.ProposeCancellations(t.Context(), "a", o.from)); len(files) > 0 {
		t.Errorf("a cancelled name has %d files", len(files))
	}
}

func (o *office) expectOwnTicketCancelled(name string) {
	o.t.Helper()
	if got := o.lookup(name); got.Status != client.StatusCancelled || got.Name != name {
		o.t.Errorf("%q is %+v, want that its own ticket is cancelled", name, got)
	}
}

func TestACancellationTakesTheTicketOfAPendingAlias(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.submit(o.payment("a#1", wage.Amount))
	expectError(t, o.cancel("a", nil), nil)

	o.submit(o.payment("b#1", wage.Amount))
	file := must(o.net.ProposeCancellation(t.Context(), "b", o.from))
	expectError(t, o.approve(file), nil)
	must(o.net.Send(t.Context(), file))

	for _, name := range []string{"a", "a#1", "b#1"} {
		o.expectOwnTicketCancelled(name)
	}
	if got := o.lookup("b"); got.Status != client.StatusCancelled || got.Name != "b#1" {
		t.Errorf("b is %+v, want that its alias is cancelled", got)
	}
	o.expectPaid(0)
}

func TestProposeAndApproveRefuseANameThatIsTaken(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.payment("paid#1", wage.Amount))
	o.commit(o.payment("other#1", 6))
	o.commit(o.cancellation("cancelled#1"))
	o.commit(o.payment("own", wage.Amount))
	o.commit(o.payment("own other", 6))
	o.commit(o.cancellation("own cancelled"))
	o.submit(o.payment("pending#1", wage.Amount))
	o.submit(o.payment("own pending", wage.Amount))

	for name, want := range map[string]error{
		"paid": client.ErrPaid, "other": client.ErrOtherPayment, "cancelled": client.ErrCancelled,
		"own": client.ErrPaid, "own other": client.ErrOtherPayment, "own cancelled": client.ErrCancelled,
		"pending": client.ErrOutcomeUnknown, "own pending": nil,
	} {
		_, err := o.net.Propose(t.Context(), name, o.deal(), 0)
		expectOnly(t, err, want)

		file := o.file(name)
		file.Approvals = nil
		expectOnly(t, o.approve(file), want)
		if signed := len(file.Approvals) > 0; signed != (want == nil) {
			t.Errorf("%s has %d approvals", name, len(file.Approvals))
		}
	}
}

func TestANameWithWhiteSpaceContinuesThePaymentInTheOutbox(t *testing.T) {
	t.Parallel()
	old, current := officeOn(t, httpapitest.New(t)), newOffice(t)
	for o, tx := range map[*office]*chain.Tx{old: old.withNonce(1), current: current.payment("invoice", wage.Amount)} {
		box := o.holding("invoice", tx)
		receipt, err := o.pay("invoice\r", box)
		expectReceipt(t, receipt, err, tx.ID())

		other := wage
		other.Amount++
		_, err = o.net.Pay(t.Context(), o.solo.Faucet, " invoice", other, box)
		expectOnly(t, err, client.ErrOtherPayment)
		expectOnly(t, o.cancel("invoice ", box), client.ErrPaid)
		o.expectPaid(wage.Amount)
	}
}

func TestANameWithWhiteSpaceCancelsThePaymentInTheOutbox(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	box := o.holding("invoice", o.payment("invoice", wage.Amount))

	expectError(t, o.cancel("invoice\n", box), nil)
	_, err := o.pay("invoice", box)
	expectOnly(t, err, client.ErrCancelled)
}

func TestCancellingANameWithWhiteSpaceStopsBothSpellings(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.cancellation("c"))
	expectError(t, o.cancel("a ", nil), nil)
	expectError(t, o.cancel("c#1 ", nil), nil)

	file := must(o.net.ProposeCancellation(t.Context(), "b\r", o.from))
	expectError(t, o.approve(file), nil)
	must(o.net.Send(t.Context(), file))

	for _, name := range []string{"a", "a ", "b", "b\r", "c#1", "c#1 "} {
		_, err := o.pay(name, o.newOutbox())
		expectOnly(t, err, client.ErrCancelled)
	}
}

func TestANameThatIsStoredOrPendingIsCancelledAsWritten(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	expectError(t, o.cancel("a ", o.holding("a ", o.payment("a ", wage.Amount))), nil)

	o.submit(o.payment("b ", wage.Amount))
	if file := must(o.net.ProposeCancellation(t.Context(), "b ", o.from)); file.Name != "b " {
		t.Errorf("the file is for %q, want the name as written", file.Name)
	}
	expectError(t, o.cancel("b ", nil), nil)

	for _, name := range []string{"a ", "b "} {
		o.expectOwnTicketCancelled(name)
	}
}

func TestAFileOrAStoredTransactionOfAFirstDealIsNotPaidAfterItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	id := o.commit(o.payment("wages", wage.Amount))

	receipt, err := o.net.Send(t.Context(), o.file("wages#1"))
	expectReceipt(t, receipt, err, id)
	receipt, err = o.pay("wages#1", o.holding("wages#1", o.payment("wages#1", wage.Amount)))
	expectReceipt(t, receipt, err, id)
	expectOnly(t, o.approve(o.file("wages#1")), client.ErrPaid)
	o.expectNothingSent()
}
