package integration

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAStoppedCopyFollowsTheChainBesideItsOriginal(t *testing.T) {
	t.Parallel()
	const other, original, duplicate = 0, 1, 2
	network := newTestNet(t, 2, func(p *chain.Params) { p.MaxIdle = 0 })
	backup := t.TempDir()
	if err := os.CopyFS(backup, os.DirFS(network.dirs[original])); err != nil {
		t.Fatal(err)
	}
	network.dirs = append(network.dirs, backup)
	network.nodes = append(network.nodes, nil)

	network.start(other)
	network.start(original)
	network.transfer(other, 1)
	network.start(duplicate)
	network.eventually("the copy stops and starts again", func() bool { return len(network.nodes[duplicate].started) > 0 })

	var first, second api.Node
	network.get(original, "node", &first)
	network.get(duplicate, "node", &second)
	if second.Reason != api.ReasonDoubleIdentity || second.PeerID == first.PeerID {
		t.Fatalf("the copy has the reason %q and the peer ID %s, and the original has %s", second.Reason, second.PeerID, first.PeerID)
	}

	network.eventually("its status has the stop, with the way out of a halt", func() bool {
		var status api.Status
		network.get(duplicate, "status", &status)
		return slices.ContainsFunc(status.Warnings, func(w api.Warning) bool {
			return w.Reason == api.WarningStopped && strings.Contains(w.Message, "docs/recovery.md")
		})
	})
	network.eventually("both are connected at the same time", func() bool {
		var all api.Peers
		network.get(other, "peers", &all)
		has := func(id string) bool {
			return slices.ContainsFunc(all.Peers, func(p api.Peer) bool { return p.PeerID == id })
		}
		return has(first.PeerID) && has(second.PeerID)
	})
	network.transfer(other, 2)
	network.eventually("the copy follows", func() bool { return network.height(duplicate) >= 2 })
}
