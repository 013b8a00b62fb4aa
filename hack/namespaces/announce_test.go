package namespaces

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/machines"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Two validators share a private network. Each announces a port of a load balancer, which they cannot reach from inside themselves. A third
// validator is outside. Every block needs all three.
func TestNeighboursThatAnnounceAnOuterAddressConnectDirectly(t *testing.T) {
	w := newWorld(t)
	private, balancer := machines.NewSwitch(t, "private"), machines.NewHost(t, "balancer")
	w.internet.Connect(balancer, "11.0.0.1/24")
	private.Connect(balancer, "10.1.0.1/24")
	outer := func(i int) string { return fmt.Sprintf("balancer.acme.example:%d", 30010+i) }
	var neighbours []*machine
	for i := range 2 {
		m := w.machine(fmt.Sprint("acme-", i), private, fmt.Sprintf("10.1.0.%d/24", 10+i))
		balancer.Forward(outer(i), fmt.Sprintf("10.1.0.%d:8010", 10+i))
		m.Posnet("init", "--announce", outer(i))
		neighbours = append(neighbours, m)
	}
	outsider := w.machine("globex", w.internet, "11.0.0.2/24")
	outsider.Posnet("init")
	all := append(neighbours[:2:2], outsider)
	w.beginTogether(all, "--max-idle", "500ms")

	// Only one has a seed, so that the connection depends on what the API of the other reports.
	neighbours[0].Start("--invitation", "trade.yaml", "--announce", outer(0))
	neighbours[1].Start("--invitation", "trade.yaml", "--announce", outer(1), "--peers", "10.1.0.10:8050")
	connected(neighbours[1], neighbours[0], "directly", direct)
	if n := neighbours[0].Reaches(0); n.Announced != outer(0) || n.P2pPort != 30010 || n.ListenPort != 8010 {
		t.Errorf("the node reports the address %q, the outer port %d and the inner port %d", n.Announced, n.P2pPort, n.ListenPort)
	}

	outsider.Start("--invitation", "trade.yaml")
	for i, m := range neighbours {
		connected(outsider, m, "at its announced name", func(p api.Peer) bool { return direct(p) && p.Announced == outer(i) })
	}
	outsider.Transfer(1)
	w.sameChain(all...)
}
