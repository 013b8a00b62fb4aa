package peers

import (
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// maxStandings bounds the standings that a roster keeps: anyone can connect with new keys.
const maxStandings = 4096

// Roster tells who is a member of a private chain. Any goroutine may use it.
type Roster struct {
	view  func() *replica.View
	state ledger.Reader

	mu        sync.Mutex
	height    uint64                              // of the view for which the standings were read
	standings map[chain.PublicKey]gossip.Standing // of keys outside the current set
	sets      stake.SetCache
}

// NewRoster returns the roster of a state. view returns what the event loop published last. The state may be a block
// ahead of it: standings that were read meanwhile are dropped with the next view.
func NewRoster(view func() *replica.View, state ledger.Reader) *Roster {
	return &Roster{view: view, state: state, standings: map[chain.PublicKey]gossip.Standing{}}
}

// Standing is [gossip.Privacy].Standing. While the state cannot be read, it admits only the current set.
func (r *Roster) Standing(key chain.PublicKey) gossip.Standing {
	v := r.view()
	if _, inSet := v.Set.ByPeer(key); inSet {
		return gossip.StandingMember
	}
	if v.Recovery != nil { // a node that lags does not know all members from its state
		if _, member := v.Recovery.Record.Set.ByPeer(key); member {
			return gossip.StandingMember
		}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.height != v.Height || len(r.standings) >= maxStandings {
		r.height = v.Height
		clear(r.standings)
	}
	if standing, known := r.standings[key]; known {
		return standing
	}

	standing, err := r.read(v, key)
	if err != nil {
		return gossip.StandingBarred
	}
	r.standings[key] = standing
	return standing
}

// Exclusion returns why a node key is no member, or is about to be none, and otherwise "". A node that leaves may never
// receive the block after which its standing changes.
func (r *Roster) Exclusion(key chain.PublicKey) (why string, isRegistered bool) {
	validator, err := r.validatorOf(key)
	switch {
	case err != nil:
		return "", false
	case validator == nil:
		return "it is no validator", false
	case validator.Record.Barred != 0:
		return "its validator is barred", true
	case validator.Bonded < max(1, r.view().Params.Staking.MinStake):
		return "its validator has less than the minimum stake", true
	}
	return "", true
}

// read looks up the standing of a key that is not in the current set.
func (r *Roster) read(v *replica.View, key chain.PublicKey) (gossip.Standing, error) {
	validator, err := r.validatorOf(key)
	if validator == nil {
		return gossip.StandingUnlisted, err
	}
	inLastSet, scheduled, err := r.findInSets(key, v.Height)
	if err != nil {
		return gossip.StandingUnlisted, err
	}

	switch {
	case scheduled:
		return gossip.StandingMember, nil
	case validator.Record.Barred != 0: // before inLastSet: the next block may be hours away, and have new payments
		return gossip.StandingBarred, nil
	case inLastSet: // it may still lack the block with which it has left
		return gossip.StandingMember, nil
	case validator.Bonded >= max(1, v.Params.Staking.MinStake):
		return gossip.StandingMember, nil
	}
	return gossip.StandingUnlisted, nil
}

// validatorOf returns the validator that has registered a node key, or nil.
func (r *Roster) validatorOf(key chain.PublicKey) (*ledger.Validator, error) {
	var address chain.Address
	registered, err := ledger.Load(r.state, ledger.OwnerKey(key), &address)
	if !registered {
		return nil, err
	}

	var validator ledger.Validator
	if _, err := ledger.Load(r.state, ledger.ValidatorKey(address), &validator); err != nil {
		return nil, err
	}
	if validator.Keys.Peer != key {
		return nil, nil // it is the validator's consensus key or VRF key
	}
	return &validator, nil
}

// findInSets reports whether a node key is in the set that has ended with a height, and whether it is in a later one.
func (r *Roster) findInSets(key chain.PublicKey, height uint64) (inLastSet, scheduled bool, err error) {
	var entries []ledger.SetEntry
	if _, err := ledger.Load(r.state, ledger.SetsKey(), &entries); err != nil {
		return false, false, err
	}

	for i, entry := range entries {
		set, err := r.sets.Decode(entry.Set)
		if err != nil {
			return false, false, err
		}
		if _, inSet := set.ByPeer(key); !inSet {
			continue
		}

		ended := i+1 < len(entries) && entries[i+1].From <= height+1
		if !ended {
			return inLastSet, true, nil
		}
		inLastSet = true
	}
	return inLastSet, false, nil
}
