package clients_test

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

type ticketVector struct {
	Name   string `json:"name"`
	Ticket uint64 `json:"ticket,string"`
}

type assetVector struct {
	Asset  string `json:"asset"`
	Number uint64 `json:"number,string"`
}

// approvedVector is a transaction with approvals and a zero signature.
type approvedVector struct {
	Name      string           `json:"name"`
	Tx        txFields         `json:"tx"`
	Parts     []partVector     `json:"parts,omitempty"` // of a deal, each with its own memo
	Encoding  hexBytes         `json:"encoding"`
	ID        chain.Hash       `json:"id"`
	Approvals []approvalVector `json:"approvals"`
	Weight    uint64           `json:"weight"`
	Signed    hexBytes         `json:"signed"`
	File      string           `json:"file"` // the text of its approval file; white space does not matter
}

type partVector struct {
	From   chain.Address `json:"from"`
	To     chain.Address `json:"to"`
	Asset  uint64        `json:"asset,string"`
	Amount uint64        `json:"amount,string"`
	Memo   hexBytes      `json:"memoHex"`
}

type approvalVector struct {
	Account   chain.Address   `json:"account"`
	Key       chain.Address   `json:"key"`
	Message   hexBytes        `json:"message"`
	Signature chain.Signature `json:"signature"`
}

func ticketFor(t *testing.T, name string) uint64 {
	t.Helper()
	ticket, err := chain.TicketFor(genesis, name)
	if err != nil {
		t.Fatal(err)
	}
	return ticket
}

func tickets(t *testing.T) (all []ticketVector) {
	t.Helper()
	for _, name := range []string{"order-4711", "Order-4711", "order-4711 ", "payroll#0", "grün ✓", strings.Repeat("n", 300)} {
		all = append(all, ticketVector{name, ticketFor(t, name)})
	}
	return all
}

func assets(t *testing.T) (good []assetVector, bad []badText) {
	t.Helper()
	for _, text := range []string{"POS", "EURB.812.3", "x.1.0", "ABCDEFGHIJ12.281474976710655.65535"} {
		name, err := chain.ParseAssetName(text)
		if err != nil {
			t.Fatal(err)
		}
		good = append(good, assetVector{text, uint64(name.ID)})
	}

	bad = []badText{
		{"EURB", "no number"}, {"EURB.812", "no index"}, {"812.3", "no name"}, {"pos", "small letters"},
		{"Pos.812.3", "the name of POS"}, {"EURB.0812.3", "a leading zero"}, {"EURB.0.3", "height 0"},
		{"EURB.812.65536", "an index of 17 bits"}, {"ABCDEFGHIJ123.812.3", "13 characters"}, {"EÜR.812.3", "not ASCII"},
	}
	for _, b := range bad {
		if _, err := chain.ParseAssetName(b.Text); err == nil {
			t.Errorf("the asset %q is read, and should not be: %s", b.Text, b.Why)
		}
	}
	return good, bad
}

// approver is a key that signs for an account.
type approver struct {
	account chain.Address
	key     keys.PrivateKey
}

func approvedTransactions(t *testing.T) []approvedVector {
	t.Helper()
	aliceKey, bobKey, carolKey := testKey("posnet vector 1"), testKey("posnet vector 2"), testKey("posnet vector 3")
	alice, bob := aliceKey.Public(), bobKey.Public()
	byAlice := approver{alice, aliceKey}

	euros := chain.Part{From: alice, To: bob, Asset: chain.AssetAt(812, 3), Amount: 10_000}
	bolts := chain.Part{From: bob, To: alice, Asset: chain.AssetAt(815, 0), Amount: 5, Memo: []byte("bolts")}
	largest := chain.Part{From: alice, To: bob, Asset: 1<<64 - 1, Amount: chain.MaxSupply, Memo: bytes.Repeat([]byte{0xff}, 40)}
	wage := chain.Part{From: alice, To: bob, Amount: 1}
	deal := func(memo string, parts ...chain.Part) chain.Tx {
		return chain.Tx{Kind: chain.TxDeal, Memo: []byte(memo), Payload: chain.DealPayload(parts)}
	}
	transfer := chain.Tx{Kind: chain.TxTransfer, To: bob, Amount: 1_500_000}

	return []approvedVector{
		approved(t, "a payment of an asset", deal("invoice-17", euros), byAlice),
		approved(t, "an exchange", deal("trade-1", euros, bolts), byAlice, approver{bob, bobKey}),
		approved(t, "an exchange without approvals", deal("trade-1", euros, bolts)),
		approved(t, "a transfer that two other keys approve", transfer, approver{alice, carolKey}, approver{alice, bobKey}),
		approved(t, "one key for two accounts", deal("", euros, bolts), approver{bob, carolKey}, approver{alice, carolKey}),
		approved(t, "the largest part", deal("", largest), byAlice),
		approved(t, "24 parts, the fewest with a head of two bytes", deal("", slices.Repeat([]chain.Part{wage}, 24)...), byAlice),
	}
}

