package view

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/policy"
)

// ExpectsVote reports whether the network is Stable only while the pod of an ordinal votes: stake is declared for it,
// and the operator or a person stakes to it.
func (vs *Validators) ExpectsVote(ordinal int32) bool {
	if vs.DeclaredStake(ordinal) == 0 {
		return false
	}
	a, _ := vs.Address(ordinal)
	return vs.ManagesStake() || vs.Get(a).Bonded >= vs.MinStake()
}

// ExpectedVoters are the ordinals of which a vote is expected.
func (vs *Validators) ExpectedVoters() (list []int32) {
	for ordinal := range desired.Replicas(vs.Network) {
		if vs.ExpectsVote(ordinal) {
			list = append(list, ordinal)
		}
	}
	return list
}

// Votes reports whether the validator of a pod is in the set of the next block, and nodes hear it.
func (vs *Validators) Votes(ordinal int32) bool {
	v := vs.Pod(ordinal)
	if v == nil || !v.Ready() || v.Node != nil && !v.Participates() {
		return false
	}
	a, _ := vs.Address(ordinal)
	one := vs.Get(a)
	return one.Stake > 0 && one.Online
}

// Trails reports whether a node reports the validator of an ordinal as too far behind to vote. Its own node may not
// know that, and its pod may still be ready.
func (vs *Validators) Trails(ordinal int32) bool {
	a, _ := vs.Address(ordinal)
	return vs.Get(a).Trailing
}

// Ready counts the pods that vote.
func (vs *Validators) Ready() int {
	return len(lists.Filter(vs.Pods, func(v *Pod) bool { return vs.Votes(v.Ordinal) }))
}

// KeptOut is why the pod of an ordinal does not vote, or soon will not; empty if it votes and stays in the set.
func (vs *Validators) KeptOut(ordinal int32) string {
	v := vs.Pod(ordinal)
	a, _ := vs.Address(ordinal)
	one := vs.Get(a)

	switch {
	case vs.Votes(ordinal):
		return one.Note
	case v == nil:
		return vs.WithAbsence(ordinal, "its pod does not exist")
	case !v.Participates():
		return vs.WithAbsence(ordinal, cmp.Or(v.Message(), "its state is "+v.State()))
	case vs.Chain == nil:
		return "no node reports the validator set"
	case one.Trailing:
		return "it is in the set, but too far behind to vote"
	case one.Stake > 0 && !one.Online:
		return "it is in the set, but the other nodes report it as offline"
	case one.Stake > 0:
		return "its pod is not ready"
	case vs.DeclaredStake(ordinal) == 0:
		return "the spec declares no stake for it"
	case !vs.ExpectsVote(ordinal):
		return "it has no stake, and the operator gives it none: see docs/operations.md#add-a-validator"
	case one.Address != a:
		return "it registers as a validator"
	case one.Bonded == 0:
		return "it waits for its stake"
	}

	// Its note may promise that it joins by itself.
	quorumVotes := policy.Quorum(policy.VotingStake(vs.Online()), vs.Chain.Validators.TotalStake)
	if vs.canEnter(&one) && !quorumVotes {
		return "it cannot enter the validator set while the chain is halted"
	}
	return cmp.Or(one.Note, "it enters the validator set")
}

// DescribeKeptOut lists why each of these pods does not vote.
func (vs *Validators) DescribeKeptOut(ordinals []int32) (list []string) {
	for _, ordinal := range ordinals {
		list = append(list, fmt.Sprintf("validator %d: %s", ordinal, vs.KeptOut(ordinal)))
	}
	return list
}

// OutsideOfSet are the expected voters that are not in the set, or are about to leave it.
func (vs *Validators) OutsideOfSet() []int32 {
	return lists.Filter(vs.ExpectedVoters(), func(ordinal int32) bool {
		a, _ := vs.Address(ordinal)
		one := vs.Get(a)
		return one.Stake == 0 || one.NoteCode != ""
	})
}
