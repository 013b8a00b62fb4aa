package controllers

import (
	"cmp"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// conditionFacts is the input from which package policy computes the conditions.
func conditionFacts(o *observation, d *decision, out outcome, found problems) policy.Facts {
	f := policy.Facts{
		Paused:         o.net.Spec.Paused,
		Stopped:        d.stopped,
		Scale:          d.scale,
		Pods:           podFacts(o, out.templates.Templates),
		GenesisHash:    d.genesisHash(o),
		Waiting:        out.ceremonyWaits,
		Joins:          o.net.Spec.Join != nil,
		Problems:       found,
		StorageDiffers: cmp.Or(o.retentionDiffers(), o.storageDiffers(), o.reclaimPolicyDiffers()),
		ArchiveLacks:   archivePods(o).Problem(),
		Changing:       out.templates.changing || o.set != nil && !generationObserved(o.set),
		RestartWaits:   out.restartWaits,
		RestartAsks:    d.rollout.NeedsApproval,
		Wait:           waitFacts(o, d, out),
	}
	if f.Joins {
		f.Waiting = o.invitationWaits(out.ceremonyWaits)
	}
	if d.scale.Reason == v1alpha1.ReasonLeavingSet && out.stake.quorumWaits != "" { // the validators cannot leave
		f.Scale.Reason = v1alpha1.ReasonScaleDownRefused
		f.Scale.Message = out.stake.quorumWaits
	}
	f.Replacing = o.replacementProgress(out.stake.waits)
	f.Spare = d.stake.spareFacts(o)
	f.Stake = d.stake.facts(o, d.scale.Replicas, out.stake)
	if o.chain == nil {
		return f
	}

	f.Chain = &policy.ChainView{
		Height:     o.chain.status.Height,
		TotalStake: o.chain.validators.TotalStake,
		Online:     o.online(),
		Topology:   o.topology(),
		Halted:     o.chain.halted,
		Advice:     quorumAdvice(o),
		Why:        chainclient.WhyHalted(&o.chain.status),
	}
	return f
}

func podFacts(o *observation, templates desired.Templates) (pods []policy.Pod) {
	for _, v := range o.pods {
		state := v.state()
		if v.joinsBySnapshot() {
			state = api.StateCatchingUp
		}
		pods = append(pods, policy.Pod{
			Ordinal: v.ordinal, Ready: v.ready(), State: state, Outdated: o.outdated(v, templates), Message: v.message(),
		})
	}
	return pods
}
