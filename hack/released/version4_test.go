package released

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A use4 is what a client of protocol version 4 has done with the name or the rows of a trial.
type use4 struct {
	name string
	// txs are those of that client. Where it has the trial's name, it pays again, so that no invoice guards the rows.
	txs func(*trial) []chain.Tx
	// cancellable says that a cancellation without the field of a name may succeed afterwards.
	cancellable bool
}

var uses4 = []use4{
	{name: "single payment", txs: func(tr *trial) []chain.Tx {
		return []chain.Tx{tr.world.name(paymentName).Single(tr.dealOf(tr.rows[:1]), 0)}
	}},
	{name: "complete run", txs: func(tr *trial) []chain.Tx { return []chain.Tx{tr.dealOfRun(1), tr.dealOfRun(2)} }},
	{name: "half-paid run", cancellable: true, txs: func(tr *trial) []chain.Tx { return []chain.Tx{tr.dealOfRun(1)} }},
	{name: "cancellation", cancellable: true, txs: func(tr *trial) []chain.Tx {
		return []chain.Tx{tr.world.name(paymentName).Cancellation(tr.account())}
	}},
	{name: "cancelled run", cancellable: true, txs: func(tr *trial) []chain.Tx {
		return []chain.Tx{tr.dealOfRun(1), tr.world.name(paymentName).Cancellation(tr.account())}
	}},
	{name: "invoice", cancellable: true, txs: func(tr *trial) []chain.Tx {
		discounted := tr.rows[0] // the command line's own search finds only an equal amount
		discounted.Amount--
		return []chain.Tx{tr.world.name("another name").Single(tr.dealOf([]row{discounted}))}
	}},
}

func (tr *trial) dealOf(rows []row) chain.Tx {
	var parts []chain.Part
	for _, r := range rows {
		to, err := chain.ParseAddress(r.To)
		must(tr.t, err)
		parts = append(parts, chain.Part{From: r.From, To: to, Amount: r.Amount, Memo: []byte(r.Memo)})
	}
	return httpapitest.Deal(parts...)
}

// dealOfRun is the first or the second deal of the trial's rows.
func (tr *trial) dealOfRun(deal int) chain.Tx {
	rows := slices.Collect(slices.Chunk(tr.rows, chain.MaxParts))[deal-1]
	var again []byte
	for i := range rows {
		again = append(again, byte(i))
	}
	return tr.world.name(paymentName).Deal(tr.dealOf(rows), deal, 2, again...)
}

// blamesTheNode matches what the clients say of an answer that they cannot read, or that contradicts itself.
var blamesTheNode = regexp.MustCompile(`(?i)posnet node\?|unexpected|malformed|not valid|invalid|another sender|without its state|` +
	`without an outcome|unreachable|in time|deadline`)

// meetVersion4 lets each client meet each use.
func (r release) meetVersion4(t *testing.T, clients []client) {
	w := r.startUpdated(t, len(clients)*len(uses4))
	w.switchToVersion4(t)

	for i, c := range clients {
		for j, use := range uses4 {
			t.Run(fmt.Sprintf("%s/%s", c, use.name), func(t *testing.T) {
				t.Parallel()
				tr := &trial{t: t, form: asRun, first: c, second: c}
				tr.prepare(t, w, w.payers[i*len(uses4)+j])
				tr.meet(use)
			})
		}
	}
}

// meet lets the trial's client try every way to pay, after a client of version 4 has used the name or an invoice.
func (tr *trial) meet(use use4) {
	tr.propose()
	for _, tx := range use.txs(tr) {
		tr.world.commit(tr.t, tr.payer, tx)
	}
	paidBefore := tr.paidRows()

	// Each attempt has a new outbox, so that only the chain can stop it.
	try := func(what string, f form, do func(*user) answer) answer {
		tr.form = f
		told := do(tr.user(tr.second, tr.t.TempDir()))
		if got := tr.paidRows(); got != paidBefore {
			tr.t.Errorf("after %s, %d rows are paid, want %d", what, got, paidBefore)
		}
		if blamesTheNode.MatchString(told.Message) {
			tr.t.Errorf("%s blames the node: %s", what, told.Message)
		}
		if use.name == "invoice" && what != "the lookup" && what != "the cancellation" && told.Result != "refused" {
			tr.t.Errorf("%s is %s, want refused", what, told.Result)
		}
		return told
	}

	if told := try("the lookup", withTicket, (*user).lookUp); (told.Status == "unused") != (use.name == "invoice") {
		tr.t.Errorf("the status of the name is %q", told.Status)
	} else if told.Status == "paid" && strings.Contains(use.name, "cancel") {
		tr.t.Error("a cancelled name is reported as paid")
	}
	if told := try("the payment", withTicket, (*user).pay); told.Result == "paid" && use.name != "single payment" {
		tr.t.Error("the payment is reported as paid")
	}
	if told := try("the run", asRun, (*user).pay); told.Result == "paid" && paidBefore < tr.user(tr.second, "").rowsOf("pay") {
		tr.t.Errorf("the run is reported as paid, with %d rows", paidBefore)
	}
	try("the approval", asRun, (*user).approve)

	told := try("the cancellation", asRun, (*user).cancel)
	switch {
	case told.Result != "cancelled":
	case !use.cancellable:
		tr.t.Error("the name is reported as cancelled")
	case use.name == "half-paid run" && tr.world.put(tr.t, tr.payer, tr.dealOfRun(2)).Status != api.OutcomeReplaced:
		tr.t.Error("the run is reported as cancelled, and continues")
	}
}

// loseTheInvoice lets a name pay the invoice of a payment that a client has stored, and may have sent, before it was killed.
func (r release) loseTheInvoice(t *testing.T, clients []client) {
	w := r.startUpdated(t, len(clients))
	w.switchToVersion4(t)

	for i, c := range clients {
		t.Run(c.language, func(t *testing.T) {
			t.Parallel()
			tr := &trial{t: t, form: withTicket}
			tr.prepare(t, w, w.payers[i])
			killed := tr.user(c, tr.outbox)
			tr.gateway.dropFirst(killed.kill)
			killed.pay()
			w.commit(t, tr.payer, w.name("another name").Single(tr.dealOf(tr.rows)))

			told := tr.user(c, tr.outbox).pay()
			if told.Result == "paid" || !strings.Contains(told.Message, "the invoice was already paid") {
				t.Errorf("the payment is %s: %s", told.Result, told.Message)
			}
			tr.gateway.deliverAll()
			tr.paidRows()
		})
	}
}
