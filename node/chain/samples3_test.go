package chain

import (
	"fmt"
	"strings"
	"testing"
)

// Accounts and keys of the tests of version 3, ascending.
var (
	acme  = Address(fill(0xa1))
	bank  = Address(fill(0xa2))
	mill  = Address(fill(0xa3))
	alice = Address(fill(0xb1))
	bob   = Address(fill(0xb2))
	carol = Address(fill(0xb3))
	node  = Address(fill(0xc1))
)

// euro is issued by bank.
var euro = AssetAt(812, 3)

// sampleDirectory is a state in which acme needs one of three keys to pay and two for the rest, and has registered a node key.
func sampleDirectory() Directory {
	return Directory{
		Issuer: func(asset AssetID) (Address, error) {
			if asset != euro {
				return Address{}, Refuse(RefusedNoAsset, "there is no asset %s", asset)
			}
			return bank, nil
		},
		Keys: func(account Address) (Keys, error) {
			if account == acme {
				return NewKeys(1, 2, alice, bob, carol)
			}
			return OwnKeys(account), nil
		},
		NodeKey: func(account Address) (PublicKey, error) {
			if account == acme {
				return PublicKey(node), nil
			}
			return PublicKey{}, nil
		},
	}
}

// txOfAcme is a transaction of acme with a ticket.
func txOfAcme(kind TxKind, to Address, payload []byte) *Tx {
	return &Tx{Kind: kind, From: acme, Nonce: FirstTicket + 7, To: to, Fee: 5000, ValidUntil: 500, Memo: []byte("trade"), Payload: payload}
}

func deal(parts ...Part) *Tx { return txOfAcme(TxDeal, Address{}, DealPayload(parts)) }

func pays(from, to Address, asset AssetID, amount uint64) Part {
	return Part{From: from, To: to, Asset: asset, Amount: amount}
}

// payroll is n payments of acme to different accounts.
func payroll(n int) []Part {
	parts := make([]Part, n)
	for i := range parts {
		parts[i] = pays(acme, Address(Sum(Uint64(uint64(i)))), euro, 250_000)
	}
	return parts
}

func sampleIssue() Issue {
	return Issue{Name: "EURB", Decimals: 2, Limit: MaxSupply, Control: ControlFreeze}
}

func twoOfThree() Keys { return Keys{Pay: 2, Admin: 2, Keys: []Address{alice, bob, carol}} }

func sampleApproved() *SignedTx {
	exchange := deal(pays(acme, mill, euro, 10_000), Part{From: mill, To: acme, Amount: 5, Memo: []byte("change")})
	return &SignedTx{Tx: *exchange, Approvals: []Approval{
		{Account: acme, Key: alice, Signature: Signature{1}},
		{Account: mill, Key: mill, Signature: Signature{2}},
	}}
}

func samplesV3() []sample {
	readTx := func(b []byte) (any, error) { return DecodeTx(b) }
	signed := func(tx *Tx) *SignedTx { return &SignedTx{Tx: *tx, Signature: Signature{9}} }
	return []sample{
		{"deal", sampleApproved(), readTx},
		{"issue", signed(txOfAcme(TxIssue, Address{}, IssuePayload(sampleIssue()))), readTx},
		{"keys", signed(txOfAcme(TxKeys, acme, KeysPayload(1, twoOfThree()))), readTx},
		{"freeze", signed(txOfAcme(TxFreeze, mill, FreezePayload(euro, true))), readTx},
		{"take", signed(txOfAcme(TxTake, mill, TakePayload(euro, 2000))), readTx},
		{"Keys", new(twoOfThree()), into[Keys](1024)},
	}
}

func TestEncodingsOfVersion3AreWhatTheyEverWere(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	for _, s := range samplesV3() {
		fmt.Fprintf(&b, "%s %x\n", s.name, Encode(s.value))
	}

	genesis := fill(0x9e)
	fmt.Fprintf(&b, "ApprovalMessage %x\n", ApprovalMessage(genesis, acme, sampleApproved().Tx.ID()))
	for _, name := range []string{"invoice-17", "Löhne#1"} {
		fmt.Fprintf(&b, "ticket %s %d\n", name, must(TicketFor(genesis, name)))
	}
	golden(t, "version3.txt", b.String())
}
