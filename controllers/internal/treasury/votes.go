package treasury

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// SilentMembers describes the expected voters that are in the set and do not vote; empty if there are none.
func (in *Input) SilentMembers() string {
	outside := in.Validators.OutsideOfSet()
	silent := lists.Filter(in.Validators.ExpectedVoters(), func(ordinal int32) bool {
		return !in.Validators.Votes(ordinal) && !slices.Contains(outside, ordinal)
	})
	return policy.FirstOf(in.Validators.DescribeKeptOut(silent), 3, "; ", "%s")
}

// missingVotes describes the expected voters that do not vote; empty if all do.
func (in *Input) missingVotes() string {
	silent := lists.Filter(in.Validators.ExpectedVoters(), func(ordinal int32) bool { return !in.Validators.Votes(ordinal) })
	return policy.FirstOf(in.Validators.DescribeKeptOut(silent), 3, "; ", "%s")
}

// DiagnoseExcluded reports expected voters that stay outside of the set until a person acts.
func (in *Input) DiagnoseExcluded() (found problem.List) {
	var list []string
	for _, ordinal := range in.Validators.ExpectedVoters() {
		if why := in.whyExcluded(ordinal); why != "" {
			list = append(list, fmt.Sprintf("validator %d %s", ordinal, why))
		}
	}
	if len(list) > 0 {
		found.Add(v1alpha1.ReasonValidatorExcluded, "%s",
			policy.FirstOf(list, 3, "; ", "%s; to run a pod without a vote, declare its stake as 0"))
	}
	return found
}

// whyExcluded is the cause and the remedy if the chain does not let a validator into the set; otherwise it is empty.
func (in *Input) whyExcluded(ordinal int32) string {
	a, _ := in.Validators.Address(ordinal)
	one := in.Validators.Get(a)
	successor, admitted := in.Validators.SuccessorToAdmit()
	removal := in.Recovery.Removal(a)
	switch {
	case one.Stake > 0, admitted && a == successor:
		return ""
	case one.Barred && removal != nil && removal.AcceptLoss:
		return "was removed by a recovery that accepted a loss, so its keys must not vote again: " +
			"reset its pod with new keys, see docs/troubleshooting.md#validatorexcluded"
	case one.Barred:
		return "is barred from the set, or new on a closed chain: the authority, or validators with more than 2/3 " +
			"of the stake, must run posnet tx decide --admit " + a.String()
	case one.Jailed && in.Validators.Protocol() < 2:
		return "signed conflicting messages, and version 1 of the protocol never lets it back: reset its pod"
	}

	afterSlashing := policy.Declared(in.DeclaredStake(ordinal), one.Bonded, one.Shares)
	if one.Bonded < one.Shares && max(one.Bonded, afterSlashing) < in.Validators.MinStake() {
		return fmt.Sprintf("has %s POS left after it was slashed, and the set needs %s: declare more stake, or reset its pod",
			view.POS(one.Bonded), view.POS(in.Validators.MinStake()))
	}
	return ""
}
