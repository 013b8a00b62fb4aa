package namespaces

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Four equal owners begin together. Two of them listen on loopback only, so they can dial and cannot be dialled.
func TestValidatorsThatCannotBeDialledVoteThroughARelay(t *testing.T) {
	w := newWorld(t)
	var all []*machine
	for i, name := range []string{"acme", "globex", "initech", "umbrella"} {
		all = append(all, w.machine(name, w.internet, fmt.Sprintf("11.0.0.%d/24", i+1)))
	}
	reachable, hidden := all[:2], all[2:]
	for i, m := range reachable {
		m.Posnet("init", "--announce", fmt.Sprintf("11.0.0.%d:8010", i+1))
	}
	for _, m := range hidden {
		m.Posnet("init")
	}
	w.beginTogether(all, "--max-idle", "500ms")
	for _, m := range reachable {
		m.Start("--invitation", "trade.yaml", "--owner", m.Name)
	}
	for _, m := range hidden {
		m.Start("--invitation", "trade.yaml", "--owner", m.Name, "--ip", "127.0.0.1")
	}
	for _, m := range all {
		m.Votes()
	}
	link := connected(hidden[0], hidden[1], "through a relay, and knows its owner", func(p api.Peer) bool { return p.Relayed && p.Owner == hidden[1].Name })
	hidden[0].TimeTransfers("all four run")

	// From here on every block needs the votes of both hidden validators.
	relay, spare := reachable[0], reachable[1]
	if !through(relay)(link) {
		relay, spare = spare, relay
	}
	relay.Kill()
	t.Logf("the relay is killed: a transfer is final after %s", hidden[0].Transfer(1).Round(time.Millisecond))
	link = connected(hidden[0], hidden[1], "through the other relay", through(spare))

	const batches, size = 6, 500
	var took time.Duration
	for i := range batches {
		took += hidden[i%2].Transfer(size)
	}
	t.Logf("%d transfers through the relay are final after %s", batches*size, took.Round(time.Millisecond))
	if after := connected(hidden[0], hidden[1], "after the load", relayed); after.ConnectedSince != link.ConnectedSince {
		t.Logf("the relayed connection was renewed under load: %+v, then %+v", link, after)
	}

	// After a start, a validator is silent until it has itself heard more than two thirds of the stake.
	hidden[1].Stop()
	hidden[1].Start()
	hidden[1].Votes()
	hidden[1].Transfer(1)

	relay.Start()
	relay.Votes()
	w.sameChain(all...)

	// The other relay vanishes without ending its connections.
	for _, m := range hidden {
		connected(m, relay, "again", direct)
	}
	spare.Shell("ip link set internet down")
	t.Logf("the relay has vanished: a transfer is final after %s", hidden[0].Transfer(1).Round(time.Millisecond))
	connected(hidden[0], hidden[1], "through the first relay", through(relay))
}
