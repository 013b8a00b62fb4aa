package namespaces

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/machines"
	"github.com/posnet/posnet/node/httpapi/api"
)

// found starts a chain of one validator, which makes a block at this interval.
func found(m *machine, interval string, flags ...string) {
	m.Posnet("init")
	m.Posnet("genesis", "create", "--private-chain=false", "--validator", "posnet-data=1000", "--account", machines.AccountFile+"=1000", "--max-idle", interval)
	m.Start(append([]string{"--genesis", "genesis.json"}, flags...)...)
	m.Reaches(3)
}

func running(n *api.Node) bool { return n.State == "Running" && n.Height > 0 }

// The machines have IPv4 on loopback only.
func TestAnInvitedMachineVotesWithIPv6OnlyAndOutlivesItsSeed(t *testing.T) {
	w := newWorld(t)
	var all []*machine
	for i, name := range []string{"founder", "guest", "follower"} {
		all = append(all, w.machine(name, w.internet, fmt.Sprintf("fd00::%d/64", i+1)))
	}
	founder, guest, follower := all[0], all[1], all[2]
	found(founder, "200ms", "--announce", "[fd00::1]:8010")

	w.invite(founder, guest)
	guest.Start("--invitation", "trade.yaml", "--register")
	if n := guest.Reports("follows the chain", running); n.FirstHeight <= 1 {
		t.Errorf("the guest did not join by snapshot: it has the blocks from %d on", n.FirstHeight)
	}
	founder.Send("transfer", guest.Address().String(), "101")
	guest.Registered()
	guest.Send("stake", machines.AccountFile, "100")
	guest.Votes()

	// The follower knows the guest only, and cannot be dialled: after its restart, it must find the founder by itself.
	follower.Write("genesis.json", founder.Read("genesis.json"))
	follower.Start("--genesis", "genesis.json", "--peers", "/ip6/fd00::2/tcp/8010/p2p/"+peerID(guest), "--ip", "127.0.0.1")
	connected(follower, founder, "directly", direct)
	w.sameChain(all...)
	follower.Stop()
	guest.Kill()
	follower.Start()
	connected(follower, founder, "although its only seed is dead", direct)
	founder.Transfer(1)
	w.sameChain(founder, follower)
}

// The founder keeps its last hundred blocks only, and the invitation's trusted block is not among them.
func TestAStaleInvitationIsReportedAndANewOneWorks(t *testing.T) {
	w := newWorld(t)
	founder, guest := w.machine("founder", w.internet, "11.0.0.1/24"), w.machine("guest", w.internet, "11.0.0.2/24")
	found(founder, "50ms", "--announce", "11.0.0.1:8010", "--keep-blocks", "100", "--disk-size", "1Ki")
	w.invite(founder, guest)
	invited := founder.Height()
	founder.Reports("has removed the trusted block", func(n *api.Node) bool { return n.FirstHeight > invited+1 })

	guest.Start("--invitation", "trade.yaml")
	n := guest.Reports("finds the trusted block too old", func(n *api.Node) bool { return n.Reason == api.ReasonTrustedBlockTooOld })
	if !strings.Contains(n.Message, "new invitation") {
		t.Errorf("the node does not say what to do: %s", n.Message)
	}

	// The founder stops pruning, so that the new invitation stays valid however slow the guest is.
	guest.Stop()
	founder.Stop()
	founder.Start("--announce", "11.0.0.1:8010")
	founder.Votes()
	w.invite(founder, guest)
	guest.Start()
	guest.Reports("follows the chain", running)
	w.sameChain(guest, founder)
}

// The only reachable node has no state to offer, because it waits for a trusted block that does not exist.
func TestASnapshotArrivesThroughARelay(t *testing.T) {
	w := newWorld(t)
	founder, relay, guest := w.machine("founder", w.internet, "11.0.0.1/24"), w.machine("relay", w.internet, "11.0.0.2/24"), w.machine("guest", w.internet, "11.0.0.3/24")
	hidden := []string{"--genesis", "genesis.json", "--peers", "11.0.0.2:8050", "--ip", "127.0.0.1"}
	found(founder, "200ms", hidden...)
	trusted, err := founder.Client.Block(t.Context(), "3")
	if err != nil {
		t.Fatal(err)
	}
	relay.Write("genesis.json", founder.Read("genesis.json"))
	relay.Start("--genesis", "genesis.json", "--trust-height", "1000000", "--trust-hash", trusted.Hash.String())
	guest.Write("genesis.json", founder.Read("genesis.json"))
	guest.Start(append(hidden, "--trust-height", "3", "--trust-hash", trusted.Hash.String())...)
	if n := guest.Reports("follows the chain", running); n.FirstHeight <= 1 {
		t.Errorf("the guest did not join by snapshot: it has the blocks from %d on", n.FirstHeight)
	}
	connected(guest, founder, "through the relay", through(relay))
	w.sameChain(founder, guest)
}
