package chain

import (
	"bytes"
	"crypto/ed25519"
	"reflect"
	"slices"
	"testing"
)

func TestApprovalsChangeNeitherBodyNorID(t *testing.T) {
	t.Parallel()
	signed := sampleApproved()
	raw := Encode(signed)

	if Sum(BodyOf(raw)) != signed.Tx.ID() {
		t.Errorf("the body is %x", BodyOf(raw))
	}
	if got := AppendTxMessage(nil, fill(9), raw); !bytes.Equal(got, TxMessage(fill(9), &signed.Tx)) {
		t.Errorf("the message is %x", got)
	}
	if kind, from, _, ok := Parties(raw); !ok || kind != TxDeal || from != acme {
		t.Errorf("a %s of %s, %v", kind, from, ok)
	}
	if byLibrary := Encode([]any{signed.Tx, signed.Signature, signed.Approvals}); !bytes.Equal(raw, byLibrary) {
		t.Errorf("by hand %x, by the library %x", raw, byLibrary)
	}
}

func TestNoSignerCanCountTwice(t *testing.T) {
	t.Parallel()
	var tooMany []Approval
	for i := range byte(MaxApprovals + 1) {
		tooMany = append(tooMany, Approval{Account: acme, Key: Address{i}})
	}

	for why, approvals := range map[string][]Approval{
		"out of order or repeated":   {{Account: acme, Key: bob}, {Account: acme, Key: bob, Signature: Signature{1}}},
		"approval 2 is out of order": {{Account: acme, Key: bob}, {Account: acme, Key: alice}},
		"by account, then key":       {{Account: mill, Key: alice}, {Account: acme, Key: bob}},
		"repeats the signature":      {{Account: acme, Key: acme}},
		"has 17 approvals":           tooMany,
	} {
		signed := sampleTx()
		signed.Approvals = approvals
		_, err := DecodeTx(Encode(signed))
		wantError(t, err, why)
	}
}

func TestAnEmptyListOfApprovalsIsNotEncoded(t *testing.T) {
	t.Parallel()
	signed := sampleTx()
	_, err := DecodeTx(Encode([]any{signed.Tx, signed.Signature, []Approval{}}))
	wantError(t, err, ErrEncoding.Error())
}

func TestApprovalsCanBeAddedInAnyOrder(t *testing.T) {
	t.Parallel()
	signed := sampleTx()
	for i := range byte(2 * MaxApprovals) { // each signer twice
		n := i * 7 % MaxApprovals
		if err := signed.AddApproval(Approval{Account: Address{n % 3}, Key: Address{n}, Signature: Signature{i}}); err != nil {
			t.Fatal(err)
		}
	}
	if err := signed.AddApproval(Approval{Account: acme, Key: acme}); err != nil {
		t.Errorf("the signature stands for this approval: %v", err)
	}
	wantError(t, signed.AddApproval(Approval{Account: mill, Key: mill}), "no more are allowed")

	read, err := DecodeTx(Encode(signed))
	if err != nil || len(read.Approvals) != MaxApprovals {
		t.Fatalf("got %+v: %v", read, err)
	}

	reversed := slices.Clone(read.Approvals)
	slices.Reverse(reversed)
	SortApprovals(reversed)
	if !reflect.DeepEqual(reversed, read.Approvals) {
		t.Errorf("sorted as %+v", reversed)
	}
}

func TestAnApprovalHoldsForOneAccountTransactionAndChain(t *testing.T) {
	t.Parallel()
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key := Address(private.Public().(ed25519.PublicKey))
	sign := func(message []byte) [64]byte { return [64]byte(ed25519.Sign(private, message)) }

	genesis := fill(1)
	tx := Tx{Kind: TxTransfer, From: key, Nonce: 1, To: mill, Amount: 1}
	signed := &SignedTx{Tx: tx, Signature: sign(TxMessage(genesis, &tx))}
	signed.Approvals = []Approval{Approve(genesis, tx.ID(), Signer{Account: acme, Key: key}, sign)}

	valid := func(genesis Hash) (signers []Signer) {
		signed.EachSignature(genesis, signed.Tx.ID(), func(by Signer, message []byte, signature Signature) {
			if ed25519.Verify(by.Key[:], message, signature[:]) {
				signers = append(signers, by)
			}
		})
		return signers
	}

	if got := valid(genesis); len(got) != 2 || !slices.Equal(got, signed.Signers()) {
		t.Errorf("valid are %v of %v", got, signed.Signers())
	}
	if got := valid(fill(2)); len(got) != 0 {
		t.Errorf("valid on another chain: %v", got)
	}

	signed.Tx.Amount = 2
	if got := valid(genesis); len(got) != 0 {
		t.Errorf("valid for another transaction: %v", got)
	}

	signed.Tx = tx
	signed.Approvals[0].Account = mill
	if got := valid(genesis); len(got) != 1 {
		t.Errorf("valid for another account: %v", got)
	}
}
