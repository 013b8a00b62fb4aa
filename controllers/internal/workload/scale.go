package workload

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// DecideStopped reports whether no pod is to run. A paused network stays as it is.
func (in *Input) DecideStopped() bool {
	if in.Network.Spec.Paused {
		return in.StatefulSet != nil && *in.StatefulSet.Spec.Replicas == 0
	}
	return in.Network.Spec.Stopped && len(in.ProtectedPods()) == 0
}

// DecideScale decides how many pods the network has now. It removes none whose vote or stake is still needed.
func (in *Input) DecideScale(stake policy.StakeFacts, hasGenesis bool) policy.ScaleDecision {
	wanted := desired.Replicas(in.Network)
	if !hasGenesis {
		return policy.ScaleDecision{Replicas: wanted}
	}
	if current := in.CurrentReplicas(); wanted < current && in.Validators.LockedOut() {
		return policy.ScaleDecision{Replicas: current, Reason: v1alpha1.ReasonScaleDownRefused, Message: view.LockedOutMessage}
	}
	return policy.Scale(policy.ScaleFacts{
		StakeFacts:    stake,
		Voting:        in.votingOf(stake),
		Current:       in.CurrentReplicas(),
		Wanted:        wanted,
		StakeToUnbond: in.hasStakeToUnbond(wanted),
	})
}

// hasStakeToUnbond reports whether the operator must unbond the treasury's stake with pods before it removes them.
func (in *Input) hasStakeToUnbond(wanted int32) bool {
	lacksTreasuryKey := in.Chain != nil && in.TreasuryKey == nil // the key is read only when there is a view of the chain
	if !in.EnforcesStake() || lacksTreasuryKey {
		return false
	}
	if in.Account == nil {
		return true // not known now
	}
	return slices.ContainsFunc(in.Pods, func(p *view.Pod) bool {
		a, _ := in.Validators.Address(p.Ordinal)
		v := in.Validators.Get(a)
		registered := v.Address == a
		stillCounts := v.Stake > v.Bonded // unbonded stake counts until the set delay has passed
		return p.Ordinal >= wanted && registered && (in.Account.Bonds[a] > 0 || stillCounts)
	})
}

// KeepProtectedPods refuses a decision to scale down that would remove a protected pod.
func (in *Input) KeepProtectedPods(scale policy.ScaleDecision) policy.ScaleDecision {
	removed := lists.Filter(in.ProtectedPods(), func(ordinal int32) bool { return ordinal >= scale.Replicas })
	if len(removed) == 0 {
		return scale
	}
	return policy.ScaleDecision{
		Replicas: max(in.CurrentReplicas(), slices.Max(removed)+1),
		Reason:   v1alpha1.ReasonScaleDownRefused,
		Message:  fmt.Sprintf("no pod is removed while that would lose the keys of %s", policy.Names(removed)),
	}
}

// stakeOfSuccessors is the stake that successors will have, where the lost validator has already left the set. For the
// disruption budget it counts as offline, as the lost stake did: the smaller set is not the declared one.
func (in *Input) stakeOfSuccessors() (stake uint64) {
	for _, lost := range in.Validators.Lost() {
		successor, _ := in.Validators.Address(lost.Ordinal)
		inSet := in.Validators.Get(lost.Address).Stake > 0 || in.Validators.Get(successor).Stake > 0
		if in.Chain != nil && in.Validators.ExpectsVote(lost.Ordinal) && !inSet {
			stake += in.DeclaredStake(lost.Ordinal)
		}
	}
	return stake
}

// stakeOfAbsentees is the stake that the set gains when its absentees are back. It counts as
// [Input.stakeOfSuccessors] does: a halted chain could not take them back.
func (in *Input) stakeOfAbsentees() (stake uint64) {
	for _, v := range in.Validators.Absentees() {
		if v.Stake == 0 {
			stake += v.Bonded
		}
	}
	return stake
}

// withoutLeavingVotes counts the absentees that are still members as external stake that is offline. Even one whose
// node has just returned leaves the set within a few blocks, which is sooner than another pod restarts.
func (in *Input) withoutLeavingVotes(s policy.StakeFacts) policy.StakeFacts {
	s.Pods = slices.Clone(s.Pods)
	for ordinal, stake := range s.Pods {
		if _, isAbsentee := in.Validators.Absentee(int32(ordinal)); isAbsentee {
			s.External += stake
			s.Pods[ordinal] = 0
		}
	}

	foreign := in.Validators.Foreign()
	for _, v := range in.Validators.Absentees() {
		if foreign[v.Address] && v.Online {
			s.ExternalOnline -= min(v.Stake, s.ExternalOnline)
		}
	}
	return s
}

// votingOf is the stake of each pod that votes, 0 for others.
func (in *Input) votingOf(s policy.StakeFacts) []uint64 {
	voting := make([]uint64, len(s.Pods))
	for _, v := range in.Pods {
		if int(v.Ordinal) < len(voting) && v.Voting() && !in.Validators.Trails(v.Ordinal) {
			voting[v.Ordinal] = s.Pods[v.Ordinal]
		}
	}
	return voting
}

// DisruptionStake is the stake for the disruption budget. Kubernetes counts a pod as available when it is ready; one
// that serves the API and does not vote, such as a stopped validator, must count as external stake that is offline.
func (in *Input) DisruptionStake(s policy.StakeFacts, replicas int32) policy.StakeFacts {
	s = in.withoutLeavingVotes(s)
	s.Pods = s.Pods[:replicas]
	s.External += in.stakeOfSuccessors()
	for _, v := range in.Pods {
		cannotVote := (v.Node != nil && !v.Participates()) || in.Validators.Trails(v.Ordinal)
		if v.Ordinal < replicas && v.Ready() && cannotVote {
			s.External += s.Pods[v.Ordinal]
			s.Pods[v.Ordinal] = 0
		}
	}
	if !s.SparesOnePod() {
		s.External += in.stakeOfAbsentees()
	}
	return s
}
