package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

func newVersion4World(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, httpapi.Options{})
	w.UpgradeToVersion4()
	return w
}

func (w *world) name(text string) httpapitest.Name {
	return httpapitest.Name{Genesis: w.GenesisHash(), Text: text}
}

// bill is a transfer to the spare account.
func (w *world) bill(memo string) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: w.Spare, Amount: 5, Memo: []byte(memo)}
}

// approve completes and signs a transaction of the faucet. Until the next block, the result is the same each time.
func (w *world) approve(tx chain.Tx) []byte { return w.Approve(tx, httpapitest.Signer{Key: w.Faucet}) }

// include makes transactions of the faucet final in a block of another forger, and returns its height.
func (w *world) include(txs ...chain.Tx) uint64 {
	var raws [][]byte
	for _, tx := range txs {
		raws = append(raws, w.approve(tx))
	}
	return w.ForgeWith(raws)
}

func (w *world) wantFinalInBatch(raw []byte) {
	w.t.Helper()
	var got api.BatchOutcomes
	w.putBatch("", raw).is(http.StatusOK, &got)
	if got.Outcomes[0].Status != api.OutcomeFinal {
		w.t.Errorf("in a batch: got %+v, want final", got.Outcomes[0])
	}
}

// provenTicket reads a ticket of the faucet for a name, and verifies its proofs.
func (w *world) provenTicket(ticket uint64, name chain.Tag) *api.Ticket {
	w.t.Helper()
	w.get(ticketPath(w.Faucet.Public(), ticket)+"?proof=true&name="+name.String()).is(http.StatusOK, &api.Ticket{})
	got, err := w.client().TicketOfName(w.t.Context(), w.Faucet.Public(), ticket, name, true)
	require.NoError(w.t, err)
	require.NoError(w.t, client.VerifyTicket(w.GenesisHash(), w.View().Set, got))
	return got
}

// colliding returns a single payment whose tag differs from that of a name only in its last byte, so it has the same ticket.
func colliding(name httpapitest.Name, tx chain.Tx) (_ chain.Tx, tag chain.Tag) {
	tx = name.Single(tx)
	fields, _ := tx.ReadName()
	fields.Tag[len(tag)-1]++
	tx.Name = fields.Encode()
	return tx, fields.Tag
}

func TestATransactionWithANameIsSubmittedAndShownAsJSON(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	tx := w.bill("")
	tx.From, tx.Fee, tx.ValidUntil = w.Faucet.Public(), 1000, 100
	settlement.NameOf(w.name("INV-7").Genesis, "INV-7").SetSingle(&tx, nil)
	signed, err := chain.DecodeTx(w.Sign(w.Faucet, tx))
	require.NoError(t, err)

	body, err := json.Marshal(api.CreateRequest{Signature: &signed.Signature, Tx: &api.TxFields{
		Kind: tx.Kind, From: signed.Tx.From, Nonce: tx.Nonce, To: tx.To, Amount: 5, Fee: 1000, ValidUntil: 100, Name: tx.Name,
	}})
	require.NoError(t, err)
	w.ask(http.MethodPost, httpapi.BasePath+"/transaction/create/", string(body), true).is(http.StatusAccepted, nil)
	w.Forge()

	shown := w.provenTicket(tx.Nonce, w.name("INV-7").Tag()).UsedBy
	if got := settlement.TxOf(&shown.Transaction.Tx).ID(); got != signed.Tx.ID() {
		t.Errorf("the transaction that is shown has the ID %s, want %s", got, signed.Tx.ID())
	}
	nameless := w.bill("")
	nameless.From = w.Faucet.Public()
	if state, err := settlement.JudgeTicket(&nameless, shown); state != settlement.Final {
		t.Errorf("for a client without names, the same payment is %q, %v", state, err)
	}
}

func TestTheExplorerShowsATransactionWithANameUnderItsID(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	w.serve(httpapi.Options{Site: explorer.New(w.Solo, explorer.Options{})})
	raw := w.approve(w.name("INV-7").Single(w.bill("bolts")))
	id := chain.Sum(chain.BodyOf(raw)).String()

	for _, path := range []string{fmt.Sprint("/blocks/", w.Commit(raw)), "/transactions/" + id} {
		if page := w.plain(http.MethodGet, path); page.Code != http.StatusOK || !strings.Contains(page.Body.String(), id) {
			t.Errorf("%s has the status %d, or lacks the ID %s", path, page.Code, id)
		}
	}
}

