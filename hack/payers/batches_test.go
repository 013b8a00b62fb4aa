package main

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

func signed(t *testing.T, parts int) (*signer, []byte, *chain.Tx) {
	t.Helper()
	s := &signer{
		job: &job{Amount: 100, Payees: payees(3), Prefix: "invoice-", Parts: parts},
		key: keys.FromSeed([keys.SeedSize]byte{1}), genesis: chain.Hash{2}, asset: chain.AssetAt(1, 0),
		firstNonce: 5, minFee: 10, validUntil: 1000,
	}
	raw, err := s.sign(7)
	if err != nil {
		t.Fatal(err)
	}
	tx, err := settlement.Verify(s.genesis, raw)
	if err != nil {
		t.Fatal(err)
	}
	return s, raw, tx
}

func TestADealOfABatchIsWhatTheClientWouldSend(t *testing.T) {
	t.Parallel()
	s, raw, tx := signed(t, 1)

	ticket, err := chain.TicketFor(s.genesis, "invoice-7")
	if err != nil || tx.Nonce != ticket || string(tx.Memo) != "invoice-7" || tx.Fee != 10*settlement.WeightFor(tx, tx.From) {
		t.Errorf("got %+v (%v), want the ticket and the memo of invoice-7, and the least fee", tx, err)
	}
	if err := settlement.CheckField(s.genesis, "invoice-7", tx); err != nil || len(tx.Name) == 0 {
		t.Errorf("the field name is %x (%v), want that of invoice-7", tx.Name, err)
	}
	want, err := settlement.SignFor(t.Context(), s.genesis, tx, tx.From, settlement.KeySigner(s.key))
	if err != nil || !bytes.Equal(raw, want) {
		t.Errorf("got %x, and the client signs %x (%v)", raw, want, err)
	}
}

func TestATransferOfABatchHasTheNextNonce(t *testing.T) {
	t.Parallel()
	s, _, tx := signed(t, 0)
	if tx.Kind != chain.TxTransfer || tx.Nonce != 12 || tx.To != s.job.Payees[1] || tx.Amount != 100 {
		t.Errorf("got %+v", tx)
	}
}
