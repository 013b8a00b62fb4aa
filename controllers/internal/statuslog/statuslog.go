// Package statuslog logs what happens to a network and its pods.
//
// Kubernetes keeps events for an hour, and the status has only the present. So the operator logs each change that it
// observes. Package kube logs what it does: its writes and its events.
package statuslog

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/warnings"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Changes logs the differences between the stored status of a network and the next one.
func Changes(ctx context.Context, log *slog.Logger, n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) {
	// The version tells apart two equal warnings within a minute, of which the log would keep only the first.
	log = log.With(slog.String("resource_version", n.ResourceVersion))

	if next.ObservedGeneration != n.Status.ObservedGeneration {
		log.InfoContext(ctx, fmt.Sprintf("Observed generation %d of the spec", next.ObservedGeneration),
			slog.String("reason", "SpecChanged"))
	}
	for _, is := range next.Validators {
		logValidator(ctx, log, n, is)
	}
	for _, is := range next.Conditions {
		was := apimeta.FindStatusCondition(n.Status.Conditions, is.Type)
		if !conditionChanged(was, &is) {
			continue
		}
		log.Log(ctx, conditionLevel(n, was, &is), fmt.Sprintf("%s is %s: %s", is.Type, is.Status, is.Message),
			slog.String("reason", is.Reason), slog.String("condition", is.Type), slog.String("condition_status", string(is.Status)))
	}
}

// logValidator logs the state of a validator, if the stored status has another one.
func logValidator(ctx context.Context, log *slog.Logger, n *v1alpha1.PoSNetwork, is v1alpha1.ValidatorStatus) {
	unchanged := slices.ContainsFunc(n.Status.Validators, func(was v1alpha1.ValidatorStatus) bool {
		return was.Ordinal == is.Ordinal && was.State == is.State && problem.SameButForNumbers(was.Message, is.Message)
	})
	if unchanged {
		return
	}

	pod := desired.PodName(n.Name, is.Ordinal)
	message := fmt.Sprintf("Validator %s is %s", pod, is.State)
	if is.Message != "" {
		message += ": " + is.Message
	}
	level := slog.LevelInfo
	if is.State == api.StateStopped {
		level = slog.LevelWarn
	}
	log.Log(ctx, level, message, slog.String("reason", "ValidatorStateChanged"), slog.String("pod", pod))
}

// conditionChanged reports whether a condition is new, or has another status or reason. The message counts only for
// Degraded, which lists all problems under the reason of the first. was may be nil.
func conditionChanged(was, is *metav1.Condition) bool {
	if was == nil || was.Status != is.Status || was.Reason != is.Reason {
		return true
	}
	return is.Type == v1alpha1.ConditionDegraded && !problem.SameButForNumbers(was.Message, is.Message)
}

// conditionLevel is the level of the line about a changed condition. was may be nil.
func conditionLevel(n *v1alpha1.PoSNetwork, was, is *metav1.Condition) slog.Level {
	// A network that starts has not lost anything, and one that was stopped has lost it on purpose.
	lost := was != nil && was.Status == metav1.ConditionTrue && is.Status == metav1.ConditionFalse && !n.Spec.Stopped
	hasWarningEvent := warnings.HasWarningEvent(n, is)
	needed := []string{
		v1alpha1.ConditionReady, v1alpha1.ConditionFaultTolerant, v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady,
	}

	switch {
	case is.Type == v1alpha1.ConditionAvailable && (lost || is.Reason == v1alpha1.ReasonChainHalted):
		return slog.LevelError
	case is.Type == v1alpha1.ConditionStalled && is.Status == metav1.ConditionTrue:
		return slog.LevelWarn
	case hasWarningEvent, lost && slices.Contains(needed, is.Type):
		return slog.LevelWarn
	}
	return slog.LevelInfo
}

// killedExitCode is 128 plus the number of SIGKILL.
const killedExitCode = 137

// Terminations logs why the containers of nodes have ended, which a killed node cannot do. It returns the time of the
// last termination in each pod, to be passed as known the next time. With nil, as after a start of the operator, it logs
// only those from which the pod has not recovered.
func Terminations(log *slog.Logger, pods []*view.Pod, known map[string]time.Time) map[string]time.Time {
	seen := map[string]time.Time{}
	for _, v := range pods {
		container := view.NodeContainerStatus(v.Pod)
		end := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated)
		if end == nil || !v.Pod.DeletionTimestamp.IsZero() {
			continue
		}

		seen[v.Pod.Name] = end.FinishedAt.Time
		if known[v.Pod.Name].Equal(end.FinishedAt.Time) || (known == nil && v.Ready()) {
			continue
		}
		message := fmt.Sprintf("The container of validator %s terminated at %s with exit code %d (%s)",
			v.Pod.Name, end.FinishedAt.UTC().Format(time.RFC3339), end.ExitCode, end.Reason)
		if end.ExitCode == killedExitCode {
			message += ": it was killed by SIGKILL"
		}
		log.Warn(message, slog.String("reason", "ContainerTerminated"), slog.String("pod", v.Pod.Name))
	}
	return seen
}

// DeletedPod logs the deletion of a pod, with the cause if Kubernetes has recorded one, such as an eviction.
func DeletedPod(log *slog.Logger, pod *corev1.Pod) {
	if pod.Status.Phase == corev1.PodSucceeded && pod.Spec.RestartPolicy == corev1.RestartPolicyNever {
		return // it has completed its job, such as the daily verification
	}

	message := fmt.Sprintf("Pod %s was deleted", pod.Name)
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			message += fmt.Sprintf(" (%s: %s)", c.Reason, c.Message)
		}
	}
	log.Info(message, slog.String("reason", "PodDeleted"), slog.String("pod", pod.Name))
}