func TestTheRecordOfARunCountsItsDealsAndShowsNoneOfThem(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	run := w.name("wages")
	first, second := w.approve(run.Deal(w.bills("1"), 1, 3)), w.approve(run.Deal(w.bills("2"), 2, 3))
	third := w.approve(run.Deal(w.bills("3"), 3, 3))
	w.Commit(first, second)

	record := w.provenTicket(run.Tag().Ticket(), run.Tag()).UsedBy
	if record.Tag != run.Tag().String() || record.Content == "" || record.Unpaid != 1 || record.Transaction != nil {
		t.Errorf("the record of the name is %+v", record)
	}
	if record := w.provenTicket(run.DealTicket(1), run.Tag()).UsedBy; record.Transaction == nil {
		t.Errorf("the record of a deal is %+v", record)
	}
	if o := w.wantOutcome(w.approve(run.Single(w.bill("4"))), api.OutcomeReplaced, false); o.UsedBy.Transaction != nil {
		t.Errorf("a payment under the name of the run is replaced by %+v", o.UsedBy)
	}

	cancellation := w.approve(run.Cancellation(w.Faucet.Public()))
	w.wantOutcome(cancellation, api.OutcomePending, false)
	height := w.Forge()
	w.Forge()

	for _, keptFrom := range []uint64{1, height + 1} {
		w.Prune(keptFrom)
		for _, final := range [][]byte{first, second, cancellation} {
			w.wantOutcome(final, api.OutcomeFinal, false)
			w.wantFinalInBatch(final)
		}
		by := w.wantOutcome(third, api.OutcomeReplaced, false).UsedBy
		if by.Id != chain.Sum(chain.BodyOf(cancellation)) || by.Content != "" || by.Unpaid != 1 || by.Transaction != nil {
			t.Errorf("with the blocks from %d on, the last deal is replaced by %+v", keptFrom, by)
		}
	}
}

func TestAPaymentIsReplacedByANamelessRunOfItsName(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	name, deal := w.name("wages"), w.bills("1")
	deal.Nonce = name.DealTicket(1)
	height := w.include(deal)

	by := w.wantOutcome(w.approve(name.Single(w.bill("2"))), api.OutcomeReplaced, false).UsedBy
	if by.Height != height || by.Tag != "" || by.Transaction != nil {
		t.Errorf("it is replaced by %+v", by)
	}
}

func TestEachOfTwoNamesWithOneTicketHasItsOwnState(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	name := w.name("INV-7")
	ticket := name.Tag().Ticket()
	tx, tag := colliding(name, w.bill("other"))
	first, second := w.approve(name.Single(w.bill("one"))), w.approve(tx)

	want := func(status string) {
		t.Helper()
		if got := w.provenTicket(ticket, tag); got.Status != status || (got.UsedBy != nil && got.UsedBy.Tag != tag.String()) {
			t.Errorf("for the second name, the ticket is %+v, want %s", got, status)
		}

		var batch api.TicketBatch
		w.get(fmt.Sprintf("/accounts/%s/tickets?records=true&tickets=%d&name=%s", chain.Address(w.Faucet.Public()), ticket, tag)).
			is(http.StatusOK, &batch)
		isUnused := slices.Contains(batch.Unused, ticket)
		if isUnused != (status == api.TicketUnused) || (!isUnused && batch.Records[0].Status != status) {
			t.Errorf("among many, the ticket is %+v, want %s", batch, status)
		}
	}

	w.wantOutcome(first, api.OutcomePending, false)
	want(api.TicketUnused)
	w.Forge()
	want(api.TicketUnused)
	w.wantOutcome(second, api.OutcomePending, false)
	want(api.TicketPending)
	w.Forge()
	want(api.TicketUsed)

	for _, raw := range [][]byte{first, second} {
		w.wantOutcome(raw, api.OutcomeFinal, false)
		w.wantFinalInBatch(raw)
	}
	if got := w.provenTicket(ticket, name.Tag()); got.CollisionProof != nil || got.UsedBy.Tag != name.Tag().String() {
		t.Errorf("for the first name, the ticket is %+v", got)
	}
}

func TestAFalseAnswerAboutANameFailsItsProofs(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	name := w.name("INV-7")
	tx, tag := colliding(name, w.bill("other"))
	w.include(name.Single(w.bill("one")))
	before := w.provenTicket(tx.Nonce, tag)
	w.include(tx)
	ofFirst := w.provenTicket(tx.Nonce, name.Tag())

	for lie, tell := range map[string]func(*api.Ticket){
		"the other name's record": func(a *api.Ticket) { a.UsedBy, a.CollisionProof = ofFirst.UsedBy, nil },
		"unused":                  func(a *api.Ticket) { a.Status, a.UsedBy = api.TicketUnused, nil },
		"an earlier absence": func(a *api.Ticket) {
			a.Status, a.UsedBy, a.CollisionProof = api.TicketUnused, nil, before.CollisionProof
		},
		"no first proof": func(a *api.Ticket) { a.Proof = nil },
		"cancelled":      func(a *api.Ticket) { a.UsedBy.Content = "" },
		"partly paid":    func(a *api.Ticket) { a.UsedBy.Unpaid = 1 },
		"nameless":       func(a *api.Ticket) { a.UsedBy.Tag = "" },
	} {
		told := w.provenTicket(tx.Nonce, tag)
		tell(told)
		if client.VerifyTicket(w.GenesisHash(), w.View().Set, told) == nil {
			t.Errorf("%s: it is verified", lie)
		}
	}
}

func TestTheTextOfANameIsRefusedInPlaceOfItsTag(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	w.get(ticketPath(w.Spare, chain.FirstTicket) + "?name=INV-7").fails(api.CodeBadParameter)
	w.get(ticketsPath(w.Spare, 0) + "&name=INV-7").fails(api.CodeBadParameter)
}
