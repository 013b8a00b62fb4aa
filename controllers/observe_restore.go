package controllers

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/podfailure"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/node/httpapi/api"
)

// restoreRetryPeriod is how long a new attempt of an init container must run before its last failure is no longer reported.
const restoreRetryPeriod = 30 * time.Second

// observeRestore finds out how far the network is with spec.restore.
func (r *Reconciler) observeRestore(_ context.Context, o *observation) error {
	n := o.net
	in := restoring.Input{
		Network:    n.Name,
		Namespace:  n.Namespace,
		Spec:       n.Spec.Restore,
		Record:     readRecord[*restoring.Record](o.historyHolder(), desired.RestoreAnnotation),
		Genesis:    cmp.Or(o.knownGenesisHash(), o.decideGenesis().Hash),
		Stored:     o.genesis != nil,
		New:        o.set == nil,
		InTemplate: o.set != nil && desired.Restores(&o.set.Spec.Template.Spec),
		Quorum:     o.chain != nil && o.chain.host != "" && o.chain.status.Height > 0 && o.chain.hearsQuorum(),
		Lost:       degradedFor(&n.Status, v1alpha1.ReasonChainLost),
		Reached:    uint64(highestBlock(&n.Status).Height),
		Recovering: o.recovery.UnderWay(),
		Shared:     o.shared(),
	}
	for ordinal := range o.currentReplicas() {
		in.Pods = append(in.Pods, restoringPod(o, ordinal, r.Now()))
	}
	o.restore = restoring.Decide(in)
	return nil
}

func restoringPod(o *observation, ordinal int32, now time.Time) restoring.Pod {
	p := restoring.Pod{Name: desired.PodName(o.net.Name, ordinal)}
	v := o.pod(ordinal)
	if v == nil {
		return p
	}

	p.Failure = restoreFailure(v, now)
	p.Outdated = !generationObserved(o.set) || o.outdated(v, o.templates)
	if v.hasChain() || v.inState(api.StateAwaitingGenesis) {
		p.Answers, p.Height, p.KnownKeys = true, v.node.Height, v.stoppedAsDouble()
	}
	return p
}

func restoreStatus(v *podView) corev1.ContainerStatus {
	return find(v.pod.Status.InitContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == desired.RestoreContainer
	})
}

// restoreFailure is why the init container of a pod has failed or cannot start; empty if it works or has succeeded.
func restoreFailure(v *podView, now time.Time) string {
	c := restoreStatus(v)
	ended := podfailure.LastTermination(&c)
	if running := c.State.Running; running != nil && now.Sub(running.StartedAt.Time) >= restoreRetryPeriod {
		return ""
	}

	switch failure := podfailure.OfContainer(v.pod.Name, &c, v.pullFailure); {
	case ended != nil && ended.ExitCode != 0:
		return podfailure.Crash(v.pod.Name, c.Name, ended).Message
	case ended == nil && failure != nil:
		return failure.Message
	}
	return ""
}
