package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// StuckPods reports pods that will not start by themselves, unless another problem or condition covers them.
func (s *Diagnoser) StuckPods(
	ctx context.Context, in *Input, templates view.TemplateResult, failingPods []int32,
) (found problem.List, err error) {
	for _, v := range in.Pods {
		why, _ := v.Stuck(s.Now())
		covered := in.replacedNext(v, templates) ||
			failsRollout(v, templates.Failed, failingPods) ||
			in.waitsForOtherOwners(v) ||
			in.Liveness.StartedInHalt(v) ||
			in.explainedByRestore(v, s.Now()) ||
			in.Validators.Enters(v) ||
			v.StoppedVoting()
		if why == "" || covered {
			continue
		}

		why, err = s.explainByEvents(ctx, v, why)
		if err != nil {
			return found, err
		}
		advice := cmp.Or(in.adviceForStrandedVolume(v), in.adviceForBackoff(v))
		stuck := problem.New(v1alpha1.ReasonPodStuck, "validator %d does not run: %s%s", v.Ordinal, why, advice)
		stuck.MayPass = v.RetriesStart(s.Now(), firstAttempts)
		found = append(found, stuck)
	}
	return found, nil
}

// firstAttempts is the age up to which a pod's failure may be its first. A pull can take a minute to time out.
const firstAttempts = 90 * time.Second

// WhileStartIsRetried marks the problems of a rollout as ones that may pass, if the failure of a new pod may.
func (in *Input) WhileStartIsRetried(found problem.List, now time.Time) problem.List {
	if slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return v.RetriesStart(now, firstAttempts) }) {
		return problem.MayPass(found...)
	}
	return found
}

// adviceForBackoff is the end of the message about a pod for which the kubelet backs off; empty for any other. Its
// command names all such pods, because the messages about the later ones may be cut off.
func (in *Input) adviceForBackoff(v *view.Pod) string {
	names := in.PodsInBackoff()
	if len(names) == 0 || names[0] != v.Pod.Name {
		return ""
	}
	return problem.BackoffAdvice(names)
}

// replacedNext reports whether a pod is about to get another template.
func (in *Input) replacedNext(v *view.Pod, templates view.TemplateResult) bool {
	changing := templates.Changing || !view.GenerationObserved(in.StatefulSet)
	return !in.Network.Spec.Paused && (changing || in.PodTemplate.OutdatedBy(v, templates.Templates))
}

// failsRollout reports whether RolloutBlocked covers a pod.
func failsRollout(v *view.Pod, failed *desired.Template, failingPods []int32) bool {
	return slices.Contains(failingPods, v.Ordinal) || failed != nil && v.Revision == failed.Revision
}

// waitsForOtherOwners reports whether a node waits for validators of other owners, which NoQuorum covers.
func (in *Input) waitsForOtherOwners(v *view.Pod) bool {
	return in.Validators.Shared() && in.Chain != nil && v.HasReason(api.ReasonListening)
}

// explainByEvents improves the reason why a pod is stuck, where its own status does not show the cause.
func (s *Diagnoser) explainByEvents(ctx context.Context, v *view.Pod, why string) (string, error) {
	replacedOften := v.Previous != ""
	pendingWithoutCause := v.Pod.Status.Phase == corev1.PodPending && v.FailureReason() == ""
	if !replacedOften && !pendingWithoutCause {
		return why, nil
	}

	event, _, err := s.Objects.LastWarning(ctx, cmp.Or(v.Previous, v.Pod.UID), kube.AnyReason)
	switch {
	case err != nil:
		return "", err
	case event == "":
		return why, nil
	case replacedOften:
		return why + ": " + event, nil
	}
	return event, nil
}

// adviceForStrandedVolume is the end of the message about a pod whose machine is down, or that the scheduler refuses for
// the place of its volume. It is empty for any other pod, and where replaceLostAfter explains what happens next.
func (in *Input) adviceForStrandedVolume(v *view.Pod) string {
	refusals := view.SchedulerRefusals(v.Condition(corev1.PodScheduled).Message)
	stranded := v.MachineDown || v.Unschedulable() && slices.ContainsFunc(refusals, view.IsVolumeConflict)
	if !stranded || !v.LostSince.IsZero() {
		return ""
	}

	if !v.Unschedulable() { // it may still run there
		return "; the machine with its volume is down: bring it back, or see docs/operations.md#a-machine-that-died"
	}

	hasQuorum := in.Chain != nil && policy.Quorum(policy.VotingStake(in.Validators.Online()), in.Chain.Validators.TotalStake)
	if !hasQuorum || len(in.ProtectedPods()) > 0 {
		return "; bring back the machine with its volume, since the chain may need its keys"
	}
	return fmt.Sprintf("; if the machine with its volume will not return, reset the pod with "+
		"kubectl delete pvc %s --wait=false and kubectl delete pod %s (docs/operations.md#a-machine-that-died)",
		desired.ClaimName(in.Network.Name, v.Ordinal), v.Pod.Name)
}

// explainedByRestore reports whether the status of the restore says why a pod is not ready.
func (in *Input) explainedByRestore(v *view.Pod, now time.Time) bool {
	restores := view.RestoreStatus(v).State.Running != nil || view.RestoreFailure(v, now) != ""
	return in.Restore.Active && (restores || v.HasChain())
}
