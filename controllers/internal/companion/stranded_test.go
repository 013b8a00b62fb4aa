package companion

import (
	"context"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// deletedPod is a pod on machine m1 whose grace period ends at a time.
func deletedPod(pod corev1.Pod, at time.Time) corev1.Pod {
	pod.DeletionTimestamp, pod.Spec.NodeName = new(metav1.NewTime(at)), "m1"
	return pod
}

// hasText reports whether a message contains a text, or both are empty.
func hasText(message, text string) bool {
	return strings.Contains(message, text) && (message == "") == (text == "")
}

func TestAPodThatItsVolumeHoldsBackNamesTheRemedy(t *testing.T) {
	t.Parallel()
	now, spec := time.Unix(1e9, 0), Spec{}
	MountClaim(&spec, "data", "web-desk")
	desk := corev1.Pod{Spec: corev1.PodSpec{Volumes: spec.Volumes}}
	local := desk
	local.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable,
		Message: "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 node(s) had volume node affinity conflict.",
	}}

	for name, c := range map[string]struct {
		pod, old       corev1.Pod
		waits, problem string
	}{
		"the old pod is ending": {desk, deletedPod(desk, now.Add(time.Second)), "pending", ""},
		"it is late":            {desk, deletedPod(desk, now), "kubectl taint node m1", ""},
		"it stays":              {desk, deletedPod(desk, now.Add(-time.Minute)), "", "kubectl taint node m1"},
		"there is no volume":    {corev1.Pod{}, deletedPod(corev1.Pod{}, now), "pending", ""},
		"the volume is local":   {local, corev1.Pod{}, "kubectl delete pvc web-desk", ""},
	} {
		got := withVolumeAdvice(State{Waits: "pending"}, &c.pod, []corev1.Pod{c.pod, c.old}, now)
		if !hasText(got.Waits, c.waits) || !hasText(got.Problem, c.problem) {
			t.Errorf("%s: got %+v, want %q and %q", name, got, c.waits, c.problem)
		}
	}
}

func TestADrainDoesNotMakeAJobStuckButADeadOrFullMachineDoes(t *testing.T) {
	t.Parallel()
	var event string
	r := &Runner{Now: time.Unix(1e9, 0)}
	r.LastWarning = func(context.Context, types.UID, string) (string, time.Time, error) { return event, r.Now, nil }
	job := &batchv1.Job{UID: "job"}
	pod := corev1.Pod{OwnerReferences: []metav1.OwnerReference{{UID: job.UID}}}
	evicted := pod
	evicted.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "low on ephemeral-storage"}

	for name, c := range map[string]struct {
		pods []corev1.Pod
		want string
	}{
		"its pod is ending":     {[]corev1.Pod{deletedPod(pod, r.Now)}, ""},
		"its pod is gone":       {nil, ""},
		"its machine is dead":   {[]corev1.Pod{deletedPod(pod, r.Now.Add(-time.Minute))}, "kubectl taint node m1"},
		"one machine was full":  {[]corev1.Pod{pod, evicted}, ""},
		"every machine is full": {[]corev1.Pod{pod, evicted, evicted}, "ephemeral-storage"},
	} {
		if got, err := r.whyStuck(t.Context(), job, c.pods); err != nil || !hasText(got, c.want) {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}

	if got := terminationMessage(&evicted); !hasText(got, "ephemeral-storage") {
		t.Errorf("its last pod was evicted: got %q", got)
	}

	event = "exceeded quota"
	if got, err := r.whyStuck(t.Context(), job, nil); err != nil || !hasText(got, ResourcesField) {
		t.Errorf("a quota refuses its pod: got %q and %v", got, err)
	}
}
