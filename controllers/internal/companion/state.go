package companion

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// allPods are those of a companion, the newest first.
func (r *Runner) allPods(ctx context.Context, spec *Spec) ([]corev1.Pod, error) {
	var list corev1.PodList
	if err := r.Cluster.List(ctx, r.labels(spec), &list); err != nil {
		return nil, err
	}
	slices.SortFunc(list.Items, func(a, b corev1.Pod) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return list.Items, nil
}

// pods is [Runner.allPods] without those that are being deleted.
func (r *Runner) pods(ctx context.Context, spec *Spec) ([]corev1.Pod, error) {
	pods, err := r.allPods(ctx, spec)
	return slices.DeleteFunc(pods, isTerminating), err
}

func isTerminating(pod corev1.Pod) bool { return !pod.DeletionTimestamp.IsZero() }

func (r *Runner) labels(spec *Spec) map[string]string {
	return desired.ComponentSelector(r.Nodes.Network.Name, spec.Name).MatchLabels
}

// deploymentState looks only at a pod with the present inputs. An earlier one may work for another spec.
func (r *Runner) deploymentState(ctx context.Context, spec *Spec, inputs string, reread []any) (State, error) {
	pods, err := r.allPods(ctx, spec)
	if err != nil || spec.Stopped {
		return State{}, err
	}
	for _, pod := range pods {
		if pod.Annotations[inputsAnnotation] != inputs || isTerminating(pod) {
			continue
		}
		_ = r.chooseOwnContainer(ctx, &pod) // the companion works without it, and the next reconcile tries again
		state := podState(&pod, r.Now)
		if state.Host == "" {
			return withVolumeAdvice(state, &pod, pods, r.Now), nil
		}
		return state, r.refresh(ctx, &pod, reread)
	}

	n := r.Nodes.Network
	if n.Spec.Paused {
		return State{Waits: "it is not created or updated until you remove spec.paused"}, nil
	}
	name, deployment := ObjectName(n.Name, spec.Name), &appsv1.Deployment{}
	if _, err := r.Cluster.Get(ctx, name, deployment); err != nil {
		return State{}, err
	}
	for _, condition := range deployment.Status.Conditions {
		if condition.Type == appsv1.DeploymentReplicaFailure && condition.Status == corev1.ConditionTrue {
			r.retryRefusedPod(ctx, deployment)
			return State{Problem: "its pod is not created: " + withResourcesField(condition.Message)}, nil
		}
	}
	return State{Waits: fmt.Sprintf("Deployment %s has no current pod", name)}, nil
}

// retryRefusedPod changes an annotation of a Deployment once a minute. Kubernetes copies it to the ReplicaSet, whose
// controller then tries at once. Its own backoff reaches 16 minutes, and a raised quota does not end it.
func (r *Runner) retryRefusedPod(ctx context.Context, deployment *appsv1.Deployment) {
	next := deployment.DeepCopy()
	minute := r.Now.UTC().Truncate(time.Minute).Format(time.RFC3339)
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, desired.RetriggeredAnnotation, minute)
	_ = r.Cluster.Patch(ctx, deployment, next) // an error would hide the refusal, and the next reconcile tries again
}

