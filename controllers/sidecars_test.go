package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// startRun adds a Job of the verification.
func (w *companyCluster) startRun(name string) *batchv1.Job {
	w.t.Helper()
	cron := &batchv1.CronJob{}
	w.get(verifierName, cron)
	job := &batchv1.Job{Spec: cron.Spec.JobTemplate.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: testNamespace, Name: name, UID: w.uid(), Labels: cron.Spec.JobTemplate.Labels,
		OwnerReferences: []metav1.OwnerReference{{UID: cron.UID}},
	}}
	w.must(w.api.Create(w.t.Context(), job))
	return job
}

// addAttempt gives a Job a running pod, whose own container has a state.
func (w *companyCluster) addAttempt(job *batchv1.Job, name string, own corev1.ContainerState) {
	w.t.Helper()
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: testNamespace, Name: name, UID: w.uid(), Labels: job.Labels, CreationTimestamp: metav1.NewTime(w.clock),
		OwnerReferences: []metav1.OwnerReference{{UID: job.UID}},
	}}
	w.must(w.api.Create(w.t.Context(), pod))
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{Name: "backup-verify", State: own}}}
	w.must(w.api.Status().Update(w.t.Context(), pod))
}

func (w *companyCluster) exited(code int32, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ExitCode: code, Message: message, FinishedAt: metav1.NewTime(w.clock),
	}}
}

func (w *companyCluster) failJob(job *batchv1.Job) {
	w.t.Helper()
	job.Status.Conditions = []batchv1.JobCondition{
		{Type: batchv1.JobFailed, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.clock)},
	}
	w.must(w.api.Status().Update(w.t.Context(), job))
}

func (w *companyCluster) wantVerified(at time.Time) {
	w.t.Helper()
	if got := w.network().Status.Backup.VerifiedTime; got == nil || !got.Time.Equal(at) {
		w.t.Errorf("the backup was verified at %v, want %v", got, at)
	}
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
}

func TestAVerificationSucceedsWithItsOwnContainerWhateverItsSidecarDoes(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	job, succeeded := w.startRun("run"), w.clock
	w.addAttempt(job, "first", w.exited(0, ""))

	w.refuse("cronjobs", "")
	w.round()
	if !w.get("first", &corev1.Pod{}) {
		t.Fatal("the pod is deleted before its success is recorded")
	}
	w.admit = adjustAll
	w.round()
	w.wantVerified(succeeded)

	// The sidecar has exited with an error, so the Job retries until it fails.
	w.restart()
	w.addAttempt(job, "second", corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	w.round()
	if w.get("first", &corev1.Pod{}) || w.get("second", &corev1.Pod{}) {
		t.Error("a pod keeps the next run from starting")
	}
	w.failJob(job)
	w.settle()
	w.wantVerified(succeeded)
}

func TestAVerificationFailsWithItsOwnContainerAlthoughItsSidecarRuns(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	job, pod := w.startRun("run"), &corev1.Pod{}
	w.addAttempt(job, "working", corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	w.round()
	if w.get("working", pod); pod.Name == "" || pod.Spec.ActiveDeadlineSeconds != nil {
		t.Fatal("a run that still works is ended")
	}

	w.addAttempt(job, "failed", w.exited(1, "posnet: the identity does not open the archive"))
	w.round()
	if w.get("failed", pod); pod.Spec.ActiveDeadlineSeconds == nil {
		t.Fatal("the pod keeps running, so the Job never fails")
	}
	w.failJob(job)
	w.round()
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed, "does not open the archive")
}

func TestAJobThatHasTheNameOfAnEarlierOneHasItsOwnResult(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	first := w.startRun("now")
	w.addAttempt(first, "succeeded", w.exited(0, ""))
	w.round()
	w.must(w.api.Delete(t.Context(), first))

	second := w.startRun("now")
	w.addAttempt(second, "failed", w.exited(1, "posnet: the identity does not open the archive"))
	w.failJob(second)
	w.round()
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed, "does not open the archive")
}

func TestThePodOfAJobWithoutASidecarIsLeftToKubernetes(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	w.addAttempt(w.startRun("run"), "ending", w.exited(0, ""))
	w.settle()
}

func TestKubectlChoosesTheCompanionsOwnContainer(t *testing.T) {
	t.Parallel()
	w, pod := newAdjustedCluster(t), &corev1.Pod{}
	w.get(deskName, pod)
	if got := pod.Annotations["kubectl.kubernetes.io/default-container"]; got != "desk-finance" {
		t.Errorf("the default container is %q", got)
	}
}
