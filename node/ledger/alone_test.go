package ledger

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

// drawPayment draws a transaction with any givers and signers. Its signatures are not valid.
func drawPayment(t *rapid.T, euro chain.AssetID) *chain.SignedTx {
	anyone := rapid.SampledFrom([]chain.Address{acme.address(), bank.address(), mill.address()})
	s := &chain.SignedTx{Tx: chain.Tx{From: anyone.Draw(t, "from"), To: eve.address()}}
	mostlySender := rapid.OneOf(rapid.Just(s.Tx.From), anyone)

	s.Tx.Kind = rapid.SampledFrom([]chain.TxKind{chain.TxDeal, chain.TxTransfer, chain.TxKeys}).Draw(t, "kind")
	parts := make([]chain.Part, rapid.IntRange(1, 3).Draw(t, "parts"))
	for i := range parts {
		asset := rapid.SampledFrom([]chain.AssetID{euro, chain.POS, euro + 1}).Draw(t, "asset")
		parts[i] = chain.Part{From: mostlySender.Draw(t, "giver"), To: eve.address(), Asset: asset, Amount: 1}
	}
	s.Tx.Payload = chain.DealPayload(parts)
	if s.Tx.Kind == chain.TxKeys {
		s.Tx.Payload = keysOf(eve, 1, 1, 1, alice).Payload
	}

	if rapid.Bool().Draw(t, "signed") {
		s.Signature[0] = 1
	}
	for range rapid.IntRange(0, 2).Draw(t, "approvals") {
		s.Approvals = append(s.Approvals, chain.Approval{Account: mostlySender.Draw(t, "account"), Key: mostlySender.Draw(t, "key")})
	}
	return s
}

func TestATransactionThatPaysAloneHasAllTheAgreementThatTheKeysDemand(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	euro := w.issue(t, chain.ControlNone)
	w.share(t, mill, 2)
	exists := func(id chain.AssetID) bool { return id == euro }

	alone := 0
	rapid.Check(t, func(t *rapid.T) {
		for range 20 { // most are refused
			s := drawPayment(t, euro)
			if !PaysAlone(s, w.account(s.Tx.From).Serial, exists) {
				continue
			}
			alone++
			if err := CheckAgreement(w, s); err != nil {
				t.Fatalf("%+v pays alone, and is refused: %v", s, err)
			}
		}
	})
	if alone == 0 {
		t.Error("no transaction has paid alone: the test shows nothing")
	}
}

func TestOnlyAnApprovalOfTheUnchangedKeyOfTheOnlyGiverPaysAlone(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	const euro chain.AssetID = 7
	payment := dealOf(part(acme, mill, euro, 1))
	for name, c := range map[string]struct {
		tx     *chain.SignedTx
		serial uint64
		want   bool
	}{
		"a payment in an asset": {w.approved(payment, acme.own()), 0, true},
		"a transfer":            {w.approved(transferTo(mill, 1), acme.own()), 0, true},
		"a replaced key":        {w.approved(payment, acme.own()), 1, false},
		"another key":           {w.approved(payment, alice.forAccount(acme)), 0, false},
		"a second approval":     {w.approved(payment, acme.own(), mill.own()), 0, false},
		"another giver":         {w.approved(dealOf(part(acme, mill, euro, 1), part(mill, acme, euro, 1)), acme.own()), 0, false},
		"an unknown asset":      {w.approved(dealOf(part(acme, mill, euro, 1), part(acme, mill, euro+1, 1)), acme.own()), 0, false},
		"a change of keys":      {w.approved(keysOf(mill, 1, 1, 1, acme), acme.own()), 0, false},
	} {
		if got := PaysAlone(c.tx, c.serial, func(id chain.AssetID) bool { return id == euro }); got != c.want {
			t.Errorf("%s pays alone: %v, want %v", name, got, c.want)
		}
	}
}

func TestATicketIsEncodedAsByTheLibrary(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		ticket := Ticket{ID: chain.Hash{31: rapid.Byte().Draw(t, "id")}, Height: rapid.Uint64().Draw(t, "height")}
		if got, want := ticket.encode(), chain.Encode(ticket); !bytes.Equal(got, want) {
			t.Fatalf("got %x, want %x", got, want)
		}
	})
}
