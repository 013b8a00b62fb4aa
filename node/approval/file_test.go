package approval_test

import (
	"bytes"
	_ "embed"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// fixture is a file of version 1. Never rewrite it: later releases must read it.
//
//go:embed testdata/version1.json
var fixture string

var (
	alice = keys.FromSeed([32]byte{1})
	bob   = keys.FromSeed([32]byte{2})
	carol = keys.FromSeed([32]byte{3})

	acme chain.Address = keys.FromSeed([32]byte{4}).Public()
	mill chain.Address = keys.FromSeed([32]byte{5}).Public()
)

// trade is an exchange that acme sends.
func trade() *chain.Tx {
	return &chain.Tx{
		Kind: chain.TxDeal, From: acme, Nonce: chain.FirstTicket + 17, Fee: 5000, ValidUntil: 1_800_000_000_000,
		Memo: []byte("trade-1"),
		Payload: chain.DealPayload([]chain.Part{
			{From: acme, To: mill, Asset: chain.AssetAt(812, 3), Amount: 10_000, Memo: []byte("invoice-17")},
			{From: mill, To: acme, Amount: 5},
		}),
	}
}

// signedBy is the file of trade, with approvals for acme.
func signedBy(t *testing.T, signers ...keys.PrivateKey) *approval.File {
	t.Helper()
	file, err := approval.New(chain.Hash{7}, trade())
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range signers {
		if err := file.Sign(t.Context(), acme, key.Public(), settlement.KeySigner(key)); err != nil {
			t.Fatal(err)
		}
	}
	return file
}

func TestTheStoredFileIsReadAndWrittenUnchanged(t *testing.T) {
	t.Parallel()
	want := signedBy(t, alice, bob)
	if got := string(want.Marshal()); got != fixture {
		t.Errorf("got\n%s\nwant\n%s", got, fixture)
	}

	savedOnWindows := "\ufeff" + strings.ReplaceAll(fixture, "\n", "\r\n")
	for _, text := range []string{fixture, savedOnWindows} {
		file, err := approval.Parse([]byte(text))
		if err != nil || !bytes.Equal(file.Signed(), want.Signed()) {
			t.Errorf("got %+v and %v, want %+v", file, err, want)
		}
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	t.Parallel()
	edited := func(old, replacement string) string { return strings.Replace(fixture, old, replacement, 1) }
	changed := func(change func(*approval.File)) string {
		file := signedBy(t, alice, bob)
		change(file)
		return string(file.Marshal())
	}

	for name, c := range map[string]struct{ text, want string }{
		"empty":              {"", "not an approval file"},
		"truncated":          {fixture[:200], "not an approval file"},
		"two files":          {fixture + fixture, "not an approval file"},
		"too long":           {fixture + strings.Repeat(" ", approval.MaxFileBytes), "more than"},
		"a later version":    {edited(`"version": 1`, `"version": 4, "new": 0`), "update the program"},
		"version 0":          {edited(`"version": 1`, `"version": 0`), "version must be 1"},
		"a description":      {edited(`{`, `{"amount": "1",`), "amount"},
		"a repeated field":   {edited(`{`, `{"tx": "00",`), "tx"},
		"not hexadecimal":    {edited(`"tx": "`, `"tx": "x`), "hexadecimal"},
		"no chain":           {changed(func(f *approval.File) { f.Genesis = chain.Hash{} }), "genesis hash"},
		"another chain":      {changed(func(f *approval.File) { f.Genesis[0]++ }), "signature"},
		"another fee":        {changed(func(f *approval.File) { f.Tx.Fee++ }), "signature"},
		"no ticket":          {changed(func(f *approval.File) { f.Tx.Nonce = 1 }), "no ticket"},
		"no expiry":          {changed(func(f *approval.File) { f.Tx.ValidUntil = 0 }), "no expiry"},
		"an approval twice":  {changed(func(f *approval.File) { f.Approvals[1] = f.Approvals[0] }), "damaged"},
		"unsorted approvals": {changed(func(f *approval.File) { slices.Reverse(f.Approvals) }), "damaged"},
	} {
		_, err := approval.Parse([]byte(c.text))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, c.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(fixture))
	f.Add((&approval.File{Genesis: chain.Hash{7}, Tx: *trade()}).Marshal()) // no signature guards its bytes
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := approval.Parse(data)
		if err != nil {
			return
		}
		if err := file.Tx.Check(); err != nil {
			t.Fatalf("a malformed transaction was accepted: %v", err)
		}

		again, err := approval.Parse(file.Marshal())
		if err != nil || again.Genesis != file.Genesis || !bytes.Equal(again.Signed(), file.Signed()) {
			t.Fatalf("after writing and reading, got %+v and %v, want %+v", again, err, file)
		}
	})
}
