package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	recordsPodName = testName + "-records-finance"
	withDesk       = `desks: [{name: finance, accounts: [` + acme + `]}]`
)

// reportDesks makes the writer report these problems, by desk.
func (w *backedUpCluster) reportDesks(problems map[string]string) {
	w.change = func(s *progress.Status) { s.Desks = problems }
}

func (w *backedUpCluster) desksOfWriter() string {
	reader := &corev1.Secret{}
	w.get(writerName+"-reader", reader)
	return string(reader.Data[progress.DesksFile])
}

func TestTheWriterReadsTheDeskWithAReadOnlyToken(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, networkPolicy: {apiFrom: []}, `+withDesk+`}`)
	w.declare("s3://books/web")
	w.settle()
	w.wait(time.Minute)
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
	users := &corev1.Secret{}
	w.get(deskName, users)
	want := "finance http://demo-desk-finance.default.svc:8060 " + tokenfile.Derived(tokenfile.First(users.Data[desired.TokenKey])) + "\n"
	if !strings.HasSuffix(w.desksOfWriter(), want) {
		t.Errorf("the writer gets %q, want %q", w.desksOfWriter(), want)
	}

	policy, writer := &networkingv1.NetworkPolicy{}, desired.ComponentSelector(testName, desired.BackupComponent)
	w.get(deskName, policy)
	if last := policy.Spec.Ingress[len(policy.Spec.Ingress)-1]; last.From[0].PodSelector.String() != writer.String() {
		t.Errorf("the desk does not admit the writer: %+v", policy.Spec.Ingress)
	}
	desk := &appsv1.Deployment{}
	if w.get(deskName, desk); strings.Contains(desk.Spec.Template.String(), "AWS_") {
		t.Errorf("the desk has the credentials of the bucket: %+v", desk.Spec.Template)
	}

	// Neither a new operator nor a writer that is silent takes the desks away again.
	w.restartOperator()
	w.silent = true
	w.wait(0)
	if !strings.HasSuffix(w.desksOfWriter(), want) {
		t.Errorf("the writer gets %q", w.desksOfWriter())
	}
}

func TestRecordsThatStayMissingAreReportedAndStopNoPruning(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, `+withDesk+`}`)
	w.declare("s3://books/web")
	w.reportDesks(map[string]string{"finance": "connection refused"})
	w.settle()
	w.wait(time.Minute)
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")

	w.wait(3 * time.Minute)
	w.restartOperator()
	w.wait(time.Minute)
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRecordsMissing, "desk finance: connection refused")
	if got := w.setting(desired.KeepBlocksKey); got != "100" {
		t.Errorf("nodes keep %q blocks", got)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Recipients = nil })
	w.settle()
	w.wait(time.Minute)
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRecordsMissing, "set spec.backup.recipients")
}

// endRecordsPod is the kubelet of the pod that restores the records of the desk, if there is one.
func (w *fakeCluster) endRecordsPod(end *corev1.ContainerState) {
	w.t.Helper()
	if pod := (&corev1.Pod{}); w.get(recordsPodName, pod) {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "records-finance", State: *end}}
		w.must(w.api.Status().Update(w.t.Context(), pod))
	}
}

func TestARestoredDeskStartsOnlyWithItsRecords(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*restorable){
		"they are restored": func(w *restorable) { w.records = nil },
		"the owner gives them up": func(w *restorable) {
			claim := &corev1.PersistentVolumeClaim{}
			w.get(deskName, claim)
			delete(claim.Annotations, desks.AwaitsRecordsAnnotation)
			w.must(w.api.Update(w.t.Context(), claim))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := lostClusterWith(t, `{`+withDesk+`}`)
			w.records = surveyEnd(1, "posnet: access denied")
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
			w.restoreTreasury()
			w.putBack("demo-restore", v1alpha1.IdentityKey, "a key")
			w.run(3, time.Second)
			w.untilRestored()
			w.adoptHeirs(45)
			w.finish()
			w.run(8, time.Second)
			w.annotateOpen(w.network().Status.Restore.Fingerprint)
			w.run(2, time.Second)

			w.wantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, "access denied")
			w.wantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, "posnet.dev/awaits-records-")
			pod := &corev1.Pod{}
			if !w.get(recordsPodName, pod) || !slices.Contains(pod.Spec.Containers[0].Args, "--desk=finance") {
				t.Fatalf("the records are restored by %+v", pod.Spec)
			}
			if w.runsPod(deskName) || !w.network().Status.Desks[0].AwaitsRecords {
				t.Errorf("the desk does not wait: %+v", w.network().Status.Desks)
			}

			end(w)
			w.run(4, time.Second)
			if !w.runsPod(deskName) || w.network().Status.Desks[0].AwaitsRecords || w.get(recordsPodName, pod) {
				t.Errorf("the desk still waits, or the other pod is left: %+v", w.network().Status.Desks)
			}
		})
	}
}
