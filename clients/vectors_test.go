// Package clients_test holds vectors.json true, by which clients in other languages check their encoding and signatures.
package clients_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/btcsuite/btcd/btcutil/bech32"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const about = "Test vectors for clients, written by 'go test ./clients -update'. The keys are test keys, for nothing else: " +
	"the seed of each is the SHA-256 of its text. Numbers of 64 bits are strings, bytes are hexadecimal."

type vectors struct {
	About         string         `json:"about"`
	GenesisHash   chain.Hash     `json:"genesisHash"`
	Keys          []keyVector    `json:"testKeys"`
	Addresses     []badText      `json:"badAddresses"`
	Amounts       []amountVector `json:"amounts"`
	BadAmounts    []badText      `json:"badAmounts"`
	Transactions  []txVector     `json:"transactions"`
	BadSignatures []badSignature `json:"badSignatures"`

	Tickets          []ticketVector   `json:"tickets"`
	Assets           []assetVector    `json:"assets"`
	BadAssets        []badText        `json:"badAssets"`
	Approved         []approvedVector `json:"approvedTransactions"`
	BadApprovalFiles []badText        `json:"badApprovalFiles"`

	NewNames           []newNameVector   `json:"newNames"`
	NamedApprovalFiles []namedFileVector `json:"namedApprovalFiles"`

	WithNames []approvedVector `json:"transactionsWithNames"` // the field of protocol version 4
	Invoices  []invoiceVector  `json:"invoices"`

	AssetAmounts    []assetAmount    `json:"assetAmounts"`
	BadAssetAmounts []badAssetAmount `json:"badAssetAmounts"`
	PrintedAmounts  []assetAmount    `json:"printedAmounts"`

	RefusalCodes []chain.RefusalCode `json:"refusalCodes"`
}

type keyVector struct {
	SeedOf    string          `json:"seedOf"`
	PublicKey chain.PublicKey `json:"publicKey"`
	Address   chain.Address   `json:"address"`
}

type badText struct {
	Text string `json:"text"`
	Why  string `json:"why"`
}

type amountVector struct {
	POS   string `json:"pos"`
	Units uint64 `json:"units,string"`
}

type txVector struct {
	Name      string          `json:"name"`
	Tx        txFields        `json:"tx"`
	Encoding  hexBytes        `json:"encoding"` // of the unsigned transaction
	ID        chain.Hash      `json:"id"`
	Message   hexBytes        `json:"message"` // what is signed
	Signature chain.Signature `json:"signature"`
	Signed    hexBytes        `json:"signed"` // the encoding of the signed transaction
}

type txFields struct {
	Kind       chain.TxKind  `json:"kind"`
	From       chain.Address `json:"from"`
	Nonce      uint64        `json:"nonce,string"`
	To         chain.Address `json:"to"`
	Amount     uint64        `json:"amount,string"`
	Fee        uint64        `json:"fee,string"`
	ValidUntil uint64        `json:"validUntil,string"`
	Memo       hexBytes      `json:"memoHex"`
	Payload    hexBytes      `json:"payload"`
	Name       hexBytes      `json:"name,omitempty"`
}

type badSignature struct {
	Why       string          `json:"why"`
	PublicKey chain.PublicKey `json:"publicKey"`
	Message   hexBytes        `json:"message"`
	Signature chain.Signature `json:"signature"`
}

// hexBytes are hexadecimal in JSON.
type hexBytes []byte

func (b hexBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b), nil }

var genesis = chain.Sum([]byte("posnet vector genesis"))

func testKey(text string) keys.PrivateKey { return keys.FromSeed(chain.Sum([]byte(text))) }

