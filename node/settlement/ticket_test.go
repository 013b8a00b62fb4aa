package settlement_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// payroll is a deal with a ticket and one part for each amount.
func payroll(amounts ...uint64) *chain.Tx {
	var parts []chain.Part
	for _, amount := range amounts {
		parts = append(parts, chain.Part{From: payment.From, To: payment.To, Amount: amount})
	}
	return &chain.Tx{
		Kind: chain.TxDeal, From: payment.From, Nonce: chain.FirstTicket, Fee: 9000, ValidUntil: 77,
		Payload: chain.DealPayload(parts),
	}
}

// recordOf is the record of the ticket that tx has used.
func recordOf(tx *chain.Tx) *api.UsedBy {
	shown := replacedBy(func(by *chain.Tx) { *by = *tx }).By
	payload := api.Bytes(tx.Payload)
	shown.Tx.Payload = &payload
	return &api.UsedBy{Id: tx.ID(), Height: 9, Transaction: shown}
}

func TestAUsedTicketIsJudgedByItsPayments(t *testing.T) {
	t.Parallel()
	want := payroll(1, 2)
	incomplete := recordOf(payroll(2, 1))
	incomplete.Transaction.Tx.Payload = nil

	for name, c := range map[string]struct {
		used  *api.UsedBy
		state settlement.State // sent: the outcome is unknown
	}{
		"itself, pruned":       {&api.UsedBy{Id: want.ID()}, "final"},
		"another fee":          {recordOf(settlement.WithFee(want, 0)), "final"},
		"another order":        {recordOf(payroll(2, 1)), "final"},
		"a cancellation":       {recordOf(settlement.TicketCancellation(want.From, want.Nonce, 99, 1)), "cancelled"},
		"a corrected part":     {recordOf(payroll(1, 3)), "superseded"},
		"a part less":          {recordOf(payroll(1)), "superseded"},
		"a part twice":         {recordOf(payroll(1, 2, 2)), "superseded"},
		"another one, pruned":  {&api.UsedBy{Id: chain.Hash{1}}, "sent"},
		"an incomplete answer": {incomplete, "sent"},
	} {
		answer := &api.Outcome{Status: api.OutcomeReplaced, UsedBy: c.used, PayAgain: true} // payAgain must not count
		state, err := settlement.Sent.After(want, answer, settlement.Evidence{})

		_, other := errors.AsType[*settlement.TicketUsedError](err)
		_, unreadable := errors.AsType[*settlement.UnreadableTicketError](err)
		if state != c.state || other != (c.state == "superseded") || unreadable != (c.state == "sent") {
			t.Errorf("%s: got %s and %v, want %s", name, state, err, c.state)
		}
	}
}

func TestExpiryDoesNotCancelATicket(t *testing.T) {
	t.Parallel()
	state, err := settlement.Cancelling.After(payroll(1), &api.Outcome{Status: api.OutcomeExpired}, settlement.Evidence{})
	if state != settlement.Cancelling || err != nil {
		t.Errorf("got %s and %v, want cancelling", state, err)
	}
}

func TestACancellationOutbidsOnlyAPayment(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		pending *api.Transaction
		fee     uint64
	}{
		"nothing":        {nil, 1000},
		"a payment":      {recordOf(payroll(1)).Transaction, 9900},
		"a cancellation": {recordOf(settlement.Cancellation(payroll(1), 9000)).Transaction, 1000},
	} {
		if got := settlement.CancellationFee(1000, 1, c.pending); got != c.fee {
			t.Errorf("%s is pending: the fee is %d, want %d", name, got, c.fee)
		}
	}
}

func TestSignForMakesTheAnnouncedWeightAndBindsTheChain(t *testing.T) {
	t.Parallel()
	genesis := chain.Hash{1}
	for name, c := range map[string]struct {
		tx     *chain.Tx
		key    keys.PrivateKey
		weight uint64
	}{
		"a transfer":                {&payment, payer, 1},
		"a transfer by another key": {&payment, keys.FromSeed([32]byte{3}), 2},
		"a deal":                    {payroll(1, 2), payer, 3},
	} {
		raw, err := settlement.SignFor(t.Context(), genesis, c.tx, c.key.Public(), settlement.KeySigner(c.key))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := settlement.Verify(genesis, raw); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := settlement.Verify(chain.Hash{2}, raw); err == nil {
			t.Errorf("%s is valid on another chain", name)
		}
		if _, err := settlement.Verify(genesis, chain.Encode(&chain.SignedTx{Tx: *c.tx})); err == nil {
			t.Errorf("%s is valid without a signature", name)
		}

		signed, _ := chain.DecodeTx(raw)
		announced := settlement.WeightFor(c.tx, c.key.Public())
		if signed.Weight() != c.weight || announced != c.weight {
			t.Errorf("%s weighs %d, announced as %d, want %d", name, signed.Weight(), announced, c.weight)
		}
	}
}
