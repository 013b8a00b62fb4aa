package withnode_test

import (
	"embed"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
)

// Release 0.4.0 wrote these files of a DirOutbox. It signed the wage twice under one name: the second transaction, which
// has a higher fee, replaces the first. Never rewrite them.
//
//go:embed testdata/outbox-0.4.0.json
var releasedOutbox []byte

func TestATicketInTheDirOutboxOfAReleaseIsResent(t *testing.T) {
	t.Parallel()
	var released struct {
		Name  string
		ID    chain.Hash // of the second transaction
		Files map[string][]byte
	}
	expectError(t, json.Unmarshal(releasedOutbox, &released), nil)
	dir := t.TempDir()
	for name, content := range released.Files {
		expectError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600), nil)
	}

	solo, net := connectVersion3(t)
	receipt, err := net.Pay(t.Context(), solo.Faucet, released.Name, wage, client.DirOutbox(dir))
	if err != nil || receipt.ID != released.ID {
		t.Errorf("got %+v and %v, want transaction %s", receipt, err, released.ID)
	}
}

// The release paid one name in each of these, with the block in blocks.txt, and left another pending. The outboxes were
// new, except that "nonces" was made to look like one of 0.4.0. Never rewrite them.
//
//go:embed all:testdata/0.4.0 all:testdata/0.10.0
var releasedOutboxes embed.FS

func TestTheNamesInTheDirOutboxesOfReleasesKeepTheirTransactions(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]struct{ paid, pending string }{
		"0.4.0": {
			paid:    "440ab0028dec974c3b4b7d64fbf23c4e8d52bd7707932ff7b3f3266ec876b67b",
			pending: "7e7b23fe76129abcab7287787c509c89d40de1873a87809fe5082d89674d24e0",
		},
		"0.10.0/tickets": {
			paid:    "0d7129052b361a075f2d29bbf14c61c6aec283d17cf2f6a8acd2ee37fed0fa86",
			pending: "b5c3a56dcee76fbce25bd546458abeee2b490394765ce08fbc3516c6e05d7e00",
		},
		"0.10.0/nonces": {
			paid:    "5dbef0d798f11789532b78d3ef581c21aa68224091de7765969b63e230ad57b2",
			pending: "c77f017648ce2b996e2b81a52d659e8e08ac839c6efa77e37aea155d0c5fec5b",
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			fixture := "testdata/" + kind
			dir := t.TempDir()
			expectError(t, os.CopyFS(dir, must(fs.Sub(releasedOutboxes, fixture+"/outbox"))), nil)
			o := newOffice(t)
			o.solo.ForgeStored(must(releasedOutboxes.ReadFile(fixture + "/blocks.txt")))

			repeat := func(name string, amount uint64, memo, id string, height uint64) {
				t.Helper()
				payment := client.Payment{To: mill.Public(), Amount: amount, Asset: "POS", Memo: memo}
				receipt, err := o.net.Pay(t.Context(), o.solo.Faucet, name, payment, client.DirOutbox(dir))
				if err != nil || receipt.ID.String() != id || receipt.Height != height {
					t.Errorf("%s: got %+v and %v, want transaction %s in block %d", name, receipt, err, id, height)
				}
			}
			repeat("Invoice 1", 5, "café", want.paid, 2)
			o.expectPaid(5)
			repeat("invoice-2", 7, "tea", want.pending, 3)
			o.expectPaid(12)

			receipt := must(o.pay("new", client.DirOutbox(dir)))
			if nonce := o.nonceOf(receipt); nonce != o.ticket("new") {
				t.Errorf("a new name has the nonce %d, want its ticket", nonce)
			}
		})
	}
}
