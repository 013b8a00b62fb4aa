package chain

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

// samplesV4 are the three forms of a transaction with a name.
func samplesV4() []sample {
	genesis := fill(0x9e)
	tag, first := NameTag(genesis, "Löhne"), NameTag(genesis, "Löhne#1").Ticket()
	named := func(tx *Tx, nonce uint64, n Name) *SignedTx {
		tx.Nonce, tx.Name = nonce, n.Encode()
		return &SignedTx{Tx: *tx, Approvals: []Approval{{Account: acme, Key: alice, Signature: Signature{1}}}}
	}
	transfer := func(to Address) *Tx {
		tx := txOfAcme(TxTransfer, to, nil)
		tx.Amount = 1
		return tx
	}

	single := Name{Tag: tag, Content: Tag{0xc1}, Deals: 1, Reference: Reference([]byte("Löhne")), Also: first}
	ofRun := Name{Tag: tag, Content: Tag{0xc2}, Deals: 30, Again: []byte{0, 2}}
	readTx := func(b []byte) (any, error) { return DecodeTx(b) }
	return []sample{
		{"single", named(transfer(mill), tag.Ticket(), single), readTx},
		{"deal-of-a-run", named(deal(payroll(3)...), first, ofRun), readTx},
		{"cancellation", named(transfer(acme), tag.Ticket(), Name{Tag: tag, Also: first}), readTx},
	}
}

func TestEncodingsOfVersion4AreWhatTheyEverWere(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	for _, s := range samplesV4() {
		fmt.Fprintf(&b, "%s %x\n", s.name, Encode(s.value))
	}

	tag, reference := NameTag(fill(0x9e), "invoice-17"), Reference([]byte("00 INV\u00a017"))
	fmt.Fprintf(&b, "tag invoice-17 %s %d\n", tag, tag.Ticket())
	fmt.Fprintf(&b, "reference inv17 %s\n", reference)
	fmt.Fprintf(&b, "invoice %s\n", InvoiceOf(acme, mill, euro, reference))
	fmt.Fprintf(&b, "owner %s\n", InvoiceOwner(acme, tag))
	golden(t, "version4.txt", b.String())
}

// FuzzName checks that a name has one encoding, and that a transaction which passes its check has one of the three forms.
func FuzzName(f *testing.F) {
	for _, s := range samplesV4() {
		tx := s.value.(*SignedTx).Tx
		f.Add(tx.Name, tx.Nonce)
	}
	f.Fuzz(func(t *testing.T, encoded []byte, nonce uint64) {
		for _, s := range samplesV4() {
			tx := s.value.(*SignedTx).Tx
			tx.Name, tx.Nonce = encoded, nonce
			n, err := tx.ReadName()
			if err == nil && len(encoded) > 0 && !bytes.Equal(n.Encode(), encoded) {
				t.Fatalf("%x is a second encoding of %+v", encoded, n)
			}
			if len(encoded) == 0 || tx.Check() != nil {
				continue
			}

			hasOwnTicket := nonce == n.Tag.Ticket() && IsTicket(n.Also) && n.Also != nonce
			isSingle := hasOwnTicket && !n.Content.IsZero() && n.Deals == 1
			isOfRun := IsTicket(nonce) && nonce != n.Tag.Ticket() && !n.Content.IsZero() && n.Deals > 0 && n.Also == 0
			cancels := hasOwnTicket && tx.To == tx.From && bytes.Equal(encoded, (&Name{Tag: n.Tag, Also: n.Also}).Encode())
			if err != nil || n.Tag.IsZero() || (!isSingle && !isOfRun && !cancels) || len(n.Again) > len(tx.Payments()) {
				t.Fatalf("%s is valid with the nonce %d and the name %+v (%v)", s.name, nonce, n, err)
			}
		}
	})
}
