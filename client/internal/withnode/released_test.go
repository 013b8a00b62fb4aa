package withnode_test

import (
	"embed"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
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

	solo, net := connectEager(t)
	receipt, err := net.Pay(t.Context(), solo.Faucet, released.Name, wage, client.DirOutbox(dir))
	if err != nil || receipt.ID != released.ID {
		t.Errorf("got %+v and %v, want transaction %s", receipt, err, released.ID)
	}
}

// The release paid one name in each of these, with the block in blocks.txt, and left another pending. The outboxes were
// new, except that "nonces" was made to look like one of 0.4.0. Never rewrite them.
//
//go:embed all:testdata/0.4.0 all:testdata/0.10.0 testdata/0.11.0/outbox testdata/0.11.0/blocks.txt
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
		"0.11.0": {
			paid:    "d0c3e95234fdd5859c3562b84aa2ad919063852a7f5a133734767befe30598aa",
			pending: "4bcab4ddd2a517c7a6a9f73659c74ff3d730f0540b95b0bd7f55d50effe97e54",
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			fixture := "testdata/" + kind
			dir := t.TempDir()
			expectError(t, os.CopyFS(dir, must(fs.Sub(releasedOutboxes, fixture+"/outbox"))), nil)
			o := officeOn(t, httpapitest.NewVersion3(t))
			o.solo.ForgeStored(must(releasedOutboxes.ReadFile(fixture + "/blocks.txt")))
			o.solo.UpgradeToVersion4()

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
			repeat("invoice-2", 7, "tea", want.pending, 4)
			o.expectPaid(12)

			receipt := must(o.pay("new", client.DirOutbox(dir)))
			if nonce := o.nonceOf(receipt); nonce != o.ticket("new") {
				t.Errorf("a new name has the nonce %d, want its ticket", nonce)
			}
		})
	}
}

// The three libraries of release 0.11.0 read the payments to the mill at one node, and these calls returned these
// cursors. Block 2 has the transfer for order 1, block 3 a deal for order 2, and block 4 the transfers for orders 3
// and 4. A deal for order 5 and a transfer for order 6 came afterwards. Never rewrite them.
var (
	//go:embed testdata/0.11.0/cursors/cursors.json
	releasedCursors []byte
	//go:embed testdata/0.11.0/cursors/blocks.txt
	blocksOfReleasedCursors []byte
)

func TestTheCursorsOfTheLibrariesOfRelease0110ContinueWithTheEntries(t *testing.T) {
	t.Parallel()
	var stored map[string]struct {
		Cursor    string
		BlockHash chain.Hash
	}
	expectError(t, json.Unmarshal(releasedCursors, &stored), nil)
	o := officeOn(t, httpapitest.NewVersion3(t))
	o.solo.ForgeStored(blocksOfReleasedCursors)

	withinBlock, afterBlock := []string{"order-4", "order-5", "order-6"}, []string{"order-5", "order-6"}
	for call, want := range map[string][]string{
		"Go Follow":          withinBlock,
		"Go FollowEntries":   withinBlock,
		"Go Position":        afterBlock,
		"Python follow":      withinBlock,
		"Python history":     afterBlock,
		"Python receive":     afterBlock,
		"TypeScript follow":  withinBlock,
		"TypeScript history": afterBlock,
	} {
		query := api.EntryQuery{
			Accounts: []chain.Address{mill.Public()}, Assets: []string{api.AssetPOS},
			Cursor: stored[call].Cursor, BlockHash: stored[call].BlockHash,
		}
		var got []string
		for page, err := range o.net.Entries(t.Context(), query) {
			expectError(t, err, nil)
			for _, entry := range page.Entries {
				got = append(got, entry.Memo)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("after the cursor of %s come %q, want %q", call, got, want)
		}
	}
}
