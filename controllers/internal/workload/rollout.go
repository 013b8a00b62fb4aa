package workload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// SpareProtectedPods takes the protected pods out of a rollout. While there is one, the budget allows no eviction.
func (in *Input) SpareProtectedPods(rollout policy.RolloutDecision) policy.RolloutDecision {
	protected := in.ProtectedPods()
	if len(protected) == 0 {
		return rollout
	}

	planned := len(rollout.Delete) + len(rollout.Evict)
	rollout.Evict = nil
	rollout.Delete = lists.Filter(rollout.Delete, func(ordinal int32) bool { return !slices.Contains(protected, ordinal) })
	if planned > 0 && len(rollout.Delete) == 0 {
		rollout.Waits = fmt.Sprintf("the keys of %s must be saved first", policy.Names(protected))
	}
	return rollout
}

// RolloutTarget is what other decisions have settled for a rollout.
type RolloutTarget struct {
	Replicas     int32
	HasGenesis   bool
	Stake        policy.StakeFacts
	Upgrade      string // the scheduled upgrade of the protocol; empty if there is none
	CanaryPeriod time.Duration
	Topology     policy.Topology
}

// DecideRollout decides which pods to replace, and which templates work.
func (in *Input) DecideRollout(target RolloutTarget, now time.Time) (policy.RolloutDecision, desired.Templates) {
	templates := in.Templates
	if in.StatefulSet == nil || !view.GenerationObserved(in.StatefulSet) {
		return policy.RolloutDecision{}, templates // status.updateRevision is of an older template
	}
	if good := templates.Good; good != nil && good.Revision == "" { // see renewMetadata
		renewed := *good
		renewed.Revision = in.StatefulSet.Status.UpdateRevision
		templates.Good = &renewed
	}

	facts := in.rolloutFacts(target, templates, now)
	rollout := policy.Rollout(facts)

	if target.HasGenesis && in.newestTemplateWorks(facts.Pods, templates, target.Stake) {
		templates.Good = in.liveTemplateAsGood(templates.Good)
	}
	templates.Failed = in.failedTemplate(templates, rollout, target.HasGenesis)
	return rollout, templates
}

func (in *Input) rolloutFacts(target RolloutTarget, templates desired.Templates, now time.Time) policy.RolloutFacts {
	stake := in.withoutLeavingVotes(target.Stake)
	facts := policy.RolloutFacts{
		Replicas:      target.Replicas,
		CanaryPeriod:  target.CanaryPeriod.String(),
		HasGenesis:    target.HasGenesis,
		ExternalStake: stake.ExternalOnline,
		TotalStake:    stake.Total,
		AbsentStake:   in.stakeOfAbsentees(),
		HaltAllowed:   in.HaltAllowed(),
		Topology:      target.Topology,
		Halted:        in.Liveness.HaltedAt(now.Add(-view.HaltedAfter)), // so that StartedInHalt certainly covers the new pod
		MayEndHalt:    in.mayEndHalt(now),
	}
	halted := facts.Halted || in.Chain != nil && in.Chain.Halted
	if target.Upgrade != "" && !facts.HaltAllowed && !halted {
		facts.Hold = fmt.Sprintf("the chain switches to another version of the protocol first (%s)", target.Upgrade)
	}
	if in.Validators.LockedOut() {
		facts.Hold = view.LockedOutMessage
	}

	idle := in.Chain == nil || in.Chain.Status.Idle
	for _, v := range in.Pods {
		if v.Ordinal >= target.Replicas {
			continue // it is being scaled away
		}
		pod := rolloutPod(v, in.PodTemplate.OutdatedBy(v, templates), idle, now)
		if int(v.Ordinal) < len(stake.Pods) {
			pod.Stake = stake.Pods[v.Ordinal]
		}
		if in.Validators.Trails(v.Ordinal) || in.hidesGenesis(v) {
			pod.Voting, pod.Absent = false, true
		}
		if in.Liveness.StartedInHalt(v) || in.Restore.Active || in.Validators.Enters(v) {
			pod.Failed = "" // no template would make it ready
		}
		facts.Pods = append(facts.Pods, pod)

		works := pod.Voting && pod.SignsAgain || facts.Halted && pod.Answers
		if works && in.HasNewest(v, templates) && v.SinceReadyChanged(now) >= target.CanaryPeriod {
			facts.CanaryPassed = true
		}
	}
	return facts
}

