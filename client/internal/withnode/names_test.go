package withnode_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// route is one way to pay the wage under a name.
type route func(o *office, name string) (*client.Receipt, error)

var routes = map[string]route{
	"Pay with a new connection": func(o *office, name string) (*client.Receipt, error) {
		net := must(client.Connect(o.t.Context(), o.net.Node().Address()))
		defer net.Close()
		return net.Pay(o.t.Context(), o.solo.Faucet, name, wage, nil)
	},
	"PayDeal with a known chain": func(o *office, name string) (*client.Receipt, error) {
		o.lookup("any")
		return o.net.PayDeal(o.t.Context(), client.KeySigner(o.solo.Faucet), name, o.deal(), nil)
	},
	"Send": func(o *office, name string) (*client.Receipt, error) {
		return o.net.Send(o.t.Context(), o.fileOf(name, o.named(name, wage.Amount)))
	},
	"Send of a nameless file": func(o *office, name string) (*client.Receipt, error) {
		return o.net.Send(o.t.Context(), o.file(name))
	},
}

func onEveryRoute(t *testing.T, test func(t *testing.T, o *office, pay route)) {
	for name, pay := range routes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newOffice(t), pay)
		})
	}
}

func TestANewPaymentHasTheFieldOfItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paid := o.solo.TxAt(must(o.pay("wages", nil)).Height, 0).Tx
	if len(paid.Name) == 0 {
		t.Error("it is nameless")
	}
	expectError(t, settlement.CheckField(o.net.Genesis(), "wages", &paid), nil)
}

func TestTheRecordOfANameDecidesAlsoAfterPruning(t *testing.T) {
	t.Parallel()
	onEveryRoute(t, func(t *testing.T, o *office, pay route) {
		id := o.commit(o.named("paid", wage.Amount))
		o.commit(o.named("other", 6))
		o.commit(o.run("run", 1)[0])
		o.commit(o.run("stopped run", 2)[0])
		expectOnly(t, o.cancel("stopped run", nil), client.ErrPaid)
		expectError(t, o.cancel("cancelled", nil), nil)

		for range 2 {
			receipt, err := pay(o, "paid")
			expectReceipt(t, receipt, err, id)
			expectOnly(t, errorOf(pay(o, "cancelled")), client.ErrCancelled)
			for _, name := range []string{"other", "run", "stopped run"} {
				expectOnly(t, errorOf(pay(o, name)), client.ErrOtherPayment)
			}
			o.solo.Prune(o.solo.Forge())
		}
		o.expectPaid(3*wage.Amount + 6)
	})
}

func TestARetryAfterPruningWaitsForNoNodeThatIsDown(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.withRecovery(newChain(t)) // its second node stays down
	first := must(o.pay("wages", nil))
	o.commit(o.payment("old run#1", wage.Amount))
	o.solo.Prune(o.solo.Forge())

	receipt, err := o.pay("wages", nil)
	expectReceipt(t, receipt, err, first.ID)
	expectOnly(t, errorOf(o.pay("old run", nil)), client.ErrOtherPayment)
}

func TestANamelessTransactionWithEitherTicketDecides(t *testing.T) {
	t.Parallel()
	onEveryRoute(t, func(t *testing.T, o *office, pay route) {
		o.commit(o.cancellation("paid#1"))
		id := o.commit(o.payment("paid", wage.Amount))
		receipt, err := pay(o, "paid")
		expectReceipt(t, receipt, err, id)

		o.commit(o.payment("other", 6))
		o.commit(o.payment("run#1", wage.Amount))
		o.commit(o.cancellation("both"))
		o.commit(o.payment("both#1", wage.Amount))
		o.commit(o.cancellation("cancelled"))
		o.commit(o.cancellation("cancelled run#1"))
		for name, want := range map[string]error{
			"other": client.ErrOtherPayment, "run": client.ErrOtherPayment, "both": client.ErrOtherPayment,
			"cancelled": client.ErrCancelled, "cancelled run": client.ErrCancelled,
		} {
			expectOnly(t, errorOf(pay(o, name)), want)
		}
		o.expectPaid(3*wage.Amount + 6)
	})
}

func TestAPendingNamelessRunMakesTheOutcomeUnknown(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.submit(o.payment("wages#1", wage.Amount))

	expectOnly(t, errorOf(o.pay("wages", nil)), client.ErrOutcomeUnknown)
	expectOnly(t, errorOf(o.net.Send(t.Context(), o.file("wages"))), client.ErrOutcomeUnknown)
	o.expectNothingSent()
}

func TestTheOtherTicketGivesNoVerdictWhileAStoredTransactionIsValid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.cancellation("cancelled#1"))
	o.commit(o.payment("other#1", 6))

	for name, verdict := range map[string]error{"cancelled": client.ErrCancelled, "other": client.ErrOtherPayment} {
		tx := o.payment(name, wage.Amount)
		tx.ValidUntil = o.solo.Tip() + 1
		box := o.holding(name, tx)
		expectOnly(t, errorOf(o.pay(name, box)), client.ErrOutcomeUnknown)

		o.solo.Forge()
		expectOnly(t, errorOf(o.pay(name, box)), verdict)
	}
	o.expectNothingSent()
}

func TestANamelessFirstDealIsStoppedByThePaymentOfItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.named("wages", wage.Amount))

	expectOnly(t, errorOf(o.net.Send(t.Context(), o.file("wages#1"))), client.ErrOtherPayment)
	expectOnly(t, o.approve(o.file("wages#1")), client.ErrOtherPayment)
	expectOnly(t, errorOf(o.pay("wages#1", o.holding("wages#1", o.payment("wages#1", wage.Amount)))), client.ErrOutcomeUnknown)
	o.expectNothingSent()
}