func TestVectorsAreTrue(t *testing.T) {
	t.Parallel()
	text, err := json.MarshalIndent(makeVectors(t), "", " ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	golden.Check(t, "vectors.json", text) // if it changes, every client must follow
}

func makeVectors(t *testing.T) *vectors {
	t.Helper()
	alice, bob := testKey("posnet vector 1"), testKey("posnet vector 2")
	v := &vectors{About: about, GenesisHash: genesis, RefusalCodes: chain.RefusalCodes()}
	for _, text := range []string{"posnet vector 1", "posnet vector 2", "posnet vector 3"} {
		pub := testKey(text).Public()
		v.Keys = append(v.Keys, keyVector{text, pub, pub})
	}
	v.Addresses = badAddresses(t, bob.Public())
	for _, pos := range []string{"0", "1", "1.5", "0.000001", "25.000000", "007", "1152921504606.846976"} {
		units, err := chain.ParsePOS(pos)
		if err != nil {
			t.Fatal(err)
		}
		v.Amounts = append(v.Amounts, amountVector{pos, units})
	}
	v.BadAmounts = []badText{
		{"", "empty"}, {"-1", "negative"}, {"1,5", "a comma"}, {"1.", "nothing behind the point"}, {".5", "nothing before the point"},
		{"0.0000001", "seven decimals"}, {"1e3", "an exponent"}, {"1152921504606.846977", "above the largest supply"}, {"١", "other digits"},
	}
	for _, bad := range v.BadAmounts {
		if _, err := chain.ParsePOS(bad.Text); err == nil {
			t.Errorf("the amount %q is read, and should not be: %s", bad.Text, bad.Why)
		}
	}
	v.Transactions = transactions(t, alice, bob.Public())
	v.BadSignatures = badSignatures(t, alice, bob, v.Transactions)
	v.Tickets = tickets(t)
	v.Assets, v.BadAssets = assets(t)
	v.Approved = approvedTransactions(t)
	v.WithNames = transactionsWithNames(t)
	v.Invoices = invoices()
	v.BadApprovalFiles = badApprovalFiles(t, v.Approved, filesWithWrongFields(t, v.WithNames))
	v.NewNames = newNames()
	v.NamedApprovalFiles = namedApprovalFiles(t)
	v.AssetAmounts = assetAmounts(t)
	v.BadAssetAmounts = badAssetAmounts(t)
	v.PrintedAmounts = printedAmounts(t)
	return v
}

func badAddresses(t *testing.T, a chain.Address) []badText {
	t.Helper()
	five, err := bech32.ConvertBits(a[:], 8, 5, true)
	if err != nil {
		t.Fatal(err)
	}
	short, err := bech32.ConvertBits(a[:31], 8, 5, true)
	if err != nil {
		t.Fatal(err)
	}
	padded := slices.Clone(five)
	padded[len(padded)-1] |= 1 // of the four bits that fill the last character
	must := func(s string, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	good := a.String()
	swapped := []byte(good)
	swapped[20], swapped[21] = swapped[21], swapped[20]
	if swapped[20] == swapped[21] {
		t.Fatal("the two characters that are swapped are the same")
	}
	bad := []badText{
		{"", "empty"},
		{good[:len(good)-1], "the last character is missing"},
		{good + "q", "one character too many"},
		{string(swapped), "two characters are swapped"},
		{good[:10] + strings.ToUpper(good[10:]), "capital and small letters are mixed"},
		{good[:10] + "b" + good[11:], "b is no character of bech32"},
		{must(bech32.Encode("pos", five)), "the checksum is of bech32, not of bech32m"},
		{must(bech32.EncodeM("cosmos", five)), "the prefix is of another network"},
		{must(bech32.EncodeM("pos", short)), "31 bytes instead of 32"},
		{must(bech32.EncodeM("pos", padded)), "the bits that fill the last character are not zero"},
	}
	for _, b := range bad {
		if _, err := chain.ParseAddress(b.Text); err == nil {
			t.Errorf("the address %q is read, and should not be: %s", b.Text, b.Why)
		}
	}
	return bad
}

func transactions(t *testing.T, from keys.PrivateKey, to chain.Address) (all []txVector) {
	t.Helper()
	plain := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: to, Amount: 1_500_000, Fee: 1000, ValidUntil: 20_042}
	for _, c := range []struct {
		name   string
		change func(*chain.Tx)
	}{
		{"a transfer without memo", func(*chain.Tx) {}},
		{"a short memo", func(tx *chain.Tx) { tx.Memo = []byte("order-4711") }},
		{"a memo of 23 bytes, the longest with a head of one byte", func(tx *chain.Tx) { tx.Memo = bytes.Repeat([]byte("m"), 23) }},
		{"a memo of 24 bytes", func(tx *chain.Tx) { tx.Memo = bytes.Repeat([]byte("m"), 24) }},
		{"a memo of 128 bytes, the longest", func(tx *chain.Tx) { tx.Memo = []byte(strings.Repeat("grün ✓", 12) + strings.Repeat("!", 20)) }},
		{"a memo that is no text", func(tx *chain.Tx) { tx.Memo = []byte{0, 0xff, 0xfe} }},
		{"the largest amount", func(tx *chain.Tx) { tx.Amount = chain.MaxSupply }},
		{"the smallest amount, and no fee", func(tx *chain.Tx) { tx.Amount, tx.Fee = 1, 0 }},
		{"no limit of time", func(tx *chain.Tx) { tx.ValidUntil = 0 }},
		{"the largest validUntil and nonce", func(tx *chain.Tx) { tx.ValidUntil, tx.Nonce = 1<<64-1, 1<<64-1 }},
		{"numbers at the edges of their lengths", func(tx *chain.Tx) { tx.Nonce, tx.Amount, tx.Fee, tx.ValidUntil = 23, 24, 255, 256 }},
		{"longer ones", func(tx *chain.Tx) { tx.Nonce, tx.Amount, tx.Fee, tx.ValidUntil = 65_535, 65_536, 1<<32-1, 1<<32 }},
		{"a number that a float cannot hold", func(tx *chain.Tx) { tx.Amount = 1<<53 + 1 }},
		{"a payment to oneself", func(tx *chain.Tx) { tx.To = from.Public() }},
		{"stake", func(tx *chain.Tx) { tx.Kind = chain.TxStake }},
		{"a new validator", func(tx *chain.Tx) {
			tx.Kind, tx.To, tx.Amount, tx.Payload = chain.TxRegister, from.Public(), 0, registration(from.Public())
		}},
		{"valid until a time", func(tx *chain.Tx) { tx.ValidUntil = 1_767_229_200_123 }},
		{"stake that becomes worth 20 POS", func(tx *chain.Tx) {
			tx.Kind, tx.Amount, tx.Payload = chain.TxAdjust, 0, chain.TargetPayload(20*chain.UnitsPerPOS)
		}},
		{"a validator that joins", func(tx *chain.Tx) { tx.Kind, tx.To, tx.Amount, tx.Fee = chain.TxEnter, from.Public(), 0, 0 }},
		{"a decision that bars a validator", func(tx *chain.Tx) {
			tx.Kind, tx.Amount, tx.Payload = chain.TxDecide, 0, chain.BarredPayload(true)
		}},
	} {
		tx := plain
		tx.From = from.Public()
		c.change(&tx)
		message := chain.TxMessage(genesis, &tx)
		signed := chain.SignedTx{Tx: tx, Signature: from.Sign(message)}
		raw := chain.Encode(&signed)
		if _, err := chain.DecodeTx(raw); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		if !keys.Verify(tx.From, message, signed.Signature) {
			t.Errorf("%s: the signature is wrong", c.name)
		}
		all = append(all, txVector{
			Name: c.name, Encoding: chain.Encode(&tx), ID: tx.ID(), Message: message, Signature: signed.Signature, Signed: raw,
			Tx: txFields{tx.Kind, tx.From, tx.Nonce, tx.To, tx.Amount, tx.Fee, tx.ValidUntil, tx.Memo, tx.Payload, tx.Name},
		})
	}
	return all
}

func registration(account chain.Address) []byte {
	consensus, vrf, peer := testKey("posnet vector consensus"), testKey("posnet vector vrf"), testKey("posnet vector peer")
	r := &chain.Registration{Keys: chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}}
	message := chain.RegistrationMessage(genesis, account, &r.Keys)
	r.ConsensusProof, r.VRFProof, r.PeerProof = consensus.Sign(message), vrf.Sign(message), peer.Sign(message)
	return chain.Encode(r)
}

