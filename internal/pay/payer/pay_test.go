package payer_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/settlement"
)

// desk uses one engine for many orders, as a server does.
type desk struct {
	*payer.Engine
	t     *testing.T
	solo  *httpapitest.Solo
	node  string
	terms payer.Terms
}

func newDesk(t *testing.T) *desk {
	t.Helper()
	d := newDeskWithoutBlocks(t)
	d.solo.UpgradeToVersion4()
	return d
}

func (d *desk) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) connect(box payer.Outbox) {
	d.t.Helper()
	nodes, err := client.NewFailover(nil, d.node)
	d.must(err)
	d.t.Cleanup(nodes.Close)
	d.Engine, err = payer.Connect(d.t.Context(), payer.Config{Nodes: nodes, Outbox: box}, payer.Subject{})
	d.must(err)
}

// nonceKind is the kind of nonce that an order gets.
type nonceKind int

const (
	// byNonce stores a name with an ordinary nonce, as in the outboxes of releases up to 0.10.0.
	byNonce nonceKind = iota
	byTicket
	asDeal
)

func (d *desk) order(name string, by nonceKind) payer.Order {
	tx := chain.Tx{Kind: chain.TxTransfer, To: d.solo.Spare, Amount: 5}
	order := payer.Order{Name: name, Tx: tx, Reusable: by == byNonce, Terms: d.terms}
	order.InPayroll = by == asDeal
	return order
}

func (d *desk) pay(order payer.Order, want payer.Outcome) payer.Result {
	d.t.Helper()
	result := d.Pay(patient(d.t.Context()), order)
	if result.Outcome != want {
		d.t.Fatalf("paying %s: got %s (%v), want %s", order.Name, result.Outcome, result.Err, want)
	}
	return result
}

func (d *desk) nameIs(name string, want payer.NameState) {
	d.t.Helper()
	status, err := d.Lookup(patient(d.t.Context()), d.terms.Signer.Account, name)
	d.must(err)
	if got := status.State(); got != want {
		d.t.Fatalf("the name %s is %s, want %s", name, got, want)
	}
}

var routes = []nonceKind{byNonce, byTicket}

// patient keeps a busy machine from making a node late.
func patient(ctx context.Context) context.Context {
	return connection.WithFirstTimeout(ctx, time.Minute)
}

func TestConcurrentOrdersPayEachNameOnce(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	names := []string{"a", "b", "c", "d"}

	var calls sync.WaitGroup
	for i, name := range names {
		for range 4 {
			calls.Go(func() { d.Pay(t.Context(), d.order(name, routes[i%2])) })
		}
	}
	calls.Wait()
	d.solo.Forge()

	for _, name := range names {
		d.pay(d.order(name, byTicket), payer.Paid)
	}
	d.solo.Forge()
	recipient, err := d.Nodes().Account(t.Context(), d.solo.Spare, false)
	d.must(err)
	if want := api.Units(5 * len(names)); recipient.Balance != want {
		t.Errorf("the recipient has %d, want %d", recipient.Balance, want)
	}
}

func TestANameHasTheSameStatesWithEitherNonce(t *testing.T) {
	t.Parallel()
	for _, route := range routes {
		d := newDesk(t)
		tooMuch := d.order("refused", route)
		tooMuch.Tx.Amount = 5000 * chain.UnitsPerPOS
		d.pay(tooMuch, payer.Refused)
		d.nameIs("refused", payer.NameUnused)

		d.nameIs("rent", payer.NameUnused)
		d.pay(d.order("rent", route), payer.Pending)
		d.nameIs("rent", payer.NamePending)
		d.pay(d.order("mistake", route), payer.Pending)
		d.must(d.Cancel(t.Context(), payer.Target{Label: "mistake"}, d.terms).Err)
		d.solo.Forge()

		d.nameIs("rent", payer.NamePaid)
		d.nameIs("mistake", payer.NameCancelled)
		d.pay(d.order("mistake", route), payer.Cancelled)
		if late := d.Cancel(t.Context(), payer.Target{Label: "rent"}, d.terms); late.Outcome != payer.Paid || late.Err == nil {
			t.Errorf("a late cancellation: got %s (%v), want paid with an error", late.Outcome, late.Err)
		}
	}
}

func TestOneTransactionDoesNotPayTwoNames(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	order := d.order("a", byNonce)
	order.Nonce, order.Expiry.Given = 1, true
	d.pay(order, payer.Pending)
	d.solo.Forge()
	d.pay(order, payer.Paid)

	order.Name = "b"
	d.refuses(order, "the very same transaction")
}

func TestAProposalWaitsUntilItIsSent(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	order := d.order("rent", byTicket)
	order.ProposeAs = "the rent"
	proposal := d.pay(order, payer.Proposed).Proposal
	d.must(proposal.SignAsAuthor(t.Context()))
	d.solo.Forge()
	d.nameIs("rent", payer.NameAwaitsApproval)

	_, result := proposal.Send(t.Context())
	d.must(result.Err)
	d.solo.Forge()
	d.nameIs("rent", payer.NamePaid)
}

func TestAPayrollIsPartlyPaidUntilItsLastDeal(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	payDeal := func(index, rows int) {
		order := payer.Order{Name: settlement.DealName("wages", index), Terms: d.terms}
		order.InPayroll = true
		row := chain.Part{From: d.terms.Signer.Account, To: d.solo.Spare, Amount: 5}
		payer.SetPayments(&order.Tx, slices.Repeat([]chain.Part{row}, rows))
		d.pay(order, payer.Pending)
	}

	payDeal(0, chain.MaxParts)
	d.nameIs("wages", payer.NamePending)
	d.solo.Forge()
	d.nameIs("wages", payer.NamePartlyPaid)
	payDeal(1, 2)
	d.solo.Forge()
	d.connect(payer.Outbox{None: true})
	d.nameIs("wages", payer.NamePaid)
}

func TestOnlyATicketPaysANameWithoutAnOutbox(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	d.connect(payer.Outbox{None: true})
	d.pay(d.order("rent", byNonce), payer.Refused)
	d.pay(d.order("rent", byTicket), payer.Pending)
}
