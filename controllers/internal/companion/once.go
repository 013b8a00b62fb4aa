package companion

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// OutputFile is where a companion with [Spec].Once leaves its result. Kubernetes copies up to 4 KiB of it into the status
// of the pod, so the operator needs no right to read logs.
const OutputFile = corev1.TerminationMessagePathDefault

// runOnce creates the Pod of a companion, replaces one with other inputs, and reports how far it is.
func (r *Runner) runOnce(ctx context.Context, spec *Spec, template *corev1.PodTemplateSpec) (State, error) {
	n := r.Nodes.Network
	name, pod := ObjectName(n.Name, spec.Name), &corev1.Pod{}
	found, err := r.Cluster.Get(ctx, name, pod)
	if err != nil {
		return State{}, err
	}

	starting := State{Waits: fmt.Sprintf("pod %s has not started", name)}
	outdated := pod.Annotations[inputsAnnotation] != template.Annotations[inputsAnnotation]
	switch {
	case spec.Stopped || n.Spec.Paused || !pod.DeletionTimestamp.IsZero():
		return starting, nil
	case !found:
		err := r.Cluster.Apply(ctx, singlePod(desired.ComponentMeta(n, spec.Name, name), template))
		if apierrors.IsForbidden(err) {
			return State{Problem: withResourcesField(err.Error())}, nil
		}
		return starting, err
	case !metav1.IsControlledBy(pod, n): // the result of an earlier network of this name may no longer be true
		return State{Waits: fmt.Sprintf("pod %[1]s belongs to something else: delete it with kubectl delete pod %[1]s", name)}, nil
	case outdated || pod.Status.Phase == corev1.PodFailed: // as after an eviction
		return starting, r.Cluster.Remove(ctx, pod)
	}

	if end := ownContainer(pod).State.Terminated; end != nil && end.ExitCode == 0 {
		return State{Done: true, Output: end.Message}, nil
	}
	if failure := terminationMessage(pod); failure != "" {
		return State{Problem: failure, Reason: terminationReason(pod)}, nil
	}
	state := podState(pod, r.Now)
	if state.Host != "" {
		return State{Waits: fmt.Sprintf("pod %s is still running", name)}, nil
	}
	return state, nil
}

func singlePod(meta metav1.ObjectMeta, template *corev1.PodTemplateSpec) *corev1.Pod {
	meta.Labels, meta.Annotations = template.Labels, template.Annotations
	pod := &corev1.Pod{TypeMeta: kind("v1", "Pod"), ObjectMeta: meta, Spec: template.Spec}
	pod.Spec.RestartPolicy = corev1.RestartPolicyOnFailure
	return pod
}
