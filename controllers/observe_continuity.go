package controllers

import (
	"context"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// chainCheck is whether the pods still have the network's one chain.
type chainCheck struct {
	disagreement string // how the pods differ; empty if they do not
	loss         string // why the chain is lost; empty if it is not, or only seems so yet
	// inDoubt means that the pods disagree, that the chain seems lost, or that a recovery or a restore is under way.
	// Any volume may then hold the only true ledger, so the operator resets no pod, resumes none, chooses no trusted block
	// and sends no transaction.
	inDoubt  bool
	replaced bool   // the pods have another block in place of status.highestBlock
	extends  bool   // their chain continues status.highestBlock, as far as that can be checked
	highest  uint64 // the height of the most advanced pod
}

// lastChainCheck is what the status has of the last check. It holds until the pods disprove it: a pod that is down
// must not end an alert.
func lastChainCheck(status *v1alpha1.PoSNetworkStatus) chainCheck {
	check := chainCheck{replaced: highestBlock(status).Replaced}
	if degradedFor(status, v1alpha1.ReasonNodesDisagree) {
		check.disagreement = "the pods were on different chains, and not all of them can be compared now"
	}
	if degradedFor(status, v1alpha1.ReasonChainLost) {
		check.loss = "the chain was lost, and the pods cannot be checked now"
		check.highest = uint64(status.Height)
	}
	return check
}

func degradedFor(status *v1alpha1.PoSNetworkStatus, reason string) bool {
	c := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionDegraded)
	return c != nil && c.Reason == reason
}

// observeContinuity compares the blocks of the pods, ready or not, with each other and with status.highestBlock.
func (r *Reconciler) observeContinuity(ctx context.Context, o *observation) error {
	if o.begun == "" {
		o.check.loss = ""
		return nil
	}
	facts, check := lossFacts(o), &o.check
	recorded := recordedBlock(&o.net.Status)
	compared := continuity.Compare(facts.Pods, recorded, r.blockHashes(ctx, o))

	starting := slices.ContainsFunc(o.pods, func(v *podView) bool {
		return v.inState(api.StateStarting) && !v.joinsBySnapshot()
	})
	allCompared := compared.Complete && len(facts.Silent) == 0 && !starting
	if compared.Sides != nil || allCompared {
		check.disagreement = compared.Disagreement()
	}
	switch {
	case compared.Record == continuity.RecordReplaced:
		check.replaced = true
	case compared.Record == continuity.RecordConfirmed && allCompared:
		check.replaced = false // one pod with that block proves nothing about those that have pruned it
	}

	facts.Reached, facts.Replaced = recorded.Height, check.replaced
	loss := continuity.Loss(facts)
	if o.private && o.awaitsAdmission(r.Now()) && !check.replaced {
		loss = "" // other owners have the chain, and NotAdmitted says how to get it
	}
	if o.restore.Active {
		loss = "" // the owner has acted on it
	}
	if loss == "" && (o.recovery.UnderWay() || o.restore.Active) {
		r.memoryOf(o.net).loss = continuity.Tracker{} // no quorum votes yet that would end the report
	}
	check.loss = r.memoryOf(o.net).loss.Report(continuity.Reading{
		Loss:        loss,
		Certain:     check.replaced || degradedFor(&o.net.Status, v1alpha1.ReasonChainLost),
		QuorumVotes: policy.Quorum(policy.VotingStake(o.online()), facts.TotalStake),
		Time:        r.Now(),
	})

	seemsLost := loss != "" || check.loss != "" || hasReason(diagnoseLostKeys(o), v1alpha1.ReasonChainLost)
	check.inDoubt = check.disagreement != "" || seemsLost || o.recovery.UnderWay() || o.restore.Active
	check.extends = compared.Record != continuity.RecordUnchecked && check.disagreement == "" && !check.replaced
	check.highest = continuity.Highest(facts.Pods)
	return nil
}

func (r *Reconciler) blockHashes(ctx context.Context, o *observation) continuity.Fetch {
	return func(queries []continuity.Query) []chain.Hash {
		return parallel.Map(queries, func(q continuity.Query) chain.Hash {
			v := o.pod(q.Ordinal)
			hash, err := r.Nodes.BlockHash(ctx, v.pod.Status.PodIP, v.token.value, q.Height)
			if !answered(err) {
				return chain.Hash{}
			}
			return hash
		})
	}
}

// lossFacts describes the pods and their stake.
func lossFacts(o *observation) continuity.LossFacts {
	stake, _, total := o.knownStake()
	facts := continuity.LossFacts{
		TotalStake:   total,
		StakeUnknown: o.shared() && (o.chain == nil || o.chain.host == ""),
		HearsQuorum:  o.chain != nil && o.chain.host != "" && o.chain.hearsQuorum(),
	}
	answers := func(v *podView) bool { return v != nil && v.node != nil && v.node.GenesisHash == o.begun }
	for ordinal := range o.currentReplicas() {
		if !answers(o.pod(ordinal)) {
			facts.Silent = append(facts.Silent, ordinal)
		}
	}

	signers := o.signerRecords()
	for _, v := range filter(o.pods, answers) {
		signer, signed := signers[v.ordinal]
		claim := o.claim(v.ordinal)
		onNewVolume := signed && claim != nil && claim.UID != signer.Claim
		fetches := v.inState(api.StateCatchingUp) || v.joinsBySnapshot()
		emptied := v.awaitsChain() || onNewVolume && (fetches || v.stoppedAsDouble())

		facts.Pods = append(facts.Pods, continuity.Pod{
			Ordinal: v.ordinal,
			First:   v.node.FirstHeight,
			Height:  v.node.Height,
			Loading: fetches || v.inState(api.StateStarting),
			Emptied: emptied && !o.recovery.UnderWay(), // the record does without its vote
			Stake:   stake[v.node.Address],
		})
	}
	return facts
}

// problems reports the result of the check.
func (c chainCheck) problems() (found problems) {
	const advice = "%s; keep every volume, and see docs/troubleshooting.md#%s"
	switch {
	case c.disagreement != "":
		found.add(v1alpha1.ReasonNodesDisagree, advice, c.disagreement, "nodesdisagree")
	case c.loss != "":
		found.add(v1alpha1.ReasonChainLost, advice, c.loss, "chainlost")
	}
	return found
}

// diagnoseContinuity reports pods that disagree, and a lost chain unless lost keys explain that better.
func diagnoseContinuity(o *observation) problems {
	lostKeys := diagnoseLostKeys(o)
	othersMayContinue := o.shared() && len(lostKeys) > 0 && o.check.highest == 0 // ValidatorLost says how to join them
	explained := hasReason(lostKeys, v1alpha1.ReasonChainLost) || othersMayContinue
	if explained && o.check.disagreement == "" {
		return nil
	}
	return o.check.problems()
}