// cronJobState sums up the Jobs of the CronJob, including those that kubectl create job --from has made.
func (r *Runner) cronJobState(ctx context.Context, spec *Spec) (state State, err error) {
	cron := &batchv1.CronJob{}
	found, err := r.Cluster.Get(ctx, ObjectName(r.Nodes.Network.Name, spec.Name), cron)
	if err != nil || !found {
		return state, err
	}
	state.Since = cron.CreationTimestamp.Time
	state.Succeeded = lastSuccess(cron).Time.Time
	if last := cron.Status.LastSuccessfulTime; last != nil && last.After(state.Succeeded) {
		state.Succeeded = last.Time
	}

	var jobs batchv1.JobList
	if err := r.Cluster.List(ctx, r.labels(spec), &jobs); err != nil {
		return state, err
	}
	pods, err := r.allPods(ctx, spec)
	if err != nil {
		return state, err
	}

	var failedAt time.Time
	var endErr error
	for _, job := range jobs.Items {
		if !isOwner(cron, &job) {
			continue
		}
		ownSuccess := succeededAt(cron, &job, pods)
		if ownSuccess.After(state.Succeeded) {
			state.Succeeded = ownSuccess
		}
		endErr = cmp.Or(endErr, r.endFinishedPods(ctx, cron, &job, pods))

		end, pod := endOf(&job), newestPodOf(&job, pods)
		switch at := end.LastTransitionTime.Time; {
		case end.Type == batchv1.JobComplete && at.After(state.Succeeded):
			state.Succeeded = at
		case end.Type == batchv1.JobFailed && at.After(failedAt) && ownSuccess.IsZero():
			failedAt = at
			state.Failure = fmt.Sprintf("Job %s has failed: %s", job.Name, cmp.Or(terminationMessage(pod), end.Message))
		case end.Type == "":
			why, err := r.whyStuck(ctx, &job, pods)
			if err != nil {
				return state, err
			}
			state.Problem = cmp.Or(state.Problem, why)
		}
	}
	if failedAt.Before(state.Succeeded) {
		state.Failure = ""
	}
	return state, endErr
}

// whyStuck is why an unfinished Job cannot run, which also keeps later ones from starting.
func (r *Runner) whyStuck(ctx context.Context, job *batchv1.Job, newestFirst []corev1.Pod) (why string, err error) {
	// The Job repeats these like the pods of a drain, although they may lack disk or memory on every machine.
	evicted := lists.Filter(newestFirst, func(p corev1.Pod) bool { return isOwner(job, &p) && isEvicted(&p) })

	switch pod := newestPodOf(job, newestFirst); {
	case len(evicted) > 1 && pod.Status.Phase != corev1.PodRunning:
		why = "its pods are evicted again and again: " + evicted[0].Status.Message
	case pod == nil:
		why, err = r.whyNoPod(ctx, job)
	case isOverdue(pod, r.Now, view.TerminationTimeout):
		return fmt.Sprintf("Job %s waits for pod %s, which stays Terminating: %s", job.Name, pod.Name, view.TerminationAdvice(pod)), nil
	case isTerminating(*pod):
	case terminationMessage(pod) != "": // it has run, which the phase of a short run shows later
	case pod.Status.Phase == corev1.PodPending:
		why = podState(pod, r.Now).Problem
	}
	if why == "" {
		return "", err
	}
	return fmt.Sprintf("Job %[1]s cannot start: %[2]s; after a change of the spec, run kubectl delete job %[1]s",
		job.Name, why), nil
}

// whyNoPod is empty unless the pod of a Job is refused. Only an event tells that from the pause after an eviction.
func (r *Runner) whyNoPod(ctx context.Context, job *batchv1.Job) (string, error) {
	if r.Now.Sub(job.CreationTimestamp.Time) < startTimeout {
		return "", nil
	}
	refusal, _, err := r.LastWarning(ctx, job.UID, "FailedCreate")
	if refusal == "" {
		return "", err
	}
	return "it has no pod: " + withResourcesField(refusal), nil
}

func isOwner(owner, o metav1.Object) bool {
	return slices.ContainsFunc(o.GetOwnerReferences(), func(ref metav1.OwnerReference) bool { return ref.UID == owner.GetUID() })
}

// endOf returns the condition with which a Job has ended; the zero value if it has not.
func endOf(job *batchv1.Job) batchv1.JobCondition {
	for _, c := range job.Status.Conditions {
		isEnd := c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed
		if isEnd && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return batchv1.JobCondition{}
}

// newestPodOf returns nil if the Job has none.
func newestPodOf(job *batchv1.Job, newestFirst []corev1.Pod) *corev1.Pod {
	for _, pod := range newestFirst {
		if isOwner(job, &pod) {
			return &pod
		}
	}
	return nil
}
