package controllers

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// diagnose reports what does not recover by itself as problems, with cause and remedy. It only reads. With an error it
// returns the problems that it has found before.
func (r *Reconciler) diagnose(ctx context.Context, o *observation, d *decision, out outcome) (problems, error) {
	now := r.Now()
	var failingPods []int32 // those that block the rollout
	if out.restartWaits != "" {
		failingPods = d.rollout.Failed
	}

	found := slices.Concat(
		o.restore.Problems,
		diagnoseRecovery(o),
		diagnoseContinuity(o),
		diagnoseTemplateEdit(o, out.templates),
		diagnoseRollout(o, out.templates, failingPods, d.rollout.Why),
		diagnoseNodes(o, d.volumes, d.resume),
		diagnoseJoins(o, out.trustedBlock, r.memoryOf(o.net).joining, now),
		diagnosePeeringServices(o, d.peeringPods, now),
		diagnoseChangedAddresses(o, d.peeringPods),
		diagnosePeeringImage(o, out.templates),
		diagnoseLostKeys(o),
		diagnoseExcluded(o),
		diagnoseTerminatingPods(o, now),
		diagnoseTerminatingClaims(o, now),
		diagnoseMissingPods(o),
		diagnosePendingResizes(o, now),
		d.lost.waits,
		diagnoseOpenPeers(o),
	)
	found = withQuorumAdvice(o, found)

	unbound, err := r.diagnoseUnboundClaims(ctx, o)
	if err != nil {
		return found, err
	}
	found = append(found, unbound...)

	explainsStuckPods := len(unbound) > 0 || hasReason(found, v1alpha1.ReasonChainLost) || o.check.disagreement != ""
	if !explainsStuckPods {
		stuck, err := r.diagnoseStuckPods(ctx, o, out.templates, failingPods)
		found = append(found, stuck...)
		if err != nil {
			return found, err
		}
	}

	// The predictions come last.
	nextStart, err := r.diagnoseNextStart(ctx, o, d)
	return slices.Concat(found, nextStart, diagnoseDisks(o, d.volumes)), err
}

// diagnoseRollout reports a template that has failed, or pods that fail on the newest one for the reason why.
func diagnoseRollout(o *observation, templates templateResult, failingPods []int32, why string) (found problems) {
	switch {
	case templates.changing:
		// The new template is tried at once.
	case templates.Failed != nil && o.set != nil && o.liveTemplate().Inputs == templates.Failed.Inputs:
		// The network is paused, or the history of the StatefulSet lacks the last template that worked.
		found.add(v1alpha1.ReasonRolloutBlocked,
			"%s; the StatefulSet could not be reverted, so each new pod gets this template: "+
				"drain no machine, and correct the spec, or fix what keeps the pod from running", templates.Failed.Why)
	case templates.Failed != nil:
		found.add(v1alpha1.ReasonRolloutBlocked,
			"%s; the other pods stay on the last template that worked, and so does one that is drained: "+
				"correct the spec, or fix what keeps the pod from running", templates.Failed.Why)
	case len(failingPods) > 0:
		found.add(v1alpha1.ReasonRolloutBlocked, "%s; the others are not restarted until it runs", why)
	}
	return found
}

// diagnoseNodes reports what nodes say about themselves.
func diagnoseNodes(o *observation, volumes policy.VolumeDecision, resume resumeDecision) (found problems) {
	for _, v := range o.pods {
		afterLostVolume, explained := resume.stops[v.ordinal]
		switch {
		case v.stoppedAsDouble() && (o.check.loss != "" || o.recovery.UnderWay() || o.restore.Fill):
			// ChainLost, Recovering or RestoreFailed covers it.
		case explained:
			found = append(found, afterLostVolume)
		case v.inState(api.StateStopped):
			found.add(v1alpha1.ReasonNodeStopped, "validator %d stopped: %s", v.ordinal, v.node.Message)
		case v.hasReason(api.ReasonDataDamaged):
			found.add(v1alpha1.ReasonDataDamaged,
				"validator %d does not run: %s; %s", v.ordinal, v.node.Message, o.repairAdvice(v))
		case v.hasReason(api.ReasonDiskFull):
			found.add(v1alpha1.ReasonDiskFull, "validator %d has no room on its volume %s and does not vote until it has: %s",
				v.ordinal, desired.ClaimName(o.net.Name, v.ordinal), o.diskAdvice(volumes))
		case v.hasReason(api.ReasonListening), v.awaitsChain(), v.awaitsRecovery(), v.joinsBySnapshot():
			// These usually end by themselves. Other diagnoses report them if they last.
		case v.inState(api.StateRunning) && v.node.Reason != "":
			found.add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s", v.ordinal, v.node.Reason, v.node.Message)
		}
	}
	return found
}

func (o *observation) repairAdvice(v *podView) string {
	if o.check.inDoubt {
		return "keep its volume as it is, since the other pods may not have its data"
	}
	if len(o.pods) == 1 && !o.shared() {
		return "no other pod has its data, see docs/troubleshooting.md#datadamaged"
	}
	return fmt.Sprintf(
		"kubectl exec %s -- posnet doctor --repair has it fetch the data again from the others, and its keys stay", v.pod.Name)
}

// diagnoseDisks reports disks that will be full soon.
func diagnoseDisks(o *observation, volumes policy.VolumeDecision) (found problems) {
	soon := o.ordinals(func(v *podView) bool {
		return slices.Contains(volumes.NearlyFull, v.ordinal) && !v.hasReason(api.ReasonDiskFull)
	})
	if len(soon) > 0 {
		found.add(v1alpha1.ReasonDiskNearlyFull,
			"the disks of %s will be full within a day: %s", policy.Names(soon), o.diskAdvice(volumes))
	}
	return found
}

func (o *observation) diskAdvice(volumes policy.VolumeDecision) string {
	if volumes.Grow > volumes.Target {
		return "the volumes grow now"
	}
	maxSize := o.net.Spec.Storage.MaxSize
	atMaxSize := maxSize != nil && volumes.Target >= maxSize.Value()
	return policy.DiskAdvice(atMaxSize, desired.KeepBlocks(o.net, o.prunes()))
}