// hidesGenesis reports whether a pod has started as an open one, and found a private chain on an old volume. Its node has then
// made a token of its own. It serves no client, and cannot return the lost genesis, until it restarts with the network's tokens.
func (in *Input) hidesGenesis(v *view.Pod) bool {
	return in.Genesis == nil && v.Node != nil && v.Node.Private && desired.TokenSecretOf(&v.Pod.Spec) == ""
}

func rolloutPod(v *view.Pod, outdated, idle bool, now time.Time) policy.RolloutPod {
	failed, unschedulable := v.Stuck(now)
	if v.MachineDown {
		failed = "" // the template is not the cause
	}
	staysTerminating := v.Pod.DeletionTimestamp != nil && now.Sub(v.Pod.DeletionTimestamp.Time) >= view.TerminationTimeout
	return policy.RolloutPod{
		Ordinal:       v.Ordinal,
		Outdated:      outdated,
		Leaving:       !v.Pod.DeletionTimestamp.IsZero(),
		Voting:        v.Voting() && v.Previous == "",
		Absent:        v.Absent(now),
		SignsAgain:    v.SignsAgain(idle, now),
		StoppedVoting: v.StoppedVoting(),
		Failed:        failed,
		Unschedulable: unschedulable,
		Answers:       v.HasChain() && v.Failure() == nil,
		MachineDown:   v.MachineDown || staysTerminating,
	}
}

// severalBudgets is in the API server's refusal to evict a pod that two disruption budgets select. Its status has no
// reason or cause that tells it from the failure of a webhook, which may pass.
const severalBudgets = "more than one PodDisruptionBudget"

// ReplacePods carries out the decision of policy.Rollout, and returns why a pod could not be replaced, also as a problem
// if only the owner can change that. The StatefulSet controller creates each pod again from the newest template. Each
// call names the pod by UID, so a stale operator cannot replace a newer pod.
func (s *Syncer) ReplacePods(
	ctx context.Context, in *Input, rollout policy.RolloutDecision,
) (waits string, found problem.List, err error) {
	for _, v := range in.Pods {
		switch {
		case slices.Contains(rollout.Delete, v.Ordinal):
			err = s.Objects.Writer("delete", v.Pod).Delete(ctx, v.Pod, client.Preconditions{UID: &v.Pod.UID})
		case slices.Contains(rollout.Evict, v.Ordinal):
			err = s.evict(ctx, v.Pod)
		default:
			continue
		}

		switch {
		case err == nil:
			s.emitReplacement(ctx, in, v)
		case apierrors.IsNotFound(err) || apierrors.IsConflict(err):
			// It was replaced already.
		case apierrors.IsTooManyRequests(err):
			waits = "the disruption budget allows no eviction now: " + err.Error()
		case errors.Is(err, context.DeadlineExceeded): // the decision is too old for the remaining pods
			return "the API server has not allowed the eviction yet", nil, nil
		case apierrors.IsInternalError(err) && strings.Contains(err.Error(), severalBudgets):
			waits = err.Error()
			found.Add(v1alpha1.ReasonWaitingToRestart,
				"pod %s has %s, so neither the rollout nor a drain can evict it: keep only budget %s on the validators, "+
					"and delete the other or narrow its selector; kubectl describe poddisruptionbudgets shows them",
				v.Pod.Name, severalBudgets, in.Network.Name)
		case apierrors.IsInternalError(err):
			waits = err.Error()
		default:
			return waits, found, fmt.Errorf("replace pod %s: %w", v.Pod.Name, err)
		}
	}
	return waits, found, nil
}

// evictionTimeout outlasts a webhook that does not answer, which may take 30 s before it lets an eviction pass. An eviction
// that is refused is not repeated, see manager.EvictOnce: the next reconcile decides again.
const evictionTimeout = 35 * time.Second

// evict removes a pod through the eviction API, so that the disruption budget applies as for a drain. It names no
// resource version: the API server charges the budget before it checks that, so any change to the pod since it was
// observed would block the rollout and every drain for two minutes.
func (s *Syncer) evict(ctx context.Context, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(ctx, evictionTimeout)
	defer cancel()

	return s.Objects.Writer("create-eviction", pod).SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{
		Name: pod.Name, Namespace: pod.Namespace,
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	})
}
