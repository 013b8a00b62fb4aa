package replica

import (
	"encoding/binary"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// setOf returns a set of equal validators with some node keys.
func setOf(t *testing.T, peers ...chain.PublicKey) *stake.Set {
	t.Helper()
	var members []stake.Validator
	for _, key := range peers {
		members = append(members, stake.Validator{Address: chain.Address(key), Stake: 1, Keys: chain.ValidatorKeys{Peer: key}})
	}
	set, err := stake.NewSet(members)
	require.NoError(t, err)
	return set
}

// afterAMinute returns the standings of a node that has started at height 0, and had a new block every 50 ms.
func afterAMinute() (s *standings, height, now uint64) {
	s = newStandings(0)
	for now < 60_000 {
		height, now = height+1, now+50
		s.noteTip(height, now)
	}
	return s, height, now
}

func TestAStandingFollowsFromThePeersLastVoteState(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lacks, age uint64 // the blocks that the state lacks, and the milliseconds since it came
		want       standing
	}{
		"it has all blocks":                  {0, 0, level},
		"it lacks the blocks of 5 s":         {100, 0, level},
		"it lacks older blocks":              {106, 0, trailing},
		"it has been silent for 3 s":         {0, PresenceWindow, level},
		"it has been silent for longer":      {0, PresenceWindow + 1, down},
		"it trailed, and has fallen silent":  {1000, PresenceWindow + 1, down},
		"it trails, and is silent for a bit": {1000, PresenceWindow, trailing},
	} {
		s, height, now := afterAMinute()
		set := setOf(t, theForger, anotherNode)
		s.noteState(theForger, height-c.lacks, set, now)

		// Neither other frames, nor what another peer claims, change that.
		s.noteFrame(theForger, now+c.age)
		s.noteState(anotherNode, height+1_000_000, set, now)
		if got := s.of(theForger, now+c.age); got != c.want {
			t.Errorf("%s: the standing is %d, want %d", name, got, c.want)
		}
	}
}

func TestAPeerTrailsInAHaltUntilItHasTheLastBlock(t *testing.T) {
	t.Parallel()
	s, height, now := afterAMinute()
	for range 120 {
		now += 50
		s.noteTip(height, now)
	}
	if len(s.tips) != 1 {
		t.Errorf("%d heights are kept, want only the last", len(s.tips))
	}

	for claimed, want := range map[uint64]standing{height - 1: trailing, height: level} {
		s.noteState(theForger, claimed, setOf(t, theForger), now)
		if got := s.of(theForger, now); got != want {
			t.Errorf("at height %d of %d, the standing is %d, want %d", claimed, height, got, want)
		}
	}
}

func TestASignatureInACertificateOutweighsALateVoteState(t *testing.T) {
	t.Parallel()
	s, height, now := afterAMinute()
	set, late := setOf(t, theForger, anotherNode), height-120
	s.noteState(theForger, late, set, now)
	s.noteState(anotherNode, late, set, now)
	s.noteCertificate(&chain.Certificate{Height: height, Signers: []byte{1}}, set)

	for key, want := range map[chain.PublicKey]standing{theForger: level, anotherNode: trailing} {
		s.noteState(key, late, set, now)
		if got := s.of(key, now); got != want || s.dropsFrames(key, now) != (want == trailing) {
			t.Errorf("the standing of %v is %d, want %d; it drops frames: %t", key[0], got, want, s.dropsFrames(key, now))
		}
	}
}

func TestOnlyAPeerThatHasTrailedGetsNoFramesWhileItIsNear(t *testing.T) {
	t.Parallel()
	s, height, now := afterAMinute()
	for _, step := range []struct {
		name         string
		after, lacks uint64 // both in milliseconds
		drops        bool
	}{
		{"it has never trailed", 0, 3000, false},
		{"it trails", 1000, 6000, true},
		{"it comes nearer", 1000, 2000, true},
		{"it is a round trip behind", 1000, 600, false},
		{"it falls back", returnTime - 2000, 2000, true},
		{"after that, a round trip is too far", 1000, 600, true},
		{"it has the newest block", 1000, 0, false},
		{"it may then be a round trip behind", 1000, 600, false},
		{"it falls back long after its return", returnTime, 2000, false},
	} {
		for range step.after / 50 {
			height, now = height+1, now+50
			s.noteTip(height, now)
		}
		s.noteState(theForger, height-step.lacks/50, setOf(t, theForger), now)
		if got := s.dropsFrames(theForger, now); got != step.drops {
			t.Errorf("%s: it drops frames: %t", step.name, got)
		}
	}
}

func TestANodeThatRestartsKnowsAtOnceWhoTrails(t *testing.T) {
	t.Parallel()
	s := newStandings(100)
	s.noteState(theForger, 50, setOf(t, theForger), 1)
	if got := s.of(theForger, 1); got != trailing {
		t.Errorf("the standing is %d, want trailing", got)
	}
}

func TestStrangersCannotDisplaceTheStandingOfAMember(t *testing.T) {
	t.Parallel()
	s, set := newStandings(0), setOf(t, theForger, anotherNode)
	s.noteState(theForger, 0, set, 1)
	for i := range uint64(2 * maxSeenPeers) {
		var stranger chain.PublicKey
		binary.BigEndian.PutUint64(stranger[8:], 1+i)
		s.noteState(stranger, 0, set, 1)
	}
	if len(s.peers) > maxSeenPeers {
		t.Errorf("%d peers are recorded", len(s.peers))
	}

	s.noteState(anotherNode, 0, set, 1)
	if s.of(theForger, 1) != level || s.of(anotherNode, 1) != level {
		t.Errorf("the members have the standings %d and %d, want level", s.of(theForger, 1), s.of(anotherNode, 1))
	}
}

func TestANodeTrailsOnlyUntilItKeepsPace(t *testing.T) {
	t.Parallel()
	var pace ownPace
	for _, step := range []struct {
		name                string
		now, height, target uint64
		behind, want        bool
	}{
		{"it is distant", 1000, 90, 100, false, false},
		{"it falls behind", 1050, 90, 200, true, true},
		{"it gains too few blocks", 2050, 150, 220, true, true},
		{"it has caught up, and stays unready after a relapse", 3050, 235, 240, true, false},
		{"it is stuck again", 4050, 236, 260, true, true},
		{"it is no longer behind", 4100, 260, 261, false, false},
	} {
		pace.update(step.height, step.target, step.behind, step.now)
		if pace.trails != step.want {
			t.Errorf("%s: it trails: %t", step.name, pace.trails)
		}
	}
}
