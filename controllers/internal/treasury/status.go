package treasury

import (
	"cmp"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Facts is what the conditions report about the stake.
func (plan *Plan) Facts(in *Input, replicas int32, result Result) (p policy.StakeProgress) {
	switch {
	case in.Genesis == nil && in.Chain == nil:
		return p
	case in.Chain == nil:
		return policy.StakeProgress{Reason: v1alpha1.ReasonNotYetKnown, Message: "no node reports the validator set"}
	}

	var unsent string // differences that need a transaction
	switch {
	case plan.Account != nil:
		unsent = plan.differs(in, result.Waits)
	case in.Validators.Protocol() >= 2:
		p.Unknown = true
	default:
		unsent = in.stakeDiffersV1(replicas)
	}
	notInEffect := in.stakeNotInEffect()
	p.Differs = cmp.Or(unsent, notInEffect, plan.keptInSet(in)) // the operator cannot change the last
	p.Unbonding = result.unbonding || unsent == "" && in.waitsOnlyForJailed()

	switch {
	case unsent != "" && in.Validators.ManagesStake():
		p.Reason, p.Message = v1alpha1.ReasonChangingStake, unsent
	case notInEffect != "":
		p.Reason, p.Message = v1alpha1.ReasonChangingStake, notInEffect
	case in.Account == nil && in.Validators.ManagesStake() && !in.setIsAsDeclared():
		p.Reason, p.Message = v1alpha1.ReasonNotYetKnown, "no node reports the stake of the treasury"
	case in.missingVotes() != "":
		p.Reason, p.Message = v1alpha1.ReasonWaitingForVotes, in.missingVotes()
	}
	if p.Unbonding && p.Reason == v1alpha1.ReasonChangingStake {
		p.Reason = v1alpha1.ReasonWaitingForUnbonding
	}
	return p
}

// stakeNotInEffect describes where the validator set does not have the stake that is bonded; empty: nowhere.
func (in *Input) stakeNotInEffect() string {
	list := in.Validators.DescribeKeptOut(in.Validators.OutsideOfSet())
	foreign := in.Validators.Foreign()
	for _, v := range in.Chain.Validators.Validators {
		ours := in.History.Of(v.Address).Address == v.Address || in.Validators.ManagesStake() && !foreign[v.Address]
		if ours && v.Stake > 0 && v.Stake != v.Bonded && in.treasuryMayHaveChanged(&v) {
			list = append(list, fmt.Sprintf("%s still counts with %s POS for a few blocks",
				in.Validators.Name(v.Address), view.POS(v.Stake)))
		}
	}
	return policy.FirstOf(list, 3, "; ", "%s")
}

// treasuryMayHaveChanged reports whether the last change of a validator's stake may be the treasury's. Other accounts
// stake at any time, and that is no change of the network.
func (in *Input) treasuryMayHaveChanged(v *chainclient.Validator) bool {
	var bond uint64
	if in.Account != nil {
		bond = in.Account.Bonds[v.Address]
	}
	status := &in.Network.Status
	wasSynced := status.ObservedGeneration == in.Network.Generation &&
		apimeta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStakeSynced)
	onlyTreasury := v.Bonded <= bond+1 // shares cannot represent every amount
	return onlyTreasury || !wasSynced && !in.bondIsInEffect(v.Address)
}

// bondIsInEffect reports whether the treasury's bond with a member has been the same for longer than a change needs.
func (in *Input) bondIsInEffect(a chain.Address) bool {
	const margin = 10 // blocks that may follow between the requests for the height and for the bonds
	bond, known := in.UnchangedBonds[a]
	return known && in.Chain.Status.Height >= bond.Since+in.Params.SetDelay+margin
}

// waitsOnlyForJailed reports whether expected voters are outside of the set, and each has to wait out the unbonding time.
func (in *Input) waitsOnlyForJailed() bool {
	outside := in.Validators.OutsideOfSet()
	return len(outside) > 0 && lists.Every(outside, func(ordinal int32) bool {
		a, _ := in.Validators.Address(ordinal)
		return in.Validators.Get(a).Jailed
	})
}

