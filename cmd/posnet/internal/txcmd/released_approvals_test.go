package txcmd_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// newOfficeWithApprovals has the approval files of a release.
func newOfficeWithApprovals(t *testing.T, release string) *office {
	t.Helper()
	o := newOffice(t)
	o.must(os.CopyFS(o.dir, os.DirFS(filepath.Join(release, "approvals"))))
	return o
}

// The command line of each release wrote the named files that have approvals: 0.10.0 in version 1, and 0.11.0 in version 3.
// It always names and approves a file, so package approval of 0.10.0 wrote the others, with the same transaction. Never
// change them.
func TestTheApprovalFilesOfReleasesAreCompletedAndPaid(t *testing.T) {
	t.Parallel()
	transactions := map[string]struct {
		id         string
		validUntil uint64
	}{
		release0100: {"f08619ddb2a21469e2327a3a94711eef422711cb95a726b458acb485616dc597", 1799756123859},
		release0110: {"dca3df30912e9681a7e3fdb3daf9175b84a2f890e06ac2e4fdce72c6474f8dd3", 1800063238417},
	}
	for _, c := range []struct {
		release, file, name string
		approvals           int // Alice's, and then Bob's
	}{
		{release: release0100, file: "plain.json"},
		{release: release0100, file: "plain-approved.json", approvals: 1},
		{release: release0100, file: "named.json", name: "invoice-17"},
		{release: release0100, file: "named-approved.json", name: "invoice-17", approvals: 1},
		{release: release0100, file: "named-complete.json", name: "invoice-17", approvals: 2},
		{release: release0110, file: "named-approved.json", name: "invoice-17", approvals: 1},
		{release: release0110, file: "named-complete.json", name: "invoice-17", approvals: 2},
	} {
		t.Run(filepath.Base(c.release)+"/"+c.file, func(t *testing.T) {
			t.Parallel()
			o, tx := newOfficeWithApprovals(t, c.release), transactions[c.release]

			want := httpapitest.Deal(o.Acme.Gives(o.Worker, 500, o.EuroID, ""))
			want.From, want.Memo = o.Acme.Address, []byte("invoice-17")
			want.Nonce, want.Fee, want.ValidUntil = 4779592146445634, 3000, tx.validUntil
			got := o.read(c.file)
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

			approve := "approve @" + c.file + " --outbox @box"
			if c.name == "" {
				approve += " --once invoice-17"
			}
			if c.approvals == 0 {
				o.tx(0, approve+" --key-file @alice", "incomplete")
			}
			if c.approvals < len(board) {
				approve += " --key-file @bob"
			}
			o.tx(0, approve+" --wait", "final", tx.id)
			o.hasEuros(o.Worker.Address, "75.00")
		})
	}
}

// The command line of release 0.11.0 wrote run.json for 'tx deal --parts --whole', with Alice's key. It is a request of
// version 2. Never change it.
func TestTheFileOfARunOfRelease0110IsCompletedAndPaid(t *testing.T) {
	t.Parallel()
	o := newOfficeWithApprovals(t, release0110)
	o.tx(0, "show @run.json", "6516215a5a4fafa96a99934e4aef0345ec4917ba275cc24963515d25d0f925a3",
		"may", "101 in 2 deals", "101.00 EURB.3.0", o.Alice.Address.String(), "incomplete")

	o.tx(0, "approve @run.json --outbox @box"+asCarol, "final", "101 of 101 rows")
	o.usesUp(o.Acme.Address, "may#1", "may#2")
	o.hasEuros(o.Worker.Address, "171.00")
}

// The command line of release 0.11.0 wrote these for 'tx cancel FILE --out', with Bob's key. They are requests of version 4.
// Never change them.
func TestTheCancellationsOfRelease0110StopTheirPayments(t *testing.T) {
	t.Parallel()
	for file, c := range map[string]struct {
		id, stops string
		names     []string
	}{
		"cancel-named.json": {
			id:    "3c32e7da96f5b8df1256b893dfc915fb3fb64a044e1380dfdf7ddcbf39ceeb23",
			stops: "named-approved.json", names: []string{"invoice-17", "invoice-17#1"},
		},
		"cancel-run.json": {
			id:    "5a8abc37dcc21adea2d776adf9295b7bad78cd384558f763ff1f51d99dbdc9bc",
			stops: "run.json", names: []string{"may", "may#1", "may#2"},
		},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			o := newOfficeWithApprovals(t, release0110)
			o.tx(0, "approve @"+file+asCarol, c.id, "cancellation", "final")
			o.usesUp(o.Acme.Address, c.names...)

			o.tx(1, "approve @"+c.stops+asCarol, "cancelled")
			o.hasEuros(o.Worker.Address, "70.00")
		})
	}
}
