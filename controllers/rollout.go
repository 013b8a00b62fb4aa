package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// rolloutInput is what a rollout depends on, apart from the observation.
type rolloutInput struct {
	replicas     int32
	hasGenesis   bool
	stake        policy.StakeFacts
	upgrade      string // the scheduled upgrade of the protocol; empty if there is none
	canaryPeriod time.Duration
}

// haltAllowed reports whether the owner accepts that finality stops while a validator restarts.
func (o *observation) haltAllowed() bool {
	return o.net.Annotations[policy.HaltAllowedAnnotation] == "true"
}

// decideRollout decides which pods to replace, and which templates work.
func (o *observation) decideRollout(in rolloutInput, now time.Time) (policy.RolloutDecision, desired.Templates) {
	templates := o.templates
	if o.set == nil || !generationObserved(o.set) {
		return policy.RolloutDecision{}, templates // status.updateRevision is of an older template
	}
	if good := templates.Good; good != nil && good.Revision == "" { // see renewMetadata
		renewed := *good
		renewed.Revision = o.set.Status.UpdateRevision
		templates.Good = &renewed
	}

	facts := o.rolloutFacts(in, templates, now)
	rollout := policy.Rollout(facts)

	if in.hasGenesis && o.newestTemplateWorks(facts.Pods, templates, in.stake) {
		templates.Good = o.liveTemplateAsGood(templates.Good)
	}
	templates.Failed = o.failedTemplate(templates, rollout, in.hasGenesis)
	return rollout, templates
}

func (o *observation) rolloutFacts(in rolloutInput, templates desired.Templates, now time.Time) policy.RolloutFacts {
	facts := policy.RolloutFacts{
		Replicas:      in.replicas,
		CanaryPeriod:  in.canaryPeriod.String(),
		HasGenesis:    in.hasGenesis,
		ExternalStake: in.stake.ExternalOnline,
		TotalStake:    in.stake.Total,
		HaltAllowed:   o.haltAllowed(),
		Topology:      o.topology(),
		Halted:        haltedAt(o, now.Add(-haltedAfter)), // so that startedInHalt certainly covers the new pod
	}
	halted := facts.Halted || o.chain != nil && o.chain.halted
	if in.upgrade != "" && !facts.HaltAllowed && !halted {
		facts.Hold = fmt.Sprintf("the chain switches to another version of the protocol first (%s)", in.upgrade)
	}
	if o.lockedOut() {
		facts.Hold = lockedOutMessage
	}

	idle := o.chain == nil || o.chain.status.Idle
	for _, v := range o.pods {
		if v.ordinal >= in.replicas {
			continue // it is being scaled away
		}
		pod := v.rolloutPod(o.outdated(v, templates), idle, now)
		if int(v.ordinal) < len(in.stake.Pods) {
			pod.Stake = in.stake.Pods[v.ordinal]
		}
		if startedInHalt(o, v) || o.restore.Active {
			pod.Failed = "" // no template would make it ready
		}
		facts.Pods = append(facts.Pods, pod)

		works := pod.Voting && pod.SignsAgain || facts.Halted && pod.Answers
		if works && o.hasNewest(v, templates) && v.sinceReadyChanged(now) >= in.canaryPeriod {
			facts.CanaryPassed = true
		}
	}
	return facts
}

func (v *podView) rolloutPod(outdated, idle bool, now time.Time) policy.RolloutPod {
	failed, unschedulable := v.stuck(now)
	if v.machineDown {
		failed = "" // the template is not the cause
	}
	staysTerminating := v.pod.DeletionTimestamp != nil && now.Sub(v.pod.DeletionTimestamp.Time) >= terminationTimeout
	return policy.RolloutPod{
		Ordinal:       v.ordinal,
		Outdated:      outdated,
		Leaving:       !v.pod.DeletionTimestamp.IsZero(),
		Voting:        v.voting() && v.previous == "",
		Absent:        v.absent(now),
		SignsAgain:    v.signsAgain(idle, now),
		StoppedVoting: v.stoppedVoting(),
		Failed:        failed,
		Unschedulable: unschedulable,
		Answers:       v.hasChain() && v.failure() == nil,
		MachineDown:   v.machineDown || staysTerminating,
	}
}

// replacePods carries out the decision of policy.Rollout, and returns why a pod could not be replaced. The StatefulSet
// controller creates each pod again from the newest template. Each call names the pod by UID, so a stale operator
// cannot replace a newer pod.
func (r *Reconciler) replacePods(
	ctx context.Context, n *v1alpha1.PoSNetwork, pods []*podView, rollout policy.RolloutDecision,
) (waits string, err error) {
	for _, v := range pods {
		switch {
		case slices.Contains(rollout.Delete, v.ordinal):
			err = r.writer("delete", v.pod).Delete(ctx, v.pod, client.Preconditions{UID: &v.pod.UID})
		case slices.Contains(rollout.Evict, v.ordinal):
			err = r.evict(ctx, v.pod)
		default:
			continue
		}

		switch {
		case err == nil:
			r.Events.Eventf(n, v.pod, corev1.EventTypeNormal, "RestartingPod", "ReplacePod",
				"Replacing %s, which has an older template", v.pod.Name)
		case apierrors.IsNotFound(err) || apierrors.IsConflict(err):
			// It was replaced already.
		case apierrors.IsTooManyRequests(err):
			waits = "the disruption budget allows no eviction now: " + err.Error()
		case errors.Is(err, context.DeadlineExceeded): // the decision is too old for the remaining pods
			return "the API server has not allowed the eviction yet", nil
		case apierrors.IsInternalError(err): // such as two budgets for one pod
			waits = err.Error()
		default:
			return waits, fmt.Errorf("replace pod %s: %w", v.pod.Name, err)
		}
	}
	return waits, nil
}

// evictionTimeout is less than the 10 s after which client-go repeats an eviction while a changed disruption budget is
// not yet observed. By then the decision to evict is too old, and the next reconcile makes a new one.
const evictionTimeout = 8 * time.Second

// evict removes a pod through the eviction API, so that the disruption budget applies as for a drain. It names no
// resource version: the API server charges the budget before it checks that, so any change to the pod since it was
// observed would block the rollout and every drain for two minutes.
func (r *Reconciler) evict(ctx context.Context, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(ctx, evictionTimeout)
	defer cancel()

	return r.writer("create-eviction", pod).SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Name: pod.Name, Namespace: pod.Namespace},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	})
}
