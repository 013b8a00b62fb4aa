package companion

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// A container that a platform adds to the pod of a Job keeps that pod running, unless it is a native sidecar. The Job then
// has no result, and no later one starts. So the operator ends the pod once the companion's own container has ended:
//
//   - After a failure it sets a deadline. The pod fails and keeps its log, and the Job retries as without a sidecar.
//   - After a success it deletes the pod. That completes the Job if the sidecar exits with 0. Otherwise the Job retries, and
//     the operator deletes those pods too. So the success is recorded on the CronJob first.

// succeededAnnotation on a CronJob is its last [success] with a sidecar.
const succeededAnnotation = v1alpha1.Group + "/succeeded"

// defaultContainerAnnotation names the container that kubectl logs and kubectl exec choose, instead of the first.
const defaultContainerAnnotation = "kubectl.kubernetes.io/default-container"

// success is a run whose own container has exited with 0.
type success struct {
	Job  types.UID   `json:"job"` // people use the name of a Job again
	Time metav1.Time `json:"time"`
}

// lastSuccess is the zero value if the CronJob has no valid record.
func lastSuccess(cron *batchv1.CronJob) (last success) {
	_ = json.Unmarshal([]byte(cron.Annotations[succeededAnnotation]), &last)
	return last
}

func hasSidecar(pod *corev1.Pod) bool { return len(pod.Spec.Containers) > 1 }

// succeededAt is when the own container of a Job with a sidecar has succeeded; zero if it has not, or has no sidecar.
func succeededAt(cron *batchv1.CronJob, job *batchv1.Job, pods []corev1.Pod) time.Time {
	if last := lastSuccess(cron); last.Job == job.UID {
		return last.Time.Time
	}
	for _, pod := range pods {
		end := ownContainer(&pod).State.Terminated
		if isOwner(job, &pod) && hasSidecar(&pod) && end != nil && end.ExitCode == 0 {
			return end.FinishedAt.Time
		}
	}
	return time.Time{}
}

// endFinishedPods ends the pods of a Job that only a sidecar keeps running. It updates cron.
func (r *Runner) endFinishedPods(ctx context.Context, cron *batchv1.CronJob, job *batchv1.Job, pods []corev1.Pod) error {
	if r.Nodes.Network.Spec.Paused {
		return nil
	}
	succeeded := succeededAt(cron, job, pods)
	if succeeded.After(lastSuccess(cron).Time.Time) {
		if err := r.recordSuccess(ctx, cron, success{Job: job.UID, Time: metav1.NewTime(succeeded)}); err != nil {
			return err
		}
	}

	running := lists.Filter(pods, func(pod corev1.Pod) bool {
		hasEnded := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed || isTerminating(pod)
		return isOwner(job, &pod) && hasSidecar(&pod) && !hasEnded
	})
	var first error
	for _, pod := range running {
		switch {
		case !succeeded.IsZero():
			first = cmp.Or(first, r.Cluster.Delete(ctx, &pod))
		case ownContainer(&pod).State.Terminated != nil:
			next := pod.DeepCopy()
			next.Spec.ActiveDeadlineSeconds = new(int64(1))
			first = cmp.Or(first, r.patchPod(ctx, &pod, next))
		}
	}
	return first
}

func (r *Runner) recordSuccess(ctx context.Context, cron *batchv1.CronJob, run success) error {
	text, err := json.Marshal(run)
	if err != nil {
		return fmt.Errorf("record a success of CronJob %s: %w", cron.Name, err)
	}
	before := cron.DeepCopy()
	metav1.SetMetaDataAnnotation(&cron.ObjectMeta, succeededAnnotation, string(text))
	return r.Cluster.Patch(ctx, before, cron)
}

// chooseOwnContainer makes kubectl show the companion's log, if a sidecar precedes its container. The annotation is not in
// the template, where it would restart the pods of earlier operators.
func (r *Runner) chooseOwnContainer(ctx context.Context, pod *corev1.Pod) error {
	own := pod.Labels[desired.ComponentLabel]
	if !hasSidecar(pod) || pod.Spec.Containers[0].Name == own || r.Nodes.Network.Spec.Paused {
		return nil
	}
	if _, chosen := pod.Annotations[defaultContainerAnnotation]; chosen {
		return nil
	}
	next := pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, defaultContainerAnnotation, own)
	return r.patchPod(ctx, pod, next)
}

// patchPod leaves a pod that has changed or is gone to the next reconcile.
func (r *Runner) patchPod(ctx context.Context, pod, next *corev1.Pod) error {
	err := r.Cluster.Patch(ctx, pod, next)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
