package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// A chain of a released version moves to version 2 of the protocol while its node runs, and then its stake can leave.
func TestAReleasedChainMovesToVersion2(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := &testNet{t: t, faucet: releasedKey("faucet"), dirs: []string{t.TempDir()}, nodes: make([]*testNode, 1)}
	unpackReleased(t, releasedData("0.1.0"), network.dirs[0])
	placeReleasedKeys(t, network.dirs[0], false)
	live := t.TempDir()
	network.tune = func(_ int, cfg *node.Config) { cfg.LiveDir = live }
	network.start(0)
	var genesis chain.Genesis
	network.get(0, "genesis", &genesis)
	network.genesis = &genesis
	type protocol struct{ Version, Upgrade uint64 }
	var n struct{ Protocol protocol }
	if network.get(0, "node", &n); n.Protocol != (protocol{Version: 1}) {
		t.Fatalf("the chain begins with %+v", n.Protocol)
	}

	at := network.height(0) + 300 // some seconds
	if err := os.WriteFile(filepath.Join(live, "upgrade"), fmt.Appendf(nil, "2@%d\n", at), 0o600); err != nil {
		t.Fatal(err)
	}
	network.eventually("the chain has version 2", func() bool {
		network.get(0, "node", &n)
		return n.Protocol.Version == 2
	})
	for height, version := range map[uint64]uint64{at - 1: 1, at: 2} {
		var b struct{ Header struct{ Version uint64 } }
		if network.get(0, fmt.Sprint("blocks/", height), &b); b.Header.Version != version {
			t.Errorf("block %d has version %d, want %d", height, b.Header.Version, version)
		}
	}
	var self struct{ Address chain.Address }
	network.get(0, "node", &self)
	network.sign(0, chain.Tx{Kind: chain.TxAdjust, Nonce: 62, To: self.Address, ValidUntil: chain.FirstTime << 4, Payload: chain.TargetPayload(40)}, "?wait=final")
	var staker struct{ Stake struct{ Bonded string } }
	if network.get(0, "accounts/"+chain.Address(network.faucet.Public()).String(), &staker); staker.Stake.Bonded != "40" {
		t.Errorf("of 100 bonded %s stay, want 40", staker.Stake.Bonded)
	}

	if testing.Short() {
		return
	}
	if err := os.WriteFile(filepath.Join(live, "upgrade"), []byte("3@1"), 0o600); err != nil {
		t.Fatal(err)
	}
	network.reachesProtocol(0, chain.Version3)
	network.payWithTicket(0, 1)
}

// Four owners agree on a height. One of them is offline then, and never sets it.
func TestAChainOfFourOwnersMovesToTheNextVersion(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs four nodes")
	}
	for _, version := range []uint64{chain.Version3, chain.Version4} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) { fourOwnersMoveTo(t, version) })
	}
}

func fourOwnersMoveTo(t *testing.T, version uint64) {
	const height, late = 3, 3
	network := newTestNet(t, 4, func(p *chain.Params) { p.MaxIdle = 0 }) // one block for each transfer
	if version > chain.Version3 {
		network.beginWith(version - 1)
	}
	network.tune = func(i int, cfg *node.Config) {
		cfg.Owner = fmt.Sprint("owner-", i)
		if i != late {
			cfg.Upgrade = fmt.Sprintf("%d@%d", version, height)
		}
	}
	for i := range 4 {
		network.start(i)
	}

	network.transfer(0, 1)
	network.stop(late)
	network.transfer(0, 2)
	network.transfer(0, 3)
	network.reachesProtocol(0, version)
	network.payWithTicket(0, 1)

	// Without the first owner, the quorum needs the late one.
	network.start(late)
	network.reachesProtocol(late, version)
	network.stop(0)
	network.payWithTicket(late, 2)

	for at, want := range map[uint64]uint64{height - 1: version - 1, height: version} {
		var b struct{ Header struct{ Version uint64 } }
		network.get(late, fmt.Sprint("blocks/", at), &b)
		if b.Header.Version != want {
			t.Errorf("block %d has version %d, want %d", at, b.Header.Version, want)
		}
	}
}

func (network *testNet) reachesProtocol(i int, version uint64) {
	network.t.Helper()
	network.eventually(fmt.Sprintf("node %d has protocol version %d", i, version), func() bool {
		var n struct{ Protocol struct{ Version uint64 } }
		network.get(i, "node", &n)
		return n.Protocol.Version == version
	})
}

// payWithTicket waits until a transfer is final that needs protocol version 3 or later.
func (network *testNet) payWithTicket(i int, ticket uint64) {
	network.t.Helper()
	network.sign(i, chain.Tx{
		Kind: chain.TxTransfer, Nonce: 1<<52 + ticket, ValidUntil: chain.FirstTime << 4,
		To: network.genesis.Validators[0].Address, Amount: 1,
	}, "?wait=final")
}

// beginWith makes the genesis file ask for a version.
func (network *testNet) beginWith(version uint64) {
	network.t.Helper()
	network.genesis.Protocol = version
	file, err := network.genesis.MarshalFileWithProtocol()
	if err == nil {
		err = os.WriteFile(network.file, file, 0o600)
	}
	if err != nil {
		network.t.Fatal(err)
	}
}

func TestAGenesisFileAloneGivesAChainItsVersion(t *testing.T) {
	t.Parallel()
	for _, version := range []uint64{chain.Version3, chain.Version4} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) { beginsByItsFile(t, version) })
	}
}

func beginsByItsFile(t *testing.T, version uint64) {
	network := newTestNet(t, 1, func(p *chain.Params) { p.MaxIdle = 0 })
	network.beginWith(version)

	network.start(0)
	var served chain.Genesis
	if network.get(0, "genesis", &served); served.Protocol != 0 {
		t.Error("the API serves a genesis that released clients refuse")
	}
	network.stop(0)

	network.file = "" // only the first start needs it
	network.start(0)
	network.transfer(0, 1)
	network.reachesProtocol(0, version)
}
