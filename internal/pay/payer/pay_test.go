package payer_test

import (
	"context"
	"os"
	"path/filepath"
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
	// asDeal is a deal of a run without the field, as releases up to 0.11.0 signed it.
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

// commitNameless makes a transaction final with the ticket of a name, as a release up to 0.11.0 would.
func (d *desk) commitNameless(name string, tx chain.Tx) {
	tx.Nonce, tx.Fee, tx.ValidUntil = settlement.NameOf(d.Genesis(), name).Ticket(), 200_000, httpapitest.Time+hours
	d.solo.Commit(d.solo.Sign(d.solo.Faucet, tx))
}

// run returns the orders of a run with the field, whose deals have these numbers of rows.
func (d *desk) run(name string, rows ...int) (orders []payer.Order) {
	row := chain.Part{From: d.terms.Signer.Account, To: d.solo.Spare, Amount: 5}
	var txs []*chain.Tx
	for _, count := range rows {
		tx := &chain.Tx{From: row.From}
		payer.SetPayments(tx, slices.Repeat([]chain.Part{row}, count))
		txs = append(txs, tx)
	}
	content := settlement.RunContent(txs)
	for i, tx := range txs {
		settlement.NameOf(d.Genesis(), name).SetDeal(tx, i, len(txs), content, nil)
		order := payer.Order{Name: settlement.DealName(name, i), Tx: *tx, Terms: d.terms}
		order.InPayroll = true
		orders = append(orders, order)
	}
	return orders
}

func (d *desk) report(name string) payer.Report {
	d.t.Helper()
	status, err := d.Lookup(patient(d.t.Context()), d.terms.Signer.Account, name)
	d.must(err)
	return status.Report()
}

func TestARunIsPartlyPaidUntilAllItsDealsAreFinal(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	deals := d.run("wages", chain.MaxParts, chain.MaxParts, 2)
	d.refuses(deals[1], "first deal")
	d.pay(deals[0], payer.Pending)
	d.nameIs("wages", payer.NamePending)
	d.solo.Forge()
	d.pay(deals[2], payer.Pending)
	d.solo.Forge()

	d.connect(payer.Outbox{None: true})
	if r := d.report("wages"); r.Status != payer.NamePartlyPaid || r.Stopped || *r.Payroll.PaidRows != 102 || r.Payroll.UnpaidDeals != 1 {
		t.Errorf("got %+v and %+v, want 102 paid rows and one unpaid deal", r, r.Payroll)
	}
	d.pay(deals[1], payer.Pending)
	d.solo.Forge()
	d.solo.Prune(d.solo.Forge())
	d.nameIs("wages", payer.NamePaid)
}

func TestResumingARunFromAnotherMachineDoesNotCallAPendingDealPaid(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	deals := d.run("wages", chain.MaxParts, 2)
	d.pay(deals[0], payer.Pending)
	d.solo.Forge()
	d.pay(deals[1], payer.Pending)

	d.connect(payer.Outbox{None: true})
	each, whole := d.Resume(t.Context(), []string{"wages"}, d.terms)
	if len(each) != 1 || each[0].Sent.Status != api.OutcomePending || whole.Outcome != payer.Unknown {
		t.Errorf("got %+v (%v), want a pending deal of a partly paid run", each, whole.Err)
	}
}

func TestAStoredNonceIsNotSentOnceAnotherMachineHasUsedItsName(t *testing.T) {
	t.Parallel()
	for want, use := range map[payer.Outcome]func(*desk){
		payer.Paid:    func(d *desk) { d.pay(d.order("rent", byTicket), payer.Pending) },
		payer.Unknown: func(d *desk) { d.must(d.Cancel(t.Context(), payer.Target{Label: "rent", AnyName: true}, d.terms).Err) },
	} {
		old, d := newDesk(t), newDesk(t) // the node of d has never received the stored transaction
		box := payer.Outbox{Dir: t.TempDir()}
		old.connect(box)
		old.pay(old.order("rent", byNonce), payer.Pending)
		use(d)
		d.solo.Forge()

		d.connect(box)
		d.pay(d.order("rent", byTicket), want)
		d.solo.Forge()
		account, err := d.Nodes().Account(t.Context(), d.terms.Signer.Account, false)
		if d.must(err); account.Nonce != 0 {
			t.Errorf("the stored transaction was sent")
		}
	}
}

func TestARunAndASinglePaymentWithTheTicketOfItsDealAreBothPaidFromOneOutbox(t *testing.T) {
	t.Parallel()
	for _, singleFirst := range []bool{true, false} {
		d := newDesk(t)
		orders := append(d.run("X", 2), d.order("X#1", byTicket))
		if singleFirst {
			slices.Reverse(orders)
		}
		for _, order := range orders {
			d.pay(order, payer.Pending)
			d.solo.Forge()
		}

		each, whole := d.Resume(t.Context(), nil, d.terms)
		if len(each) != 2 || whole.Outcome != payer.Paid || each[0].Sent.ID == each[1].Sent.ID {
			t.Errorf("resuming gives %+v (%v), want two payments", each, whole.Err)
		}
		for _, order := range orders {
			d.pay(order, payer.Paid)
		}
		d.nameIs("X", payer.NamePaid)
		d.nameIs("X#1", payer.NamePaid)
	}
}

func TestTheRecordOfANameDecidesAfterPruningAndBeforeTheOutbox(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	box := t.TempDir()
	d.connect(payer.Outbox{Dir: box})
	id := d.pay(d.order("rent", byTicket), payer.Pending).Sent.ID
	d.solo.Forge()
	d.solo.Prune(d.solo.Forge())
	records, _ := filepath.Glob(filepath.Join(box, "tickets", "*.json"))
	d.must(os.WriteFile(records[0], []byte("damaged"), 0o600))

	for _, outbox := range []payer.Outbox{{None: true}, {Dir: box}} {
		d.connect(outbox)
		if sent := d.pay(d.order("rent", byTicket), payer.Paid).Sent; sent.ID != id || !sent.Earlier || !sent.Pruned {
			t.Errorf("got %+v, want the earlier payment %s", sent, id)
		}
		other := d.order("rent", byTicket)
		other.Tx.Amount++
		d.refuses(other, "was used for another payment")
		d.nameIs("rent", payer.NamePaid)
	}
}

func TestOnlyATicketPaysANameWithoutAnOutbox(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	d.connect(payer.Outbox{None: true})
	d.pay(d.order("rent", byNonce), payer.Refused)
	d.pay(d.order("rent", byTicket), payer.Pending)
}
