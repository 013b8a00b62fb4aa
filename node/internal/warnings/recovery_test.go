package warnings

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
)

func TestAPendingRecoverySaysWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	set := validators(t, 2)
	self, other := set.At(0).Address, set.At(1).Address
	record := &recovery.Record{Height: 13, ID: chain.Hash{7}, Set: set}
	for _, c := range []struct {
		height  uint64
		waiting []chain.Address
		problem string
		want    string
	}{
		{12, []chain.Address{other}, "", "waits for " + other.String()},
		{12, []chain.Address{self, other}, "its sign-state is empty", "its sign-state is empty"},
		{9, []chain.Address{self, other}, "", "continues from block 12, and this node has block 9"},
		{12, nil, "", "vote on block 13"},
	} {
		progress := &replica.RecoveryProgress{Record: record, Waiting: c.waiting, Problem: c.problem}
		got := Recovering(&replica.View{Height: c.height, Set: set, Recovery: progress}, self)
		if !strings.Contains(got, c.want) || !strings.Contains(got, record.ID.String()) {
			t.Errorf("got %q, want the fingerprint and %q", got, c.want)
		}
	}
}

func networkWithoutPeers(t *testing.T) *gossip.Network {
	t.Helper()
	network, err := gossip.New(gossip.Config{
		Key: keys.FromSeed([32]byte{1}), Genesis: chain.Hash{1}, ListenIP: "127.0.0.1",
		OnFrame: func(gossip.PeerID, gossip.FrameKind, []byte) bool { return true },
		OnPeer:  func(gossip.PeerID, bool) {},
		Admit:   func(gossip.PeerID, [][]byte) []error { return nil },
		Pending: func(bool, int) []gossip.Pending { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return network
}

func TestAHaltPointsToARecoveryUntilOneIsPending(t *testing.T) {
	t.Parallel()
	uptime := time.Second
	m := NewMonitor(Config{Network: networkWithoutPeers(t), Uptime: func() time.Duration { return uptime }})
	v := &replica.View{Set: validators(t, 2), Due: true, HeardQuorum: true}
	m.TrackDue(nil, v)
	uptime += haltedAfter

	if got := m.halted(v); !strings.Contains(got, "permanently lost") {
		t.Errorf("without a recovery: %q", got)
	}
	v.DiskFull = true
	if got := m.halted(v); !strings.HasSuffix(got, DiskFull) || strings.Contains(got, "offline") {
		t.Errorf("with a full disk: %q", got)
	}
	v.DiskFull = false
	v.Recovery = &replica.RecoveryProgress{Record: &recovery.Record{}, Waiting: []chain.Address{v.Set.At(0).Address}}
	if got := m.halted(v); !strings.HasSuffix(got, "is pending") {
		t.Errorf("with a pending recovery: %q", got)
	}
}

func TestANodeWarnsUntilItHasTheLastEmptyBlockOfALoss(t *testing.T) {
	t.Parallel()
	v := validators(t, 1).At(0)
	member := chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake}
	list, err := recovery.NewList([]chain.Recovery{{
		Genesis: chain.Hash{1}, Height: 5, Parent: chain.Hash{1}, Round: 2, AcceptLoss: true, EmptyUntil: 105, Reason: "lost",
		Members: []chain.RecoveryValidator{member},
	}})
	if err != nil {
		t.Fatal(err)
	}

	for height, want := range map[uint64]string{4: "", 5: "up to block 105 (100 left)", 104: "(1 left)", 105: ""} {
		got := skippingBlocks(&replica.View{Height: height, Recoveries: list})
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("at height %d the warning is %q, want %q", height, got, want)
		}
	}
}
