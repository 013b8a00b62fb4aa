package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
)

// withKeysOnly returns a new data directory with the keys of another, and an empty sign-state.
func withKeysOnly(t *testing.T, from string) string {
	t.Helper()
	load := func(name string) keys.PrivateKey {
		key, _, err := keys.LoadPrivateFile(filepath.Join(from, name))
		if err != nil {
			t.Fatal(err)
		}
		return key
	}

	dir := t.TempDir()
	for _, name := range []string{"account.pem", "node.pem"} {
		if err := keys.SavePrivateFile(filepath.Join(dir, name), load(name)); err != nil {
			t.Fatal(err)
		}
	}
	err := signer.Create(vfs.Default, filepath.Join(dir, "validator"), load("validator/consensus.pem"), load("validator/vrf.pem"))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestAValidatorThatLostItsSignStateVotesAgainWithAPermission(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the node to read its live settings")
	}
	t.Parallel()
	for name, bySnapshot := range map[string]bool{"from the genesis": false, "by snapshot": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := newTestNet(t, 4, func(p *chain.Params) { p.MaxIdle = 200 })
			for i := range network.nodes {
				network.start(i)
			}
			network.stop(2) // so that each certificate has the signature of validator 3
			signedAt := network.height(0) + 2
			network.eventually("validator 3 signs", func() bool { return network.height(0) >= signedAt })
			network.start(2)
			network.stop(3)

			live := t.TempDir()
			network.dirs[3] = withKeysOnly(t, network.dirs[3])
			network.tune = func(int, *node.Config) {}
			if bySnapshot {
				network.trusting(signedAt)
			}
			trusting := network.tune
			network.tune = func(i int, cfg *node.Config) {
				trusting(i, cfg)
				cfg.LiveDir, cfg.NetworkUID, cfg.Ordinal = live, "of-an-operator", 3
			}
			network.start(3)
			startsAgain := func(why string) {
				n := network.nodes[3]
				network.eventually(why, func() bool { return len(n.started) > 0 })
				n.ports = <-n.started
			}
			if !bySnapshot {
				startsAgain("it stops, and changes its peer ID")
			}
			network.eventually("it has stopped", func() bool {
				var n api.Node
				network.get(3, "node", &n)
				return n.Reason == api.ReasonDoubleIdentity
			})

			permission := fmt.Appendf(nil, "1 1\n3 %d\n", network.height(0)+2)
			if err := os.WriteFile(filepath.Join(live, "resume-above"), permission, 0o600); err != nil {
				t.Fatal(err)
			}
			startsAgain("it resumes")

			network.stop(2)
			goal := network.height(0) + 3
			network.eventually("its votes make the quorum", func() bool { return network.height(0) >= goal })
		})
	}
}
