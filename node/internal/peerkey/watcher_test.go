package peerkey

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// watchedValidator returns the watcher of the only validator of a set, and its view.
func watchedValidator(t *testing.T, mode Mode) (*Watcher, *replica.View) {
	t.Helper()
	key := func(seed byte) chain.PublicKey { return keys.FromSeed(chain.Hash{seed}).Public() }
	self := &chain.Identity{
		Address: chain.Address(key(1)),
		Keys:    chain.ValidatorKeys{Consensus: key(2), VRF: key(3), Peer: key(4)},
	}
	set, err := stake.NewSet([]stake.Validator{{Address: self.Address, Keys: self.Keys, Stake: 10}})
	if err != nil {
		t.Fatal(err)
	}

	v := &replica.View{Set: set}
	return &Watcher{
		Mode: mode, Timeout: cutOffAfter, Self: self, Started: time.UnixMilli(1000),
		View: func() *replica.View { return v }, Peers: func() []gossip.Peer { return nil },
	}, v
}

func TestAStoppedNodeReturnsToItsOwnKeyOnlyIfItIsCutOff(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Watcher, *replica.View)
		want   error
	}{
		"nothing arrives":    {func(*Watcher, *replica.View) {}, ErrRegain},
		"a block arrives":    {func(_ *Watcher, v *replica.View) { v.Height++ }, nil},
		"a quorum is online": {func(_ *Watcher, v *replica.View) { v.Online = 10 }, nil},
		"a quorum trails":    {func(_ *Watcher, v *replica.View) { v.Trailing = 10 }, nil},
		"the original is connected": {func(w *Watcher, _ *replica.View) {
			w.Peers = func() []gossip.Peer { return []gossip.Peer{{Key: w.Self.Keys.Peer}} }
		}, nil},
	} {
		w, v := watchedValidator(t, Temporary)
		if err := w.check(w.Started); err != nil {
			t.Fatalf("%s: at the start: %v", name, err)
		}

		c.change(w, v)
		if err := w.check(w.Started.Add(cutOffAfter)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestANodeYieldsItsKeyAgainWhenTheOtherProcessSignsANewBlock(t *testing.T) {
	t.Parallel()
	w, v := watchedValidator(t, Regained)
	for _, c := range []struct {
		time    uint64
		signers byte
		want    error
	}{{999, 1, nil}, {1001, 0, nil}, {1002, 1, ErrYield}} {
		w.Decided(&replica.FinalBlock{
			Block:       &chain.Block{Header: chain.Header{Time: c.time}},
			Certificate: &chain.Certificate{Signers: []byte{c.signers}},
			Set:         v.Set,
		})
		if err := w.check(w.Started); !errors.Is(err, c.want) {
			t.Errorf("after a block of time %d with signers %b: %v, want %v", c.time, c.signers, err, c.want)
		}
	}
}

func TestACopyOnAPrivateChainRarelyTakesTheConnectionsOfAnOriginalThatSigns(t *testing.T) {
	t.Parallel()
	regained, _ := watchedValidator(t, Regained)
	regained.signedElsewhere.Store(true)
	yielded := regained.check(regained.Started)

	for name, c := range map[string]struct {
		private bool
		lastErr error
		want    time.Duration
	}{
		"the original signs":            {true, yielded, privateCutOffAfter},
		"there may be no other process": {true, ErrYield, cutOffAfter},
		"the chain is open":             {false, yielded, cutOffAfter},
	} {
		if got := Timeout(c.private, c.lastErr); got != c.want {
			t.Errorf("%s: it waits %s, want %s", name, got, c.want)
		}
	}
}
