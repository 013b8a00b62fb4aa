package controllers

import (
	"cmp"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/durable"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// conditionFacts is the input from which package policy computes the conditions.
func conditionFacts(o *view.Observation, d *decision, out outcome, found problem.List) policy.Facts {
	f := policy.Facts{
		Paused:         o.Network.Spec.Paused,
		Stopped:        d.stopped,
		Scale:          d.scale,
		Pods:           podFacts(o.PodTemplate(), out.templates.Templates),
		GenesisHash:    d.genesisHash(o.Genesis),
		Waiting:        out.genesis.Waits,
		Joins:          o.Network.Spec.Join != nil,
		Problems:       found,
		StorageDiffers: cmp.Or(storageDiffers(durableInput(o), volumesInput(o), out.reclaiming), out.treasuryCopy.Differs),
		CannotRetain:   out.reclaiming.Impossible,
		ArchiveLacks:   o.Cluster().ArchivePods().Problem(),
		Changing:       out.templates.Pending(o.StatefulSet),
		ChangeWaits:    out.changeWaits,
		RestartWaits:   out.restartWaits,
		RestartAsks:    d.rollout.NeedsApproval,
		Wait:           waitFacts(o, d, out),
	}
	if f.Joins && !problem.Has(out.genesis.Problems, v1alpha1.ReasonOldVolumes) {
		f.Waiting = bootstrapInput(o).InvitationWaits(out.genesis.Waits)
	}
	if d.scale.Reason == v1alpha1.ReasonLeavingSet && out.stake.QuorumWaits != "" { // the validators cannot leave
		f.Scale.Reason = v1alpha1.ReasonScaleDownRefused
		f.Scale.Message = out.stake.QuorumWaits
	}
	f.Replacing = treasuryInput(o).ReplacementProgress(out.stake.Waits)
	f.Spare = d.stake.SpareFacts(treasuryInput(o))
	f.Stake = d.stake.Facts(treasuryInput(o), d.scale.Replicas, out.stake)
	if o.Chain == nil {
		return f
	}

	f.Chain = &policy.ChainView{
		Height:     o.Chain.Status.Height,
		TotalStake: o.Chain.Validators.TotalStake,
		Online:     o.Validators().Online(),
		Behind:     o.Liveness().Behind(),
		Topology:   peeringInput(o).Topology(),
		Halted:     o.Chain.Halted,
		Advice:     o.Liveness().QuorumAdvice(),
		Why:        chainclient.WhyHalted(&o.Chain.Status),

		EmptyBlocksLeft: o.Liveness().EmptyBlocksLeft(),
	}
	return f
}

// storageDiffers is the most important difference between the spec and the volumes. The user's claims are named beside
// it, since either may last.
func storageDiffers(retention *durable.Input, storage *volumes.Input, reclaiming volumes.Reclaiming) string {
	first := cmp.Or(retention.RetentionDiffers(), storage.StorageDiffers(), reclaiming.Differs)
	ofUser := storage.UserClaimsDiffer()
	if first != "" && ofUser != "" {
		return first + "; " + ofUser
	}
	return cmp.Or(first, ofUser)
}

func podFacts(pt *view.PodTemplate, templates desired.Templates) (pods []policy.Pod) {
	for _, v := range pt.Pods {
		state := v.State()
		if v.JoinsBySnapshot() {
			state = api.StateCatchingUp
		}
		pods = append(pods, policy.Pod{
			Ordinal: v.Ordinal, Ready: v.Ready(), State: state, Outdated: pt.OutdatedBy(v, templates), Message: v.Message(),
			DiskFull: v.HasReason(api.ReasonDiskFull),
		})
	}
	return pods
}
