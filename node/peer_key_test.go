package node

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// watchedValidator returns the watcher of the only validator of a set, and its view.
func watchedValidator(t *testing.T, mode peerKeyMode) (*peerKeyWatcher, *replica.View) {
	t.Helper()
	self := &chain.Identity{Address: newKey().Public(), Keys: chain.ValidatorKeys{
		Consensus: newKey().Public(), VRF: newKey().Public(), Peer: newKey().Public(),
	}}
	set, err := stake.NewSet([]stake.Validator{{Address: self.Address, Keys: self.Keys, Stake: 10}})
	if err != nil {
		t.Fatal(err)
	}

	v := &replica.View{Set: set}
	return &peerKeyWatcher{
		mode: mode, patience: cutOffAfter, self: self, started: time.UnixMilli(1000),
		view: func() *replica.View { return v }, peers: func() []gossip.Peer { return nil },
	}, v
}

func TestAStoppedNodeReturnsToItsOwnKeyOnlyIfItIsCutOff(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*peerKeyWatcher, *replica.View)
		want   error
	}{
		"nothing arrives":    {func(*peerKeyWatcher, *replica.View) {}, errRegainPeerKey},
		"a block arrives":    {func(_ *peerKeyWatcher, v *replica.View) { v.Height++ }, nil},
		"a quorum is online": {func(_ *peerKeyWatcher, v *replica.View) { v.Online = 10 }, nil},
		"the original is connected": {func(w *peerKeyWatcher, _ *replica.View) {
			w.peers = func() []gossip.Peer { return []gossip.Peer{{Key: w.self.Keys.Peer}} }
		}, nil},
	} {
		w, v := watchedValidator(t, temporaryPeerKey)
		if err := w.check(w.started); err != nil {
			t.Fatalf("%s: at the start: %v", name, err)
		}

		c.change(w, v)
		if err := w.check(w.started.Add(cutOffAfter)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestANodeYieldsItsKeyAgainWhenTheOtherProcessSignsANewBlock(t *testing.T) {
	t.Parallel()
	w, v := watchedValidator(t, regainedPeerKey)
	for _, c := range []struct {
		time    uint64
		signers byte
		want    error
	}{{999, 1, nil}, {1001, 0, nil}, {1002, 1, errYieldPeerKey}} {
		w.decided(&replica.FinalBlock{
			Block:       &chain.Block{Header: chain.Header{Time: c.time}},
			Certificate: &chain.Certificate{Signers: []byte{c.signers}},
			Set:         v.Set,
		})
		if err := w.check(w.started); !errors.Is(err, c.want) {
			t.Errorf("after a block of time %d with signers %b: %v, want %v", c.time, c.signers, err, c.want)
		}
	}
}

func TestACopyOnAPrivateChainRarelyTakesTheConnectionsOfAnOriginalThatSigns(t *testing.T) {
	t.Parallel()
	regained, _ := watchedValidator(t, regainedPeerKey)
	regained.signedElsewhere.Store(true)
	yielded := regained.check(regained.started)

	for name, c := range map[string]struct {
		private bool
		lastErr error
		want    time.Duration
	}{
		"the original signs":            {true, yielded, privateCutOffAfter},
		"there may be no other process": {true, errYieldPeerKey, cutOffAfter},
		"the chain is open":             {false, yielded, cutOffAfter},
	} {
		if got := cutOffPatience(c.private, c.lastErr); got != c.want {
			t.Errorf("%s: it waits %s, want %s", name, got, c.want)
		}
	}
}
