package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

// The files of an invitation in the live directory, as in a pod: the node joins by snapshot, reports a block that the peers no longer
// have, and continues with a newer one.
func TestANewerInvitationTakesEffectWithoutARestart(t *testing.T) {
	t.Parallel()
	network := busy(t, 8)
	invite := func(dir string, height uint64) {
		var b aBlock
		network.get(0, fmt.Sprint("blocks/", height), &b)
		for name, text := range map[string]string{invitation.PeersKey: "127.0.0.1:1", invitation.TrustedKey: fmt.Sprint(height, " ", b.Hash)} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	first, second := t.TempDir(), t.TempDir()
	invite(first, 2)
	invite(second, 2)
	network.tune = func(_ int, cfg *node.Config) { cfg.LiveDir = first }
	network.start(3)
	var n aNode
	if network.get(3, "node", &n); n.FirstHeight <= 2 {
		t.Fatalf("the node has blocks from %d on: it was to join by snapshot", n.FirstHeight)
	}
	base := n.FirstHeight
	newer := t.TempDir()
	invite(newer, base)
	for i := range 3 {
		network.stop(i)
	}

	cfg := node.DefaultConfig()
	cfg.DataDir, cfg.Genesis, cfg.LiveDir, cfg.Log = t.TempDir(), network.file, second, quiet()
	cfg.IP, cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = "127.0.0.1", 0, 0, 0
	cfg.Peers = []string{fmt.Sprint("127.0.0.1:", network.nodes[3].ports.API)}
	listening, started := make(chan string, 2), make(chan node.Ports, 1)
	cfg.Listening, cfg.Started = func(apiAddress string) { listening <- apiAddress }, func(p node.Ports) { started <- p }
	ctx, cancel := context.WithCancel(t.Context())
	joiner := &testNode{cancel: cancel, done: make(chan error, 1)}
	go func() { joiner.done <- node.Run(ctx, cfg) }()
	network.nodes = append(network.nodes, joiner)
	defer network.stop(4)
	apiAddress := <-listening
	fmt.Sscan(apiAddress[strings.LastIndex(apiAddress, ":")+1:], &joiner.ports.API)
	network.eventually("it reports the old block", func() bool {
		network.get(4, "node", &n)
		return n.Reason == api.ReasonTrustedBlockTooOld && strings.Contains(n.Message, "no peer has block 2 any more: ask for a new invitation")
	})
	if err := os.Rename(filepath.Join(newer, invitation.TrustedKey), filepath.Join(second, invitation.TrustedKey)); err != nil {
		t.Fatal(err)
	}
	<-started
	if network.get(4, "node", &n); n.FirstHeight < base {
		t.Errorf("the node is %+v", n)
	}
}
