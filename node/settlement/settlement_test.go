package settlement_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

var (
	payer   = keys.FromSeed([32]byte{1})
	payment = chain.Tx{
		Kind: chain.TxTransfer, From: payer.Public(), To: keys.FromSeed([32]byte{2}).Public(),
		Nonce: 4, Amount: 500, Fee: 1000, ValidUntil: 77, Memo: []byte("order"),
	}
	states = []settlement.State{"signed", "refused", "sent", "cancelling", "final", "cancelled", "failed", "superseded"}
)

// replacedBy is a node's answer about payment after a changed copy of it has become final.
func replacedBy(change func(*chain.Tx)) *api.Outcome {
	by := payment
	change(&by)
	return &api.Outcome{Status: "replaced", PayAgain: !settlement.Equal(&payment, &by), By: &api.Transaction{Id: by.ID(), Tx: api.Tx{
		Id: by.ID(), Kind: by.Kind, From: by.From, To: by.To, Nonce: by.Nonce, Memo: string(by.Memo),
		Amount: api.Units(by.Amount), Fee: api.Units(by.Fee), ValidUntil: by.ValidUntil,
	}}}
}

func TestEachAnswerLeadsToTheStateOfTheManual(t *testing.T) {
	t.Parallel()
	resent := replacedBy(func(tx *chain.Tx) { tx.ValidUntil++ })
	raised := replacedBy(func(tx *chain.Tx) { tx.ValidUntil++; tx.Fee *= 2 })
	for name, c := range map[string]struct {
		answer           *api.Outcome
		known            settlement.Evidence
		sent, cancelling settlement.State
	}{
		"pending":              {answer: &api.Outcome{Status: "pending"}, sent: "sent", cancelling: "cancelling"},
		"final":                {answer: &api.Outcome{Status: "final"}, sent: "final", cancelling: "final"},
		"expired":              {answer: &api.Outcome{Status: "expired"}, sent: "failed", cancelling: "cancelled"},
		"no history":           {answer: &api.Outcome{Status: "replaced"}, sent: "sent", cancelling: "cancelling"},
		"another payment":      {answer: replacedBy(func(tx *chain.Tx) { tx.Amount++ }), sent: "failed", cancelling: "cancelled"},
		"only the fee differs": {answer: replacedBy(func(tx *chain.Tx) { tx.Fee++ }), sent: "final", cancelling: "final"},
		"resent by hand":       {answer: resent, sent: "superseded", cancelling: "superseded"},
		"raised by hand":       {answer: raised, sent: "superseded", cancelling: "superseded"},
		"equal, another name":  {answer: raised, known: settlement.Evidence{OtherPayment: true}, sent: "failed", cancelling: "cancelled"},
		"equal, came first":    {answer: resent, known: settlement.Evidence{CameFirst: true}, sent: "failed", cancelling: "cancelled"},
		"raised, came first":   {answer: raised, known: settlement.Evidence{CameFirst: true}, sent: "superseded", cancelling: "superseded"},
		"its cancellation":     {answer: replacedBy(func(tx *chain.Tx) { *tx = *settlement.Cancellation(tx, 2000) }), sent: "cancelled", cancelling: "cancelled"},
		"another's cancellation": {
			answer: replacedBy(func(tx *chain.Tx) { tx.ValidUntil++; *tx = *settlement.Cancellation(tx, 2000) }), sent: "failed", cancelling: "cancelled",
		},
	} {
		for before, want := range map[settlement.State]settlement.State{settlement.Sent: c.sent, settlement.Cancelling: c.cancelling} {
			got, err := before.After(&payment, c.answer, c.known)
			if got != want || (err != nil) != (name == "no history" || want == settlement.Superseded) {
				t.Errorf("%s: %s becomes %s, want %s: %v", name, before, got, want, err)
			}
		}
	}
}

func TestAPaymentIsNeverSignedAgainAfterAnEqualOneWithoutEvidence(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		answer := replacedBy(func(tx *chain.Tx) {
			tx.Fee = rapid.Uint64Range(0, 3000).Draw(t, "fee")
			tx.ValidUntil = rapid.Uint64Range(0, 100).Draw(t, "validUntil")
		})
		answer.PayAgain = rapid.Bool().Draw(t, "payAgain")
		before := rapid.SampledFrom(states).Draw(t, "state")
		if got, _ := before.After(&payment, answer, settlement.Evidence{}); got == settlement.Failed {
			t.Fatalf("%s becomes failed", before)
		}
	})
}

func TestOnlyAValidSignatureIsReturned(t *testing.T) {
	t.Parallel()
	genesis := chain.Hash{9}
	raw, err := settlement.Sign(t.Context(), genesis, &payment, settlement.KeySigner(payer))
	if err != nil {
		t.Fatal(err)
	}
	if tx, err := settlement.Verify(genesis, raw); err != nil || tx.ID() != payment.ID() {
		t.Errorf("its own chain: %v", err)
	}
	if _, err := settlement.Verify(chain.Hash{8}, raw); err == nil {
		t.Error("it is valid on another chain")
	}

	for says, signer := range map[string]settlement.Signer{
		"is locked": func([]byte) ([]byte, error) { return nil, errors.New("the key is locked") },
		"63 bytes":  func([]byte) ([]byte, error) { return make([]byte, 63), nil },
		"not valid": settlement.KeySigner(keys.FromSeed([32]byte{3})),
	} {
		if raw, err := settlement.Sign(t.Context(), genesis, &payment, signer); raw != nil || err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("want an error with %q, got %v", says, err)
		}
	}
}

func TestASignerThatHangsIsAbandoned(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	_, err := settlement.Sign(ctx, chain.Hash{9}, &payment, func([]byte) ([]byte, error) {
		cancel()
		<-t.Context().Done()
		return nil, nil
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
