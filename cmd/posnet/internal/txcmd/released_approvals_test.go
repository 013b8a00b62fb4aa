package txcmd_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// The command line of release 0.10.0 wrote the named files that have approvals. It always names and approves a file, so
// package approval of that release wrote the others, with the same transaction. Never change them.
func TestTheApprovalFilesOfRelease0100AreCompletedAndPaid(t *testing.T) {
	t.Parallel()
	const id = "f08619ddb2a21469e2327a3a94711eef422711cb95a726b458acb485616dc597"
	for file, c := range map[string]struct {
		name      string
		approvals int // Alice's, and then Bob's
	}{
		"plain.json":          {},
		"plain-approved.json": {approvals: 1},
		"named.json":          {name: "invoice-17"},
		"named-approved.json": {name: "invoice-17", approvals: 1},
		"named-complete.json": {name: "invoice-17", approvals: 2},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.must(os.CopyFS(o.dir, os.DirFS(filepath.Join(released, "approvals"))))

			want := httpapitest.Deal(o.Acme.Gives(o.Worker, 500, o.EuroID, ""))
			want.From, want.Memo = o.Acme.Address, []byte("invoice-17")
			want.Nonce, want.Fee, want.ValidUntil = 4779592146445634, 3000, 1799756123859
			got := o.read(file)
			if got.Genesis != o.solo.GenesisHash() || got.Name != c.name || got.Tx.ID() != want.ID() {
				t.Errorf("got %+v, want the name %q and the transaction %+v", got, c.name, want)
			}

			board := []chain.Signer{
				{Account: o.Acme.Address, Key: o.Alice.Address},
				{Account: o.Acme.Address, Key: o.Bob.Address},
			}
			var signers []chain.Signer
			for _, approval := range got.Approvals {
				signers = append(signers, chain.Signer{Account: approval.Account, Key: approval.Key})
			}
			if !slices.Equal(signers, board[:c.approvals]) {
				t.Errorf("got approvals by %v, want %v", signers, board[:c.approvals])
			}

			approve := "approve @" + file + " --outbox @box"
			if c.name == "" {
				approve += " --once invoice-17"
			}
			if c.approvals == 0 {
				o.tx(0, approve+" --key-file @alice", "incomplete")
			}
			if c.approvals < len(board) {
				approve += " --key-file @bob"
			}
			o.tx(0, approve+" --wait", "final", id)
			o.hasEuros(o.Worker.Address, "75.00")
		})
	}
}