// setIsAsDeclared reports whether the set shows by itself that the treasury has nothing to change: each pod has exactly
// its declared stake, and no other member can have stake of the treasury.
func (in *Input) setIsAsDeclared() bool {
	var ofPods uint64
	for _, v := range in.Pods {
		a, _ := in.Validators.Address(v.Ordinal)
		stake := in.Validators.Get(a).Stake
		if stake != in.DeclaredStake(v.Ordinal) {
			return false
		}
		ofPods += stake
	}
	return in.Validators.Shared() || ofPods == in.Chain.Validators.TotalStake
}

// differs describes where the treasury's stake differs from the declared one, and what happens next. It is empty if
// there is no difference. waits is why the operator cannot change the stake now.
func (plan *Plan) differs(in *Input, waits string) string {
	var differ []string
	for _, b := range plan.Bonds {
		if b.Differs() {
			differ = append(differ,
				fmt.Sprintf("%s has %s POS of the treasury, and %s are declared", b.Name, view.POS(b.Has), view.POS(b.Wanted)))
		}
	}
	if n := len(plan.newValidators); n > 0 {
		differ = append(differ, counted(n, "more validator registers", "more validators register"))
	}

	next := "the operator is changing that"
	switch {
	case !in.EnforcesStake():
		next = "spec.validators.stakePolicy is Report, so it stays"
	case in.TreasuryKey == nil:
		next = "it stays, since the operator lacks the key of the treasury"
	case in.Network.Spec.Paused:
		next = "spec.paused is set, so it stays"
	case waits != "":
		next = waits
	}
	return policy.FirstOf(differ, 5, ", ", "%s; "+next)
}

// keptInSet describes the validators of an owner that leaves which stake of other accounts keeps in the set. It is
// empty if there are none.
func (plan *Plan) keptInSet(in *Input) string {
	declaresStake := plan.laterCost > 0 || slices.ContainsFunc(plan.Bonds, func(b policy.Bond) bool { return b.Wanted > 0 })
	if !in.Validators.Shared() || declaresStake {
		return ""
	}

	var kept []string
	for _, b := range plan.Bonds {
		if b.Member {
			kept = append(kept, fmt.Sprintf("%s stays in the set with %s POS of other accounts", b.Name, view.POS(b.Others)))
		}
	}
	return policy.FirstOf(kept, 5, ", ",
		"%s; deleting this network takes that stake offline: first ask those accounts to unstake, "+
			"or have each such validator barred with posnet tx decide --bar")
}

// stakeDiffersV1 is [Plan.differs] for chains where stake cannot be unbonded.
func (in *Input) stakeDiffersV1(replicas int32) string {
	var differ []string
	for ordinal := range replicas {
		declared, _ := desired.Stake(in.Network, ordinal) // with an invalid one no replicas are decided
		a, known := in.Validators.Address(ordinal)
		if bonded := in.Validators.Get(a).Bonded; known && bonded != declared {
			differ = append(differ, fmt.Sprintf("validator %d has %s POS of %s", ordinal, view.POS(bonded), view.POS(declared)))
		}
	}

	for _, c := range in.Claims {
		ordinal, _ := desired.ClaimOrdinal(in.Network.Name, c.Name)
		a, _ := in.Validators.Address(ordinal)
		if v := in.Validators.Get(a); ordinal >= replicas && v.Bonded > 0 {
			counts := ""
			if v.Stake > 0 {
				counts = ", which count as offline"
			}
			differ = append(differ, fmt.Sprintf("validator %d was scaled away with %s POS%s", ordinal, view.POS(v.Bonded), counts))
		}
	}
	return policy.FirstOf(differ, 5, ", ",
		"%s; the operator changes no stake on a chain of version 1 of the protocol, "+
			"where it cannot be unbonded: see spec.upgrade")
}

// NextStep is how the stake of a running pod changes, or what keeps it from voting; empty: neither.
func (plan *Plan) NextStep(in *Input, v *view.Pod) string {
	if !v.Participates() {
		return "" // its state says it
	}
	for _, b := range plan.Bonds {
		if b.Validator == v.Node.Address && b.Differs() && in.Validators.ManagesStake() {
			return fmt.Sprintf("its stake changes from %s to %s POS", view.POS(b.Has), view.POS(b.Wanted))
		}
	}
	return in.Validators.KeptOut(v.Ordinal)
}

// counted is a number with the words that fit it.
func counted(n int, singular, plural string) string {
	if n == 1 {
		return "1 " + singular
	}
	return fmt.Sprintf("%d %s", n, plural)
}
