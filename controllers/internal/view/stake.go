package view

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// What to send is computed in each reconcile from the state of the chain, and not stored: an operator may end at any
// moment, and two of them do no harm.

const (
	// FeesForPod is how many of the least fee a pod's account gets. It needs one to register, and one for each vote on
	// a decision.
	FeesForPod = 10
	// StakeFee is how many times the least fee the treasury pays, so that others do not keep it out of a full pool.
	// It also covers the approval of a replaced key, which doubles the weight of a transaction.
	StakeFee = 10
)

// StakeOf is the stake of the first n ordinals and of all others: as reported by a node, else from the genesis, else as
// declared.
func (vs *Validators) StakeOf(n int32) (policy.StakeFacts, error) {
	known, online, total := vs.KnownStake()
	s := policy.StakeFacts{Total: total}

	var declared uint64
	for ordinal := range n {
		stake, err := desired.Stake(vs.Network, ordinal)
		if err != nil {
			return s, problem.Blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
		}
		declared += stake
		// A validator with an unknown address may hold what was declared; for others the chain has it.
		if a, ok := vs.Address(ordinal); ok && total > 0 {
			stake = known[a]
			delete(known, a)
		}
		s.Pods = append(s.Pods, stake)
	}
	if total == 0 {
		s.Total = declared
		return s, nil
	}

	// Nodes report validators that were scaled away as online for some more seconds.
	for _, c := range vs.Claims {
		ordinal, _ := desired.ClaimOrdinal(vs.Network.Name, c.Name)
		if a, ok := vs.Address(ordinal); ok && ordinal >= n {
			online[a] = false
		}
	}
	for a, stake := range known {
		s.External += stake
		if online[a] {
			s.ExternalOnline += stake
		}
	}
	return s, nil
}

// KnownStake is the stake of each validator and whether it is online: as reported by a node, else from the genesis.
func (vs *Validators) KnownStake() (stake map[chain.Address]uint64, online map[chain.Address]bool, total uint64) {
	stake = map[chain.Address]uint64{}
	online = map[chain.Address]bool{}
	switch {
	case vs.Chain != nil:
		for _, v := range vs.Chain.Validators.Validators {
			stake[v.Address] = v.Stake
			online[v.Address] = v.Online
		}
		total = vs.Chain.Validators.TotalStake
	case vs.Genesis != nil:
		for _, b := range vs.Genesis.Bonds {
			stake[b.Validator] += b.Amount
			online[b.Validator] = true // unless a node reports otherwise
			total += b.Amount
		}
	}
	return stake, online, total
}

// Online are the validators that vote: those that other nodes report as online, unless their own node reports that it
// does not vote.
func (vs *Validators) Online() (list []policy.Online) {
	if vs.Chain == nil {
		return nil
	}
	own := map[chain.Address]*Pod{}
	for _, v := range vs.Pods {
		if a, ok := vs.Address(v.Ordinal); ok {
			own[a] = v
		}
	}
	for _, v := range vs.Chain.Validators.Validators {
		pod := own[v.Address]
		if !v.Online || (pod != nil && pod.Node != nil && !pod.Participates()) {
			continue
		}
		list = append(list, policy.Online{Address: v.Address, Stake: v.Stake})
	}
	return list
}

// ManagesStake reports whether the operator is to bring the stake to what is declared. That needs version 2 of the protocol.
func (vs *Validators) ManagesStake() bool {
	version := vs.Protocol()
	if p := vs.Network.Status.Protocol; p != nil { // for while no node answers
		version = max(version, uint64(p.Version))
	}
	return vs.EnforcesStake() && version >= 2
}

// MinStake is what a member of the set needs; 1 if no node reports more.
func (vs *Validators) MinStake() uint64 {
	if vs.Params == nil {
		return 1
	}
	return max(1, vs.Params.Staking.MinStake)
}