func badSignatures(t *testing.T, alice, bob keys.PrivateKey, good []txVector) []badSignature {
	t.Helper()
	message, signature, other := good[0].Message, good[0].Signature, good[1]
	flipped, long := signature, signature
	flipped[0] ^= 1
	// The order of the group is added to the second half: the same number, in a form that nobody may accept.
	order, err := hex.DecodeString("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010")
	if err != nil {
		t.Fatal(err)
	}
	carry := 0
	for i, b := range order {
		carry += int(long[32+i]) + int(b)
		long[32+i], carry = byte(carry), carry>>8
	}
	bad := []badSignature{
		{"one bit differs", alice.Public(), message, flipped},
		{"of another transaction", alice.Public(), message, other.Signature},
		{"for another network", alice.Public(), message, alice.Sign(slices.Concat([]byte("posnet/tx/v1"), make([]byte, 32), good[0].Encoding))},
		{"by another key", alice.Public(), message, bob.Sign(message)},
		{"the second half is not reduced", alice.Public(), message, long},
		{"zero", alice.Public(), message, chain.Signature{}},
	}
	for _, b := range bad {
		if keys.Verify(b.PublicKey, b.Message, b.Signature) {
			t.Errorf("a signature is good, and should not be: %s", b.Why)
		}
	}
	return bad
}
