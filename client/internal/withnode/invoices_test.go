package withnode_test

import (
	"errors"
	"net/http"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	nodes "github.com/posnet/posnet/node/httpapi/client"
)

// rent has an invoice, whatever its name.
var rent = client.Payment{To: mill.Public(), Asset: "POS", Amount: 7, Memo: "rent"}

func (o *office) dealOf(payments ...client.Payment) client.Deal {
	deal := client.Deal{For: o.from}
	for _, p := range payments {
		deal.Parts = append(deal.Parts, client.Part{To: p.To, Asset: p.Asset, Amount: p.Amount, Memo: p.Memo, Again: p.Again})
	}
	return deal
}

// namelessRent is the rent as release 0.11.0 signed it.
func (o *office) namelessRent(name string) *chain.Tx {
	tx := o.payment(name, rent.Amount)
	tx.Memo = []byte(rent.Memo)
	return tx
}

func again(p client.Payment) client.Payment {
	p.Again = true
	return p
}

func expectInvoicePaid(t *testing.T, err error) *client.InvoicePaidError {
	t.Helper()
	expectRefusal(t, err, "period or instalment", "Again")
	paid, ok := errors.AsType[*client.InvoicePaidError](err)
	if !ok || nodes.Code(err) != "invoice_paid" {
		t.Fatalf("got %v with the code %q, want a paid invoice", err, nodes.Code(err))
	}
	return paid
}

func TestAPaidInvoiceIsRefusedWithItsPayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	ctx, signer := t.Context(), client.KeySigner(o.solo.Faucet)
	deal := o.dealOf(wage, rent)
	deal.Parts[1].Amount++
	file := must(o.net.Propose(ctx, "February", deal, 0))
	expectError(t, o.approve(file), nil)
	first := must(o.net.Pay(ctx, o.solo.Faucet, "January", rent, nil))

	refusals := func() []error {
		return []error{
			errorOf(o.net.PayDeal(ctx, signer, "February", deal, nil)), errorOf(o.net.Propose(ctx, "February", deal, 0)),
			o.approve(file), errorOf(o.net.Send(ctx, file)),
		}
	}
	for _, err := range refusals() {
		paid := expectInvoicePaid(t, err)
		if paid.Part != 1 || paid.Height != first.Height || paid.ID != first.ID || paid.Amount != rent.Amount || paid.Time.IsZero() {
			t.Errorf("got %#v, want part 1 and the payment %+v", paid, first)
		}
		expectText(t, err, `part 2: the invoice "rent"`, first.ID.String())
	}

	o.solo.Prune(o.solo.Forge())
	for _, err := range refusals() {
		if paid := expectInvoicePaid(t, err); paid.Height != first.Height || !paid.ID.IsZero() {
			t.Errorf("got %#v, want only the height %d", paid, first.Height)
		}
	}
	o.expectPaid(rent.Amount)
}

func TestBothWaysOnWorkUnderTheRefusedName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	pay := func(name string, p client.Payment) error {
		return errorOf(o.net.Pay(t.Context(), o.solo.Faucet, name, p, nil))
	}
	must(o.pay("Rent", nil)) // without a memo, the name is the invoice
	ofMarch := rent
	ofMarch.Memo = "rent, March"

	for name, wayOn := range map[string]client.Payment{"February": again(rent), "March": ofMarch} {
		expectInvoicePaid(t, pay(name, rent))
		for range 2 {
			expectError(t, pay(name, wayOn), nil)
		}
	}
	expectError(t, pay("February", rent), nil)
	o.expectPaid(wage.Amount + 2*rent.Amount)
}

func TestAnApproverSeesWhichPaymentsAreMadeAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.net.Pay(t.Context(), o.solo.Faucet, "January", rent, nil))
	file := must(approval.Parse(must(o.net.Propose(t.Context(), "February", o.dealOf(wage, again(rent)), 0)).Marshal()))

	var got []bool
	for _, p := range client.PaymentsOf(file) {
		got = append(got, p.Again)
	}
	if !slices.Equal(got, []bool{false, true}) {
		t.Errorf("the payments have Again %v, want only the second", got)
	}

	expectError(t, o.approve(file), nil)
	must(o.net.Send(t.Context(), file))
	o.expectPaid(wage.Amount + 2*rent.Amount)
}

func TestAPaidInvoiceEndsATransactionThatANodeMayHaveAccepted(t *testing.T) {
	t.Parallel()
	for name, accept := range map[string]func(*office) answerer{
		"pending": func(o *office) answerer { return o.withholding },
		"a lost answer": func(*office) answerer {
			return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) { w.WriteHeader(http.StatusBadGateway) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.answerSubmissions(accept(o), o.overtakenBy(o.namelessRent("January")))

			expectInvoicePaid(t, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "February", rent, nil)))
			if got := o.lookup("February"); got.Status != client.StatusUnused {
				t.Errorf("the name is %+v, want unused", got)
			}
		})
	}
}

func TestAPaidInvoiceDoesNotEndAnEarlierAttemptWithAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.namelessRent("January"))
	o.answerSubmissions(o.withholding, refusing(chain.RefusedBalance))

	for _, p := range []client.Payment{again(rent), rent} {
		err := errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "February", p, nil))
		expectOnly(t, err, client.ErrOutcomeUnknown)
		if code := nodes.Code(err); code != "" {
			t.Errorf("the error %q has the code %s", err, code)
		}
	}
}

func TestAStoredTransactionWhoseInvoiceIsPaidIsRefusedUntilItHasAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.net.Pay(t.Context(), o.solo.Faucet, "January", rent, nil))
	withNonce := o.namelessRent("March")
	withNonce.Nonce = 1

	for name, tx := range map[string]*chain.Tx{"February": o.namelessRent("February"), "March": withNonce} {
		box := o.holding(name, tx)
		expectInvoicePaid(t, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, name, rent, box)))
		for range 2 {
			must(o.net.Pay(t.Context(), o.solo.Faucet, name, again(rent), box))
		}
	}
	o.expectPaid(3 * rent.Amount)
}
