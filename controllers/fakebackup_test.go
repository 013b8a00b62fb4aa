package controllers

import (
	"cmp"
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

const (
	writerName   = testName + "-backup"
	verifierName = testName + "-backup-verify"
	surveyorName = testName + "-backup-survey"

	backupRecipient = "age1lrhhg2hunrhm39qwvhn2lwwh9c7tv3395cumunjrlk0zf8kkdfzser6y8n"
)

// Writer is that of a cluster in which none runs.
func (w *fakeCluster) Writer(context.Context, string) (progress.Status, error) {
	return progress.Status{}, errDown
}

// runSurvey is the kubelet of the pod that lists the backup's location, and of that which restores a desk's records.
func (w *fakeCluster) runSurvey() {
	w.t.Helper()
	w.endRecordsPod(cmp.Or(w.records, surveyEnd(0, "")))
	pod := &corev1.Pod{}
	if !w.get(surveyorName, pod) {
		return
	}
	state := cmp.Or(w.survey, surveyEnd(0, `{"chains":[]}`))
	pod.Status = corev1.PodStatus{
		PodIP: "10.9.9.8", ContainerStatuses: []corev1.ContainerStatus{{Name: "backup-survey", State: *state}},
	}
	w.must(w.api.Status().Update(w.t.Context(), pod))
}

func surveyEnd(exitCode int32, message string) *corev1.ContainerState {
	return &corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: exitCode, Message: message}}
}

// backedUpCluster is a cluster with a Deployment controller for the writer, whose reports the test sets.
type backedUpCluster struct {
	*privateNodes
	r *Reconciler

	begunAt uint64 // the height of its first block; 0: 1
	stored  uint64 // the height of the last block in the backup
	problem string
	silent  bool
	change  func(*progress.Status) // of the report; may be nil
}

// newBackedUpCluster has a ready network, and the Secret "bucket".
func newBackedUpCluster(t *testing.T, spec string) *backedUpCluster {
	t.Helper()
	w := &backedUpCluster{stored: 5}
	w.r, w.privateNodes = newFakeCluster(t, spec).privateOperator()
	w.r.Nodes = w
	w.putSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
	if name := w.network().Spec.API.TokenSecret; name != "" {
		w.putSecret(name, map[string]string{desired.TokenKey: "the-first-token-0123456789"})
	}
	w.untilReady(w.r)
	return w
}

func (w *fakeCluster) putSecret(name string, data map[string]string) {
	w.t.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: name}, Data: map[string][]byte{}}
	for key, value := range data {
		secret.Data[key] = []byte(value)
	}
	w.must(client.IgnoreNotFound(w.api.Delete(w.t.Context(), secret)))
	w.must(w.api.Create(w.t.Context(), secret))
}

func (w *backedUpCluster) declare(url string) {
	w.t.Helper()
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup = &v1alpha1.BackupSpec{
			ArchiveLocation: v1alpha1.ArchiveLocation{URL: url, CredentialsSecret: "bucket"}, Recipients: []string{backupRecipient},
		}
	})
}

func (w *backedUpCluster) Writer(context.Context, string) (progress.Status, error) {
	pod := &corev1.Pod{}
	if w.silent || !w.get(writerName, pod) {
		return progress.Status{}, errDown
	}
	s := progress.Status{
		URL: containerOf(&pod.Spec, "backup").Args[2], Listed: true, Problem: w.problem, StartedAt: w.clock, CompleteAt: w.clock,
		FirstHeight: max(1, w.begunAt), Height: w.stored, Hash: chain.Sum(nil), Time: time.Unix(1_700_000_000, 0),
	}
	s.Desks = map[string]string{}
	for _, desk := range w.network().Spec.Desks {
		s.Desks[desk.Name] = ""
	}
	if w.change != nil {
		w.change(&s)
	}
	return s, s.GenesisHash.UnmarshalText([]byte(w.network().Status.GenesisHash))
}

// deploy replaces the writer's pod by one of the Deployment's template.
func (w *backedUpCluster) deploy() {
	w.t.Helper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: writerName}}
	w.must(client.IgnoreNotFound(w.api.Delete(w.t.Context(), pod)))
	d := &appsv1.Deployment{}
	if !w.get(writerName, d) || *d.Spec.Replicas == 0 {
		return
	}

	pod.Labels, pod.Annotations, pod.Spec = d.Spec.Template.Labels, d.Spec.Template.Annotations, d.Spec.Template.Spec
	w.must(w.api.Create(w.t.Context(), pod))
	running := corev1.ContainerStatus{Name: "backup", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.9.9.9", ContainerStatuses: []corev1.ContainerStatus{running}}
	w.must(w.api.Status().Update(w.t.Context(), pod))
}

// settle reconciles until a change has reached the writer, and its report the nodes.
func (w *backedUpCluster) settle() {
	w.t.Helper()
	for range 3 {
		w.wait(0)
		w.kubernetes()
		w.deploy()
	}
}

// wait reconciles once, when some time has passed.
func (w *backedUpCluster) wait(d time.Duration) {
	w.t.Helper()
	w.clock = w.clock.Add(d)
	w.must(w.reconcile(w.r))
}

func (w *backedUpCluster) archived() string {
	w.t.Helper()
	live := &corev1.ConfigMap{}
	w.get(desired.LiveName(testName), live)
	return live.Data[desired.ArchivedKey]
}

func (w *backedUpCluster) wantArchived(height uint64) {
	w.t.Helper()
	want := (&progress.Status{Height: height, Hash: chain.Sum(nil)}).Archived()
	if got := w.archived(); got != want {
		w.t.Errorf("the live setting is %q, want %q", got, want)
	}
}

func (w *backedUpCluster) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

// endJob adds a Job of the verification that has ended now.
func (w *backedUpCluster) endJob(name string, end batchv1.JobConditionType, lastLines string) {
	w.t.Helper()
	cron := &batchv1.CronJob{}
	if !w.get(verifierName, cron) {
		w.t.Fatal("there is no CronJob")
	}
	meta := func(owner metav1.Object) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: testNamespace, Name: name, UID: w.uid(), Labels: cron.Spec.JobTemplate.Labels,
			OwnerReferences: []metav1.OwnerReference{{UID: owner.GetUID()}},
		}
	}

	job := &batchv1.Job{ObjectMeta: meta(cron)}
	w.must(w.api.Create(w.t.Context(), job))
	job.Status.Conditions = []batchv1.JobCondition{{Type: end, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.clock)}}
	w.must(w.api.Status().Update(w.t.Context(), job))

	pod := &corev1.Pod{ObjectMeta: meta(job)}
	w.must(w.api.Create(w.t.Context(), pod))
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: lastLines}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "backup-verify", State: ended}}
	w.must(w.api.Status().Update(w.t.Context(), pod))
}
