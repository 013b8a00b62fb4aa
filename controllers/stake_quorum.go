package controllers

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// stakeOf is the stake of the first n ordinals and of all others: as reported by a node, else from the genesis, else as
// declared.
func (o *observation) stakeOf(n int32) (policy.StakeFacts, error) {
	known, online, total := o.knownStake()
	s := policy.StakeFacts{Total: total}

	var declared uint64
	for ordinal := range n {
		stake, err := desired.Stake(o.net, ordinal)
		if err != nil {
			return s, blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
		}
		declared += stake
		// A validator with an unknown address may hold what was declared; for others the chain has it.
		if a, ok := o.address(ordinal); ok && total > 0 {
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
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		if a, ok := o.address(ordinal); ok && ordinal >= n {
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

// knownStake is the stake of each validator and whether it is online: as reported by a node, else from the genesis.
func (o *observation) knownStake() (stake map[chain.Address]uint64, online map[chain.Address]bool, total uint64) {
	stake = map[chain.Address]uint64{}
	online = map[chain.Address]bool{}
	switch {
	case o.chain != nil:
		for _, v := range o.chain.validators.Validators {
			stake[v.Address] = v.Stake
			online[v.Address] = v.Online
		}
		total = o.chain.validators.TotalStake
	case o.genesis != nil:
		for _, b := range o.genesis.Bonds {
			stake[b.Validator] += b.Amount
			online[b.Validator] = true // unless a node reports otherwise
			total += b.Amount
		}
	}
	return stake, online, total
}

// votingOf is the stake of each pod that votes, 0 for others.
func (o *observation) votingOf(s policy.StakeFacts) []uint64 {
	voting := make([]uint64, len(s.Pods))
	for _, v := range o.pods {
		if int(v.ordinal) < len(voting) && v.voting() {
			voting[v.ordinal] = s.Pods[v.ordinal]
		}
	}
	return voting
}

// disruptionStake is the stake for the disruption budget. Kubernetes counts a pod as available when it is ready; one
// that serves the API and does not vote, such as a stopped validator, must count as external stake that is offline.
func (o *observation) disruptionStake(s policy.StakeFacts, replicas int32) policy.StakeFacts {
	s.Pods = slices.Clone(s.Pods[:replicas])
	s.External += o.stakeOfSuccessors()
	for _, v := range o.pods {
		if v.ordinal < replicas && v.ready() && v.node != nil && !v.participates() {
			s.External += s.Pods[v.ordinal]
			s.Pods[v.ordinal] = 0
		}
	}
	return s
}

// online are the validators that vote: those that other nodes report as online, unless their own node reports that it
// does not vote.
func (o *observation) online() (list []policy.Online) {
	if o.chain == nil {
		return nil
	}
	own := map[chain.Address]*podView{}
	for _, v := range o.pods {
		if a, ok := o.address(v.ordinal); ok {
			own[a] = v
		}
	}
	for _, v := range o.chain.validators.Validators {
		pod := own[v.Address]
		if !v.Online || (pod != nil && pod.node != nil && !pod.participates()) {
			continue
		}
		list = append(list, policy.Online{Address: v.Address, Stake: v.Stake})
	}
	return list
}
