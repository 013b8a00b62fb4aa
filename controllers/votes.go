package controllers

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// managesStake reports whether the operator is to bring the stake to what is declared. That needs version 2 of the protocol.
func (o *observation) managesStake() bool {
	version := o.chainProtocol()
	if p := o.net.Status.Protocol; p != nil { // for while no node answers
		version = max(version, uint64(p.Version))
	}
	return o.enforcesStake() && version >= 2
}

// declaredStake is 0 for an ordinal beyond spec.validators.replicas, and if the stake is invalid, which stakeOf reports.
func (o *observation) declaredStake(ordinal int32) uint64 {
	stake, err := desired.Stake(o.net, ordinal)
	if err != nil || ordinal >= desired.Replicas(o.net) {
		return 0
	}
	return stake
}

// minStake is what a member of the set needs; 1 if no node reports more.
func (o *observation) minStake() uint64 {
	if o.params == nil {
		return 1
	}
	return max(1, o.params.Staking.MinStake)
}

// expectsVote reports whether the network is Stable only while the pod of an ordinal votes: stake is declared for it,
// and the operator or a person stakes to it.
func (o *observation) expectsVote(ordinal int32) bool {
	if o.declaredStake(ordinal) == 0 {
		return false
	}
	a, _ := o.address(ordinal)
	return o.managesStake() || o.validator(a).Bonded >= o.minStake()
}

// expectedVoters are the ordinals of which a vote is expected.
func (o *observation) expectedVoters() (list []int32) {
	for ordinal := range desired.Replicas(o.net) {
		if o.expectsVote(ordinal) {
			list = append(list, ordinal)
		}
	}
	return list
}

// votes reports whether the validator of a pod is in the set of the next block, and nodes hear it.
func (o *observation) votes(ordinal int32) bool {
	v := o.pod(ordinal)
	if v == nil || !v.ready() || v.node != nil && !v.participates() {
		return false
	}
	a, _ := o.address(ordinal)
	one := o.validator(a)
	return one.Stake > 0 && one.Online
}

// readyValidators counts the pods that vote.
func (o *observation) readyValidators() int {
	return len(filter(o.pods, func(v *podView) bool { return o.votes(v.ordinal) }))
}

// keptOut is why the pod of an ordinal does not vote, or soon will not; empty if it votes and stays in the set.
func (o *observation) keptOut(ordinal int32) string {
	v := o.pod(ordinal)
	a, _ := o.address(ordinal)
	one := o.validator(a)

	switch {
	case o.votes(ordinal):
		return one.Note
	case v == nil:
		return "its pod does not exist"
	case !v.participates():
		return cmp.Or(v.message(), "its state is "+v.state())
	case o.chain == nil:
		return "no node reports the validator set"
	case one.Stake > 0 && !one.Online:
		return "it is in the set, but the other nodes do not hear it"
	case one.Stake > 0:
		return "its pod is not ready"
	case o.declaredStake(ordinal) == 0:
		return "the spec declares no stake for it"
	case !o.expectsVote(ordinal):
		return "it has no stake, and the operator gives it none: see docs/operations.md#add-a-validator"
	case one.Address != a:
		return "it registers as a validator"
	case one.Bonded == 0:
		return "it waits for its stake"
	}
	note := strings.TrimSuffix(one.Note, ", once its node runs and has caught up") // this one does
	return cmp.Or(note, "it enters the validator set")
}

// describeKeptOut lists why each of these pods does not vote.
func (o *observation) describeKeptOut(ordinals []int32) (list []string) {
	for _, ordinal := range ordinals {
		list = append(list, fmt.Sprintf("validator %d: %s", ordinal, o.keptOut(ordinal)))
	}
	return list
}

// outsideOfSet are the expected voters that are not in the set, or are about to leave it.
func (o *observation) outsideOfSet() []int32 {
	return filter(o.expectedVoters(), func(ordinal int32) bool {
		a, _ := o.address(ordinal)
		one := o.validator(a)
		return one.Stake == 0 || one.Note != ""
	})
}

// missingVotes describes the expected voters that do not vote; empty if all do.
func (o *observation) missingVotes() string {
	silent := filter(o.expectedVoters(), func(ordinal int32) bool { return !o.votes(ordinal) })
	return policy.FirstOf(o.describeKeptOut(silent), 3, "; ", "%s")
}

// diagnoseExcluded reports expected voters that stay outside of the set until a person acts.
func diagnoseExcluded(o *observation) (found problems) {
	var list []string
	for _, ordinal := range o.expectedVoters() {
		if why := o.whyExcluded(ordinal); why != "" {
			list = append(list, fmt.Sprintf("validator %d %s", ordinal, why))
		}
	}
	if len(list) > 0 {
		found.add(v1alpha1.ReasonValidatorExcluded, "%s",
			policy.FirstOf(list, 3, "; ", "%s; to run a pod without a vote, declare its stake as 0"))
	}
	return found
}

// whyExcluded is the cause and the remedy if the chain does not let a validator into the set; otherwise it is empty.
func (o *observation) whyExcluded(ordinal int32) string {
	a, _ := o.address(ordinal)
	one := o.validator(a)
	successor, admitted := o.successorToAdmit()
	removal := o.recovery.Removal(a)
	switch {
	case one.Stake > 0, admitted && a == successor:
		return ""
	case one.Barred && removal != nil && removal.AcceptLoss:
		return "was removed by a recovery that accepted a loss, so its keys must not vote again: " +
			"reset its pod with new keys, see docs/troubleshooting.md#validatorexcluded"
	case one.Barred:
		return "is barred from the set, or new on a closed chain: the authority, or validators with more than 2/3 " +
			"of the stake, must run posnet tx decide --admit " + a.String()
	case one.Jailed && o.chainProtocol() < 2:
		return "signed conflicting messages, and version 1 of the protocol never lets it back: reset its pod"
	}

	afterSlashing := policy.Declared(o.declaredStake(ordinal), one.Bonded, one.Shares)
	if one.Bonded < one.Shares && max(one.Bonded, afterSlashing) < o.minStake() {
		return fmt.Sprintf("has %s POS left after it was slashed, and the set needs %s: declare more stake, or reset its pod",
			pos(one.Bonded), pos(o.minStake()))
	}
	return ""
}
