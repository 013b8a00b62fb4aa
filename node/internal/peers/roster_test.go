package peers

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// rosterState is the part of a state that a roster reads. Validators are known by one byte.
type rosterState struct {
	values map[string][]byte
	err    error
	view   replica.View
}

func (s *rosterState) Get(key []byte) ([]byte, error) { return s.values[string(key)], s.err }

func keysOf(n byte) chain.ValidatorKeys {
	return chain.ValidatorKeys{Peer: chain.PublicKey{n, 1}, Consensus: chain.PublicKey{n, 2}, VRF: chain.PublicKey{n, 3}}
}

func (s *rosterState) register(n byte, v ledger.Validator) {
	address := chain.Address{n}
	v.Keys = keysOf(n)
	s.values[string(ledger.ValidatorKey(address))] = chain.Encode(v)
	s.values[string(ledger.OwnerKey(v.Keys.Peer))] = chain.Encode(address)
	s.values[string(ledger.OwnerKey(v.Keys.Consensus))] = chain.Encode(address)
}

func setOf(t *testing.T, members ...byte) *stake.Set {
	t.Helper()
	var all []stake.Validator
	for _, n := range members {
		all = append(all, stake.Validator{Address: chain.Address{n}, Keys: keysOf(n), Stake: 10})
	}
	set, err := stake.NewSet(all)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// newRosterState is at height 9, after which validators 1 and 2 leave the set. Validator 3 is in the current set, and
// validator 4 in a scheduled one.
func newRosterState(t *testing.T) (*rosterState, *Roster) {
	t.Helper()
	s := &rosterState{values: map[string][]byte{}, view: replica.View{Height: 9, Set: setOf(t, 3)}}
	s.view.Params.Staking.MinStake = 10
	s.values[string(ledger.SetsKey())] = chain.Encode([]ledger.SetEntry{
		{From: 1, Set: setOf(t, 1, 2, 3).Encode()},
		{From: 10, Set: setOf(t, 3).Encode()},
		{From: 11, Set: setOf(t, 4).Encode()},
	})
	return s, NewRoster(func() *replica.View { return &s.view }, s)
}

var barredRecord = ledger.ValidatorRecord{Barred: 1}

func TestTheFirstMatchingRuleGivesAKeyItsStanding(t *testing.T) {
	t.Parallel()
	state, roster := newRosterState(t)
	for _, c := range []struct {
		name      string
		n         byte
		validator ledger.Validator
		want      gossip.Standing
	}{
		{"it has left with the last block", 1, ledger.Validator{}, gossip.StandingMember},
		{"it is barred, and has left with the last block", 2, ledger.Validator{Record: barredRecord}, gossip.StandingBarred},
		{"it is barred, and its stake still counts", 3, ledger.Validator{Record: barredRecord}, gossip.StandingMember},
		{"it is barred, and in a scheduled set", 4, ledger.Validator{Record: barredRecord}, gossip.StandingMember},
		{"it is barred, and has stake", 5, ledger.Validator{Bonded: 10, Record: barredRecord}, gossip.StandingBarred},
		{"it is absent", 6, ledger.Validator{Bonded: 10}, gossip.StandingMember},
		{"it is jailed", 7, ledger.Validator{Bonded: 10, JailedAt: 3}, gossip.StandingMember},
		{"it has too little stake", 8, ledger.Validator{Bonded: 9}, gossip.StandingUnlisted},
	} {
		state.register(c.n, c.validator)
		if got := roster.Standing(keysOf(c.n).Peer); got != c.want {
			t.Errorf("%s: standing %d, want %d", c.name, got, c.want)
		}
	}

	for name, key := range map[string]chain.PublicKey{"an unknown key": {99}, "a consensus key": keysOf(6).Consensus} {
		if got := roster.Standing(key); got != gossip.StandingUnlisted {
			t.Errorf("%s has standing %d", name, got)
		}
	}
}

func TestRegisteringAloneAdmitsNoNodeInVersion1(t *testing.T) {
	t.Parallel()
	state, roster := newRosterState(t)
	state.view.Params = chain.ParamsV1()
	state.register(5, ledger.Validator{})
	if got := roster.Standing(keysOf(5).Peer); got != gossip.StandingUnlisted {
		t.Errorf("standing %d", got)
	}
}

func TestAStandingFollowsTheState(t *testing.T) {
	t.Parallel()
	state, roster := newRosterState(t)
	expect := func(when string, n byte, want gossip.Standing) {
		t.Helper()
		if got := roster.Standing(keysOf(n).Peer); got != want {
			t.Errorf("%s: validator %d has standing %d, want %d", when, n, got, want)
		}
	}
	state.register(5, ledger.Validator{Bonded: 10})

	state.err = errors.New("the disk fails")
	expect("without a state", 5, gossip.StandingBarred)
	expect("without a state", 3, gossip.StandingMember)
	state.err = nil
	expect("with the state", 5, gossip.StandingMember)

	state.register(5, ledger.Validator{Bonded: 10, Record: barredRecord})
	state.view.Height++
	expect("after the next block", 5, gossip.StandingBarred)
}

func TestStrangersDoNotFillTheRoster(t *testing.T) {
	t.Parallel()
	_, roster := newRosterState(t)
	for i := range maxStandings + 1 {
		roster.Standing(chain.PublicKey{0, byte(i), byte(i >> 8)})
	}
	if kept := len(roster.standings); kept > maxStandings {
		t.Errorf("%d standings are kept", kept)
	}
}
