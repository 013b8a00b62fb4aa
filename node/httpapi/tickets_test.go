package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func ticketPath(account chain.Address, ticket uint64) string {
	return fmt.Sprintf("/accounts/%s/tickets/%d", account, ticket)
}

func newVersion3World(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, httpapi.Options{})
	w.Upgrade()
	return w
}

// ticketTransfer is a transfer of the faucet with the first ticket. It is valid for the next block.
func (w *world) ticketTransfer(amount, fee uint64) []byte {
	return w.Sign(w.Faucet, chain.Tx{
		Kind: chain.TxTransfer, Nonce: chain.FirstTicket, To: w.Spare, Amount: amount, Fee: fee, ValidUntil: w.Tip() + 1,
	})
}

// wantOutcome checks an outcome as the API sends it, and that the client accepts it.
func (w *world) wantOutcome(raw []byte, status string, payAgain bool) api.Outcome {
	w.t.Helper()
	o := w.outcome(raw, "")
	if o.Status != status || o.PayAgain != payAgain {
		w.t.Fatalf("got %+v, want %s with payAgain %t", o, status, payAgain)
	}

	read, err := w.client().Put(w.t.Context(), raw, 0)
	if err != nil || !reflect.DeepEqual(*read, o) {
		w.t.Fatalf("the client reads %+v, %v, want %+v", read, err, o)
	}
	return o
}

// wantTicket is the same for the state of the faucet's first ticket.
func (w *world) wantTicket(status string) {
	w.t.Helper()
	w.get(ticketPath(w.Faucet.Public(), chain.FirstTicket)).is(http.StatusOK, &api.Ticket{})
	got, err := w.client().Ticket(w.t.Context(), w.Faucet.Public(), chain.FirstTicket, false)
	if err != nil || got.Status != status {
		w.t.Fatalf("the ticket is %+v, %v, want %s", got, err, status)
	}
}

func TestATicketStaysFinalAfterItsExpiryAndAfterPruning(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	raw := w.ticketTransfer(5, 1000)
	w.wantTicket(api.TicketUnused)
	w.wantOutcome(raw, api.OutcomePending, false)
	w.wantTicket(api.TicketPending)

	height := w.Forge()
	w.Forge()
	o := w.wantOutcome(raw, api.OutcomeFinal, false)
	if o.Transaction == nil || o.Transaction.Height != height {
		t.Errorf("after its expiry: %+v", o)
	}
	w.wantTicket(api.TicketUsed)

	w.Prune(height + 1)
	o = w.wantOutcome(raw, api.OutcomeFinal, false)
	if o.UsedBy == nil || *o.UsedBy != (api.UsedBy{Id: o.Id, Height: height}) {
		t.Errorf("after pruning: %+v", o)
	}
	w.wantTicket(api.TicketUsed)
}

func TestAnUnusedTicketExpiresAndMayBeSignedAgain(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	first := w.ticketTransfer(5, 1000)
	w.wantOutcome(first, api.OutcomePending, false)

	w.ForgeWith(nil)
	w.wantOutcome(first, api.OutcomeExpired, true)
	w.wantTicket(api.TicketUnused)

	w.Commit(w.ticketTransfer(5, 1000))
	w.wantOutcome(first, api.OutcomeReplaced, false)
}

func TestAReplacedTicketNeverHasPayAgainOrBy(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	raw := w.ticketTransfer(5, 1000)
	rival := w.wantOutcome(w.ticketTransfer(6, 5000), api.OutcomePending, false).Id
	o := w.wantOutcome(raw, api.OutcomePending, false)
	if o.By != nil {
		t.Errorf("while the rival waits: %+v", o)
	}

	height := w.Forge()
	o = w.wantOutcome(raw, api.OutcomeReplaced, false)
	if o.By != nil || o.UsedBy.Id != rival || o.UsedBy.Transaction.Tx.Amount != 6 {
		t.Errorf("after the block: %+v", o)
	}

	w.Prune(w.Forge())
	o = w.wantOutcome(raw, api.OutcomeReplaced, false)
	if o.By != nil || *o.UsedBy != (api.UsedBy{Id: rival, Height: height}) {
		t.Errorf("after pruning: %+v", o)
	}
}

func TestOnlyATicketHasAState(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.get(ticketPath(w.Spare, chain.LastTicket)).is(http.StatusOK, nil)
	for _, nonce := range []uint64{1, chain.FirstTicket - 1, chain.LastTicket + 1} {
		w.ask(http.MethodGet, httpapi.BasePath+ticketPath(w.Spare, nonce), "", false).fails(api.CodeBadParameter)
	}
}

func TestAReplacementThatSharesAPaymentForbidsPayingAgain(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	wage := m.Bank.Gives(m.Worker, 5, chain.POS, "wage")
	deposit := m.Bank.Gives(m.Acme, 7, m.EuroID, "")
	transfer := func(memo string) chain.Tx {
		return chain.Tx{Kind: chain.TxTransfer, To: m.Worker.Address, Amount: 5, Memo: []byte(memo)}
	}

	// The search for the nonce has to pass tickets, transfers and deals.
	w.Commit(w.ticketTransfer(1, 1000), w.Approve(transfer("earlier"), m.Bank.Own()))
	final := w.TxAt(w.Commit(w.Approve(httpapitest.Deal(wage, deposit), m.Bank.Own())), 0).Tx
	w.Commit(w.Approve(transfer("later"), m.Bank.Own()))

	for name, c := range map[string]struct {
		tx       chain.Tx
		payAgain bool
	}{
		"a corrected payroll":  {httpapitest.Deal(m.Bank.Gives(m.Worker, 6, chain.POS, "wage"), deposit), false},
		"a part as a transfer": {transfer("wage"), false},
		"another memo":         {transfer("bonus"), true},
		"another asset":        {httpapitest.Deal(m.Bank.Gives(m.Worker, 5, m.EuroID, "wage")), true},
	} {
		c.tx.Nonce = final.Nonce
		o := w.outcome(w.Approve(c.tx, m.Bank.Own()), "")
		if o.Status != api.OutcomeReplaced || o.PayAgain != c.payAgain || o.By == nil || o.By.Id != final.ID() {
			t.Errorf("%s: got %+v, want replaced with payAgain %t", name, o, c.payAgain)
		}
	}
}

// finalMeanwhile is a node that gets a block with a transaction while its pool checks the same one.
type finalMeanwhile struct{ *world }

func (f finalMeanwhile) Chain() httpapi.Chain { return f }

func (f finalMeanwhile) Submit(_ context.Context, raw []byte) (chain.Hash, error) {
	f.ForgeWith([][]byte{raw})
	return chain.Hash{}, chain.Refuse(chain.RefusedNotAgreed, "the block has also changed the keys")
}

func TestATransactionThatBecomesFinalDuringTheRequestIsNotRefused(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serveBackend(finalMeanwhile{w}, httpapi.Options{})
	w.wantOutcome(w.ticketTransfer(5, 1000), api.OutcomeFinal, false)
}
