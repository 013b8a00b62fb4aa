package observe

import (
	"context"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/noderequest"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recordedBlock is [HighestBlock] for a comparison. An invalid hash counts as unknown.
func recordedBlock(status *v1alpha1.PoSNetworkStatus) continuity.Block {
	highest := view.HighestBlock(status)
	block := continuity.Block{Height: uint64(highest.Height)}
	if err := block.Hash.UnmarshalText([]byte(highest.Hash)); err != nil {
		return continuity.Block{Height: block.Height}
	}
	return block
}

// observeContinuity compares the blocks of the pods, ready or not, with each other and with status.highestBlock.
func (r *Reader) observeContinuity(ctx context.Context, o *view.Observation) error {
	if o.Begun == "" {
		o.Check.Loss = ""
		return nil
	}
	facts, check := lossFacts(o), &o.Check
	recorded := recordedBlock(&o.Network.Status)
	compared := continuity.Compare(facts.Pods, recorded, r.blockHashes(ctx, o.Cluster()))

	starting := slices.ContainsFunc(o.Pods, func(v *view.Pod) bool {
		return v.InState(api.StateStarting) && !v.JoinsBySnapshot()
	})
	allCompared := compared.Complete && len(facts.Silent) == 0 && !starting
	if compared.Sides != nil || allCompared {
		check.Disagreement = compared.Disagreement()
	}
	switch {
	case compared.Record == continuity.RecordReplaced:
		check.Replaced = true
	case compared.Record == continuity.RecordConfirmed && allCompared:
		check.Replaced = false // one pod with that block proves nothing about those that have pruned it
	}

	facts.Reached, facts.Replaced = recorded.Height, check.Replaced
	loss := continuity.Loss(facts)
	if o.Private && o.Peers().AwaitsAdmission(r.Now()) && !check.Replaced {
		loss = "" // other owners have the chain, and NotAdmitted says how to get it
	}
	if o.Restore.Active {
		loss = "" // the owner has acted on it
	}
	if loss == "" && (o.Recovery.UnderWay() || o.Restore.Active) {
		r.Memory.loss = continuity.Tracker{} // no quorum votes yet that would end the report
	}
	check.Loss = r.Memory.loss.Report(continuity.Reading{
		Loss:        loss,
		Certain:     check.Replaced || view.DegradedFor(&o.Network.Status, v1alpha1.ReasonChainLost),
		QuorumVotes: policy.Quorum(policy.VotingStake(o.Validators().Online()), facts.TotalStake),
		Time:        r.Now(),
	})

	seemsLost := loss != "" || check.Loss != "" || problem.Has(o.Liveness().DiagnoseLostKeys(), v1alpha1.ReasonChainLost)
	check.InDoubt = check.Disagreement != "" || seemsLost || o.Recovery.UnderWay() || o.Restore.Active
	check.Extends = compared.Record != continuity.RecordUnchecked && check.Disagreement == "" && !check.Replaced
	check.Highest = continuity.Highest(facts.Pods)
	return nil
}

func (r *Reader) blockHashes(ctx context.Context, cl *view.Cluster) continuity.Fetch {
	return func(queries []continuity.Query) []chain.Hash {
		return parallel.Map(queries, func(q continuity.Query) chain.Hash {
			v := cl.Pod(q.Ordinal)
			hash, err := r.Nodes.BlockHash(ctx, v.Pod.Status.PodIP, v.Token.Value, q.Height)
			if !noderequest.Answered(err) {
				return chain.Hash{}
			}
			return hash
		})
	}
}

// lossFacts describes the pods and their stake.
func lossFacts(o *view.Observation) continuity.LossFacts {
	stake, _, total := o.Validators().KnownStake()
	facts := continuity.LossFacts{
		TotalStake:   total,
		StakeUnknown: o.Validators().Shared() && (o.Chain == nil || o.Chain.Host == ""),
		HearsQuorum:  o.Chain != nil && o.Chain.Host != "" && o.Chain.SeesQuorum(),
	}
	answers := func(v *view.Pod) bool { return v != nil && v.Node != nil && v.Node.GenesisHash == o.Begun }
	for ordinal := range o.Cluster().CurrentReplicas() {
		if !answers(o.Cluster().Pod(ordinal)) {
			facts.Silent = append(facts.Silent, ordinal)
		}
	}

	signers := o.Cluster().SignerRecords()
	for _, v := range lists.Filter(o.Pods, answers) {
		signer, signed := signers[v.Ordinal]
		claim := o.Cluster().Claim(v.Ordinal)
		onNewVolume := signed && claim != nil && claim.UID != signer.Claim
		fetches := v.InState(api.StateCatchingUp) || v.JoinsBySnapshot()
		emptied := v.AwaitsChain() || onNewVolume && (fetches || v.StoppedAsDouble())
		loading := fetches || v.InState(api.StateStarting) || view.IgnoresPrivatePeers(v.Node) // those peers may have the chain

		facts.Pods = append(facts.Pods, continuity.Pod{
			Ordinal: v.Ordinal,
			First:   v.Node.FirstHeight,
			Height:  v.Node.Height,
			Loading: loading,
			Emptied: emptied && !o.Recovery.UnderWay(), // the record does without its vote
			Stake:   stake[v.Node.Address],
		})
	}
	return facts
}
