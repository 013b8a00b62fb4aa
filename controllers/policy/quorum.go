package policy

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// Quorum reports whether part is more than two thirds of total.
func Quorum(part, total uint64) bool { return 3*part > 2*total }

// StakeFacts are the stakes of a network in base units.
type StakeFacts struct {
	// Pods are those of the pods' validators, by ordinal.
	Pods []uint64
	// Total of the chain; 0 before it begins.
	Total uint64
	// External is that of validators that are not pods of this network, and ExternalOnline the part that is online.
	External, ExternalOnline uint64
}

// MaxUnavailable is how many validator pods may be evicted at once: the largest k such that a quorum of stake remains without the
// k largest. (Kubernetes itself counts the pods that are not ready.) Other owners drain their machines at any time too, so k is at most
// what the pods could spare without any external stake, and at least 1.
//
// A network that could not lose one pod even with all validators online has 1 nevertheless: a budget of 0 would block every drain
// permanently. It is 0 only while external validators are offline, and the owner has not accepted a halt.
func MaxUnavailable(s StakeFacts, haltAllowed bool) int32 {
	if k := s.evictable(s.ExternalOnline); k > 0 {
		return min(k, max(1, StakeFacts{Pods: s.Pods}.evictable(0)))
	}
	if s.evictable(s.External) > 0 && !haltAllowed {
		return 0
	}
	return 1
}

// SparesOnePod reports whether a quorum remains online without any one pod.
func (s StakeFacts) SparesOnePod() bool { return s.evictable(s.ExternalOnline) > 0 }

func (s StakeFacts) evictable(externalOnline uint64) (k int32) {
	total := sum(s.Pods) + s.External
	left := sum(s.Pods) + externalOnline
	for _, stake := range slices.Backward(slices.Sorted(slices.Values(s.Pods))) {
		if left -= stake; !Quorum(left, total) {
			break
		}
		k++
	}
	return k
}

// TemplateWorks reports whether a pod template is proven by the pods that vote on it, with their stake. They must have a quorum of the chain
// together with external validators, and one among the pods: external stake alone proves nothing.
func (s StakeFacts) TemplateWorks(stake, pods uint64) bool {
	own := s.Total - s.External
	return Quorum(stake+s.ExternalOnline, s.Total) && (Quorum(stake, own) || own == 0 && Quorum(pods, uint64(len(s.Pods))))
}

// Online is a validator that takes part.
type Online struct {
	Address chain.Address
	Stake   uint64
}

// VotingStake is the stake of these validators.
func VotingStake(online []Online) (stake uint64) {
	for _, o := range online {
		stake += o.Stake
	}
	return stake
}

func sum(stakes []uint64) (total uint64) {
	for _, s := range stakes {
		total += s
	}
	return total
}

// ScaleDecision is how many pods to run, and why not the declared number.
type ScaleDecision struct {
	// Replicas of the StatefulSet.
	Replicas int32
	// Reason and Message explain why Replicas is the current number, not the declared one; empty: it is the declared one.
	Reason, Message string
}

// ScaleFacts are the input for the number of pods.
type ScaleFacts struct {
	StakeFacts
	// Voting is Pods, with 0 for those that do not vote.
	Voting []uint64
	// Current is how many pods the StatefulSet has, and Wanted how many are declared.
	Current, Wanted int32
	// StakeToUnbond: the pods to remove still have stake, which the operator unbonds first.
	StakeToUnbond bool
}

// Scale decides how many pods to run. A network without a chain may have any size. Otherwise the remaining pods must have a
// quorum of all stake, including that of pods removed earlier: a deleted validator keeps its stake.
//
// Shrinking is all or nothing: a partial step would be a size that is not declared.
func Scale(f ScaleFacts) ScaleDecision {
	if f.Wanted >= f.Current || f.Total == 0 {
		return ScaleDecision{Replicas: f.Wanted}
	}
	stays := min(int(f.Wanted), len(f.Pods))
	if f.StakeToUnbond {
		return ScaleDecision{
			Replicas: f.Current, Reason: v1alpha1.ReasonLeavingSet,
			Message: fmt.Sprintf("the validators from %d on leave the validator set before their pods are removed", f.Wanted),
		}
	}
	remains := f.ExternalOnline + sum(f.Voting[:stays])
	if sum(f.Pods[stays:]) == 0 || Quorum(remains, f.Total) {
		return ScaleDecision{Replicas: f.Wanted}
	}
	return ScaleDecision{
		Replicas: f.Current, Reason: v1alpha1.ReasonScaleDownRefused,
		Message: fmt.Sprintf("%d validators are kept although %d are declared: those that would stay have %s of %s POS online, and the chain "+
			"halts unless that is more than 2/3; set spec.validators.replicas back to %d, or wait until offline validators are back",
			f.Current, f.Wanted, chain.FormatPOS(remains), chain.FormatPOS(f.Total), f.Current),
	}
}
