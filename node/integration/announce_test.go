package integration

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/httpapi/api"
)

// publish forwards connections to a port, as the host of a container does: 127.0.0.9 represents that host.
func publish(t *testing.T, to *atomic.Int64) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.9:0")
	if err != nil {
		t.Skipf("this machine has no second loopback address: %v", err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			outside, err := l.Accept()
			if err != nil {
				return
			}
			inside, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", to.Load()))
			if err != nil {
				_ = outside.Close()
				continue
			}
			for _, way := range [][2]net.Conn{{inside, outside}, {outside, inside}} {
				go func() {
					_, _ = io.Copy(way[0], way[1])
					_ = way[0].Close()
				}()
			}
		}
	}()
	return l.Addr().String()
}

func TestANodeBehindAPublishedPortReportsBothAndStaysReachableForNeighbours(t *testing.T) {
	t.Parallel()
	var inside atomic.Int64
	outside := publish(t, &inside)
	_, port, err := net.SplitHostPort(outside)
	if err != nil {
		t.Fatal(err)
	}
	network := newTestNet(t, 2, nil)
	network.tune = func(i int, cfg *node.Config) {
		if i == 0 {
			cfg.Announce = outside
		}
	}
	network.start(0)
	inside.Store(int64(network.nodes[0].ports.Peer))
	var told api.Node
	network.get(0, "node", &told)
	if fmt.Sprint(told.P2pPort) != port || told.Announced != outside || !slices.Equal(told.Addresses, []string{"127.0.0.9", "127.0.0.1"}) ||
		told.ListenPort != network.nodes[0].ports.Peer {
		t.Errorf("it announces %s, and reports %+v", outside, told)
	}
	network.start(1)
	network.transfer(1, 1) // needs the votes of both
	network.eventually("the other has the announced address", func() bool {
		var others api.Peers
		network.get(1, "peers", &others)
		return len(others.Peers) == 1 && others.Peers[0].Announced == outside
	})
}
