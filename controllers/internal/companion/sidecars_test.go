package companion_test

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// startRun adds a Job of the verification.
func startRun(w *fakecluster.CompanyCluster, name string) *batchv1.Job {
	w.T.Helper()
	cron := &batchv1.CronJob{}
	w.Get(fakecluster.VerifierName, cron)
	job := &batchv1.Job{
		Spec:      cron.Spec.JobTemplate.Spec,
		Namespace: fakecluster.Namespace, Name: name, UID: w.UID(), Labels: cron.Spec.JobTemplate.Labels,
		OwnerReferences: []metav1.OwnerReference{{UID: cron.UID}},
	}
	w.Must(w.API.Create(w.T.Context(), job))
	return job
}

// addAttempt gives a Job a running pod, whose own container has a state.
func addAttempt(w *fakecluster.CompanyCluster, job *batchv1.Job, name string, own corev1.ContainerState) {
	w.T.Helper()
	pod := &corev1.Pod{
		Spec:      job.Spec.Template.Spec,
		Namespace: fakecluster.Namespace, Name: name, UID: w.UID(), Labels: job.Labels, CreationTimestamp: metav1.NewTime(w.Clock),
		OwnerReferences: []metav1.OwnerReference{{UID: job.UID}},
	}
	w.Must(w.API.Create(w.T.Context(), pod))
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{Name: "backup-verify", State: own}}}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

func exited(w *fakecluster.CompanyCluster, code int32, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ExitCode: code, Message: message, FinishedAt: metav1.NewTime(w.Clock),
	}}
}

func failJob(w *fakecluster.CompanyCluster, job *batchv1.Job) {
	w.T.Helper()
	job.Status.Conditions = []batchv1.JobCondition{
		{Type: batchv1.JobFailed, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.Clock)},
	}
	w.Must(w.API.Status().Update(w.T.Context(), job))
}

func wantVerified(w *fakecluster.CompanyCluster, at time.Time) {
	w.T.Helper()
	if got := w.Network().Status.Backup.VerifiedTime; got == nil || !got.Time.Equal(at) {
		w.T.Errorf("the backup was verified at %v, want %v", got, at)
	}
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
}

func TestAVerificationSucceedsWithItsOwnContainerWhateverItsSidecarDoes(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	job, succeeded := startRun(w, "run"), w.Clock
	addAttempt(w, job, "first", exited(w, 0, ""))

	w.Refuse("cronjobs", "")
	w.Round()
	if !w.Get("first", &corev1.Pod{}) {
		t.Fatal("the pod is deleted before its success is recorded")
	}
	w.Admit = fakecluster.AdjustAll
	w.Round()
	wantVerified(w, succeeded)

	// The sidecar has exited with an error, so the Job retries until it fails.
	w.Restart()
	addAttempt(w, job, "second", corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	w.Round()
	if w.Get("first", &corev1.Pod{}) || w.Get("second", &corev1.Pod{}) {
		t.Error("a pod keeps the next run from starting")
	}
	failJob(w, job)
	w.Settle()
	wantVerified(w, succeeded)
}

func TestAVerificationFailsWithItsOwnContainerAlthoughItsSidecarRuns(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	job, pod := startRun(w, "run"), &corev1.Pod{}
	addAttempt(w, job, "working", corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	w.Round()
	if w.Get("working", pod); pod.Name == "" || pod.Spec.ActiveDeadlineSeconds != nil {
		t.Fatal("a run that still works is ended")
	}

	addAttempt(w, job, "failed", exited(w, 1, "posnet: the identity does not open the archive"))
	w.Round()
	if w.Get("failed", pod); pod.Spec.ActiveDeadlineSeconds == nil {
		t.Fatal("the pod keeps running, so the Job never fails")
	}
	failJob(w, job)
	w.Round()
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed, "does not open the archive")
}

func TestAJobThatHasTheNameOfAnEarlierOneHasItsOwnResult(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	first := startRun(w, "now")
	addAttempt(w, first, "succeeded", exited(w, 0, ""))
	w.Round()
	w.Must(w.API.Delete(t.Context(), first))

	second := startRun(w, "now")
	addAttempt(w, second, "failed", exited(w, 1, "posnet: the identity does not open the archive"))
	failJob(w, second)
	w.Round()
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed, "does not open the archive")
}

func TestThePodOfAJobWithoutASidecarIsLeftToKubernetes(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	addAttempt(w, startRun(w, "run"), "ending", exited(w, 0, ""))
	w.Settle()
}

func TestKubectlChoosesTheCompanionsOwnContainer(t *testing.T) {
	t.Parallel()
	w, pod := fakecluster.NewAdjustedCluster(t), &corev1.Pod{}
	w.Get(fakecluster.DeskName, pod)
	if got := pod.Annotations["kubectl.kubernetes.io/default-container"]; got != "desk-finance" {
		t.Errorf("the default container is %q", got)
	}
}