// approved completes a transaction of the first test key. Its ticket is that of the vector's name.
func approved(t *testing.T, name string, tx chain.Tx, approvers ...approver) approvedVector {
	t.Helper()
	tx.From = testKey("posnet vector 1").Public()
	tx.Nonce = ticketFor(t, name)
	tx.ValidUntil = 1_767_229_200_123
	tx.Fee = 1000 * tx.Weight(len(approvers))

	file := &approval.File{Genesis: genesis, Tx: tx}
	if len(tx.Name) > 0 {
		file.Name = name
	}
	for _, by := range approvers {
		if err := file.Sign(t.Context(), by.account, by.key.Public(), settlement.KeySigner(by.key)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := approval.Parse(file.Marshal()); err != nil {
		t.Errorf("%s: %v", name, err)
	}

	v := approvedVector{
		Name: name, Encoding: chain.Encode(&tx), ID: tx.ID(), Weight: tx.Weight(len(approvers)),
		Tx:     txFields{tx.Kind, tx.From, tx.Nonce, tx.To, tx.Amount, tx.Fee, tx.ValidUntil, tx.Memo, tx.Payload, tx.Name},
		Signed: file.Signed(), File: string(file.Marshal()), Approvals: []approvalVector{},
	}
	parts, _ := tx.Parts() // a transfer has none
	for _, p := range parts {
		v.Parts = append(v.Parts, partVector{p.From, p.To, uint64(p.Asset), p.Amount, p.Memo})
	}
	for _, a := range file.Approvals {
		v.Approvals = append(v.Approvals, approvalVector{a.Account, a.Key, chain.ApprovalMessage(genesis, a.Account, v.ID), a.Signature})
	}
	return v
}

func badApprovalFiles(t *testing.T, good []approvedVector, further []badText) []badText {
	t.Helper()
	exchange, unsigned := good[1], good[2]
	edited := func(from approvedVector, change func(*approval.File)) string {
		file, err := approval.Parse([]byte(from.File))
		if err != nil {
			t.Fatal(err)
		}
		change(file)
		return string(file.Marshal())
	}
	body := hex.EncodeToString(unsigned.Encoding)

	bad := []badText{
		{"[]", "no object"},
		{strings.Replace(unsigned.File, `"version": 1`, `"version": 4`, 1), "a later version"},
		{strings.Replace(unsigned.File, `"version": 1`, `"version": 2`, 1), "the version of a request"},
		{strings.Replace(unsigned.File, `"version": 1`, `"version": 3, "name": "other"`, 1), "a name whose ticket it lacks"},
		{strings.Replace(unsigned.File, `"version": 1`, `"version": 1, "note": "5 POS"`, 1), "an unknown field"},
		{strings.Replace(unsigned.File, body, body+"00", 1), "a byte behind the transaction"},
		{strings.Replace(unsigned.File, body, "891807"+body[4:], 1), "a number that is not in its shortest form"},
		{edited(unsigned, func(f *approval.File) { f.Tx.Nonce = 1 }), "no ticket"},
		{edited(unsigned, func(f *approval.File) { f.Tx.ValidUntil = 0 }), "no expiry"},
		{edited(exchange, func(f *approval.File) { f.Tx.Fee++ }), "the transaction was changed after it was approved"},
		{edited(exchange, func(f *approval.File) { f.Genesis[0]++ }), "the approvals are for another chain"},
		{edited(exchange, func(f *approval.File) { slices.Reverse(f.Approvals) }), "the approvals are out of order"},
		{edited(exchange, func(f *approval.File) { f.Approvals[1] = f.Approvals[0] }), "an approval is repeated"},
		{edited(exchange, func(f *approval.File) { f.Approvals[1].Account = f.Approvals[0].Account }), "an approval is for another account"},
	}
	bad = append(bad, further...)
	for _, b := range bad {
		if _, err := approval.Parse([]byte(b.Text)); err == nil {
			t.Errorf("an approval file is read, and should not be: %s", b.Why)
		}
	}
	return bad
}