func TestTwoNamesWithOneTicketAreTwoPayments(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.run("wages", 2)[1])
	expectError(t, o.cancel("rent", nil), nil)

	// A nameless transaction cannot have a record of its own behind that of the run.
	expectOnly(t, errorOf(o.net.Send(t.Context(), o.file("wages#2"))), client.ErrOtherPayment)

	for _, name := range []string{"wages#2", "rent#1"} {
		if got := o.lookup(name); got.Status != client.StatusUnused {
			t.Errorf("%s is %+v, want unused", name, got)
		}
		first := must(o.pay(name, nil))
		receipt, err := o.pay(name, nil)
		expectReceipt(t, receipt, err, first.ID)
	}

	must(o.pay("tax#1", nil))
	must(o.pay("tax", nil))
	o.expectPaid(5 * wage.Amount)
}

func TestNothingIsSentIfTheFirstReadFails(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.hideTickets.Store(true)

	expectOnly(t, errorOf(o.pay("wages", nil)), client.ErrOutcomeUnknown)
	expectOnly(t, errorOf(o.net.Send(t.Context(), o.file("wages"))), client.ErrOutcomeUnknown)
	expectOnly(t, o.cancel("wages", nil), client.ErrOutcomeUnknown)
	o.expectNothingSent()
}

func TestACallReadsTheNameAfterEveryFailure(t *testing.T) {
	t.Parallel()
	for name, pay := range map[string]func(context.Context, *office, string) (*client.Receipt, error){
		"of the signer": func(ctx context.Context, o *office, name string) (*client.Receipt, error) {
			return o.net.PayWith(ctx, stuckSigner{client.KeySigner(o.solo.Faucet), func() {}}, name, wage, nil)
		},
		"of the submission": func(ctx context.Context, o *office, name string) (*client.Receipt, error) {
			o.answerSubmissions(refusing(chain.RefusedBalance))
			return o.net.Pay(ctx, o.solo.Faucet, name, wage, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			first := must(o.pay("paid", nil))
			receipt, err := pay(t.Context(), o, "paid")
			expectReceipt(t, receipt, err, first.ID)
			expectRefusal(t, errorOf(pay(t.Context(), o, "unused")), "unused")

			other := o.named("pending", 6)
			o.submit(other)
			expectOnly(t, errorOf(pay(t.Context(), o, "pending")), client.ErrOutcomeUnknown)

			o.hideTickets.Store(true)
			expectOnly(t, errorOf(pay(t.Context(), o, "unused")), client.ErrOutcomeUnknown)
		})
	}
}

func TestACallReadsTheNameIfItsAssetIsNotConfirmed(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	number, euros := o.solo.Issue(o.solo.Faucet, "EURB", 2, chain.ControlNone)
	payment := client.Payment{To: wage.To, Asset: euros, Amount: 1250}
	first := must(o.net.Pay(t.Context(), o.solo.Faucet, "paid", payment, nil))

	payment.Asset = chain.AssetName{Name: "USDB", ID: number}.String()
	receipt, err := o.net.Pay(t.Context(), o.solo.Faucet, "paid", payment, nil)
	expectReceipt(t, receipt, err, first.ID)
	expectRefusal(t, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "unused", payment, nil)), "asset")
}

func TestARefusalIsUnknownOnceANodeHasAcceptedThePaymentFromTheConnection(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.answerSubmissions(o.withholding, refusing(chain.RefusedBalance), refusing(chain.RefusedBalance))
	for range 2 {
		expectOnly(t, errorOf(o.pay("wages", nil)), client.ErrOutcomeUnknown)
	}
	must(o.pay("wages", nil))
	o.expectPaid(wage.Amount)
}

func TestAPaymentThatAnotherMachineOvertakesHasItsResult(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for name, c := range map[string]struct {
		rival *chain.Tx
		want  error
	}{
		"same":      {o.named("same", wage.Amount), nil},
		"other":     {o.named("other", 6), client.ErrOtherPayment},
		"old run":   {o.payment("old run#1", 6), client.ErrOtherPayment},
		"cancelled": {o.cancellation("cancelled"), client.ErrCancelled},
	} {
		o.answerSubmissions(o.overtakenBy(c.rival))
		expectOnly(t, errorOf(o.pay(name, nil)), c.want)
	}
	o.expectPaid(wage.Amount + 12)
}

func TestOnlyTheFeeChangesIfTheRememberedOneIsTooLow(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
	var isMisled atomic.Bool
	sent := make(chan chain.Tx, 3)
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			body := must(io.ReadAll(r.Body))
			r.Body = io.NopCloser(bytes.NewReader(body))
			var request api.CreateRequest
			expectError(t, json.Unmarshal(body, &request), nil)
			sent <- must(chain.DecodeTx(must(hex.DecodeString(*request.Transaction)))).Tx
		}
		if !isMisled.Swap(false) {
			node.ServeHTTP(w, r)
			return
		}
		answer := httptest.NewRecorder()
		node.ServeHTTP(answer, r)
		invent(w, r, node, http.StatusOK, strings.Replace(answer.Body.String(), `"minFee":"1000"`, `"minFee":"500"`, 1))
	}))
	isMisled.Store(true)
	o.lookup("any")

	receipt := must(o.pay("wages", nil))
	want := <-sent
	want.Fee *= 2
	if receipt.ID != want.ID() {
		t.Errorf("it is paid by %+v, want %+v", o.solo.TxAt(receipt.Height, 0).Tx, want)
	}
}
