package fakecluster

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

const (
	OneValidator = `{validators: {replicas: 1}}`
	BackedUp     = v1alpha1.ConditionBackedUp
)

func (w *BackedUpCluster) WantBackedUp(text string) {
	w.T.Helper()
	w.WantCondition(BackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, text)
}

// WantFailing also checks that the network is as ready as without a backup.
func (w *BackedUpCluster) WantFailing(text string) {
	w.T.Helper()
	w.WantCondition(BackedUp, metav1.ConditionFalse, v1alpha1.ReasonFailing, text)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func (w *BackedUpCluster) WriterTemplate() corev1.PodTemplateSpec {
	d := &appsv1.Deployment{}
	w.Get(WriterName, d)
	return d.Spec.Template
}

const (
	WriterName   = Name + "-backup"
	VerifierName = Name + "-backup-verify"
	SurveyorName = Name + "-backup-survey"

	BackupRecipient = "age1lrhhg2hunrhm39qwvhn2lwwh9c7tv3395cumunjrlk0zf8kkdfzser6y8n"
)

// Writer is that of a cluster in which none runs.
func (w *Cluster) Writer(context.Context, string) (progress.Status, error) {
	return progress.Status{}, ErrDown
}

// RunSurvey is the kubelet of the pod that lists the backup's location, and of that which restores a desk's records.
func (w *Cluster) RunSurvey() {
	w.T.Helper()
	w.endRecordsPod(cmp.Or(w.Records, SurveyEnd(0, "")))
	pod := &corev1.Pod{}
	if !w.Get(SurveyorName, pod) {
		return
	}
	state := cmp.Or(w.Survey, SurveyEnd(0, `{"chains":[]}`))
	pod.Status = corev1.PodStatus{
		PodIP: "10.9.9.8", ContainerStatuses: []corev1.ContainerStatus{{Name: "backup-survey", State: *state}},
	}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

func SurveyEnd(exitCode int32, message string) *corev1.ContainerState {
	return &corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: exitCode, Message: message}}
}

// BackedUpCluster is a cluster with a Deployment controller for the writer, whose reports the test sets.
type BackedUpCluster struct {
	*PrivateNodes
	R *controllers.Reconciler

	BegunAt uint64 // the height of its first block; 0: 1
	Stored  uint64 // the height of the last block in the backup
	Problem string
	Silent  bool
	Change  func(*progress.Status) // of the report; may be nil
}

// NewBackedUpCluster has a ready network, and the Secret "bucket".
func NewBackedUpCluster(t *testing.T, spec string) *BackedUpCluster {
	t.Helper()
	w := &BackedUpCluster{Stored: 5}
	w.R, w.PrivateNodes = New(t, spec).PrivateOperator()
	w.R.Nodes = w
	w.PutSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
	if name := w.Network().Spec.API.TokenSecret; name != "" {
		w.PutSecret(name, map[string]string{desired.TokenKey: "the-first-token-0123456789"})
	}
	w.UntilReady(w.R)
	return w
}

func (w *Cluster) PutSecret(name string, data map[string]string) {
	w.T.Helper()
	secret := &corev1.Secret{Namespace: Namespace, Name: name, Data: map[string][]byte{}}
	for key, value := range data {
		secret.Data[key] = []byte(value)
	}
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), secret)))
	w.Must(w.API.Create(w.T.Context(), secret))
}

func (w *BackedUpCluster) Declare(url string) {
	w.T.Helper()
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup = &v1alpha1.BackupSpec{
			URL: url, CredentialsSecret: "bucket", Recipients: []string{BackupRecipient},
		}
	})
}

func (w *BackedUpCluster) Writer(context.Context, string) (progress.Status, error) {
	pod := &corev1.Pod{}
	if w.Silent || !w.Get(WriterName, pod) {
		return progress.Status{}, ErrDown
	}
	s := progress.Status{
		URL: ContainerOf(&pod.Spec, "backup").Args[2], Listed: true, Problem: w.Problem, StartedAt: w.Clock, CompleteAt: w.Clock,
		FirstHeight: max(1, w.BegunAt), Height: w.Stored, Hash: chain.Sum(nil), Time: time.Unix(1_700_000_000, 0),
	}
	s.Desks = map[string]string{}
	for _, desk := range w.Network().Spec.Desks {
		s.Desks[desk.Name] = ""
	}
	if w.Change != nil {
		w.Change(&s)
	}
	return s, s.GenesisHash.UnmarshalText([]byte(w.Network().Status.GenesisHash))
}

// Deploy replaces the writer's pod by one of the Deployment's template.
func (w *BackedUpCluster) Deploy() {
	w.T.Helper()
	pod := &corev1.Pod{Namespace: Namespace, Name: WriterName}
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), pod)))
	d := &appsv1.Deployment{}
	if !w.Get(WriterName, d) || *d.Spec.Replicas == 0 {
		return
	}

	pod.Labels, pod.Annotations, pod.Spec = d.Spec.Template.Labels, d.Spec.Template.Annotations, d.Spec.Template.Spec
	w.Must(w.API.Create(w.T.Context(), pod))
	running := corev1.ContainerStatus{Name: "backup", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.9.9.9", ContainerStatuses: []corev1.ContainerStatus{running}}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

// Settle reconciles until a change has reached the writer, and its report the nodes.
func (w *BackedUpCluster) Settle() {
	w.T.Helper()
	for range 3 {
		w.Wait(0)
		w.Kubernetes()
		w.Deploy()
	}
}

// Wait reconciles once, when some time has passed.
func (w *BackedUpCluster) Wait(d time.Duration) {
	w.T.Helper()
	w.Clock = w.Clock.Add(d)
	w.Must(w.Reconcile(w.R))
}

func (w *BackedUpCluster) Archived() string {
	w.T.Helper()
	live := &corev1.ConfigMap{}
	w.Get(desired.LiveName(Name), live)
	return live.Data[desired.ArchivedKey]
}

func (w *BackedUpCluster) WantArchived(height uint64) {
	w.T.Helper()
	want := (&progress.Status{Height: height, Hash: chain.Sum(nil)}).Archived()
	if got := w.Archived(); got != want {
		w.T.Errorf("the live setting is %q, want %q", got, want)
	}
}

func (w *BackedUpCluster) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

// EndJob adds a Job of the verification that has ended now.
func (w *BackedUpCluster) EndJob(name string, end batchv1.JobConditionType, lastLines string) {
	w.T.Helper()
	cron := &batchv1.CronJob{}
	if !w.Get(VerifierName, cron) {
		w.T.Fatal("there is no CronJob")
	}
	meta := func(owner metav1.Object) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: Namespace, Name: name, UID: w.UID(), Labels: cron.Spec.JobTemplate.Labels,
			OwnerReferences: []metav1.OwnerReference{{UID: owner.GetUID()}},
		}
	}

	job := &batchv1.Job{ObjectMeta: meta(cron)}
	w.Must(w.API.Create(w.T.Context(), job))
	job.Status.Conditions = []batchv1.JobCondition{{Type: end, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.Clock)}}
	w.Must(w.API.Status().Update(w.T.Context(), job))

	pod := &corev1.Pod{ObjectMeta: meta(job)}
	w.Must(w.API.Create(w.T.Context(), pod))
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: lastLines}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "backup-verify", State: ended}}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

func NewHealthyBackup(t *testing.T) *BackedUpCluster {
	t.Helper()
	w := NewBackedUpCluster(t, OneValidator)
	w.Declare("s3://books/a")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.Settle()
	w.WantBackedUp("blocks 1 to 5")
	return w
}
