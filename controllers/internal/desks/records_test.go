package desks_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

func desksOfWriter(w *fakecluster.BackedUpCluster) string {
	reader := &corev1.Secret{}
	w.Get(fakecluster.WriterName+"-reader", reader)
	return string(reader.Data[progress.DesksFile])
}

func TestTheWriterReadsTheDeskWithAReadOnlyToken(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, networkPolicy: {apiFrom: []}, `+fakecluster.WithDesk+`}`)
	w.Declare("s3://books/web")
	w.Settle()
	w.Wait(time.Minute)
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
	users := &corev1.Secret{}
	w.Get(fakecluster.DeskName, users)
	want := "finance http://demo-desk-finance.default.svc:8060 " + tokenfile.Derived(tokenfile.First(users.Data[desired.TokenKey])) + "\n"
	if !strings.HasSuffix(desksOfWriter(w), want) {
		t.Errorf("the writer gets %q, want %q", desksOfWriter(w), want)
	}

	policy, writer := &networkingv1.NetworkPolicy{}, desired.ComponentSelector(fakecluster.Name, desired.BackupComponent)
	w.Get(fakecluster.DeskName, policy)
	if last := policy.Spec.Ingress[len(policy.Spec.Ingress)-1]; last.From[0].PodSelector.String() != writer.String() {
		t.Errorf("the desk does not admit the writer: %+v", policy.Spec.Ingress)
	}
	desk := &appsv1.Deployment{}
	if w.Get(fakecluster.DeskName, desk); strings.Contains(desk.Spec.Template.String(), "AWS_") {
		t.Errorf("the desk has the credentials of the bucket: %+v", desk.Spec.Template)
	}

	// Neither a new operator nor a writer that is silent takes the desks away again.
	w.RestartOperator()
	w.Silent = true
	w.Wait(0)
	if !strings.HasSuffix(desksOfWriter(w), want) {
		t.Errorf("the writer gets %q", desksOfWriter(w))
	}
}

func TestRecordsThatStayMissingAreReportedAndStopNoPruning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, `+fakecluster.WithDesk+`}`)
	w.Declare("s3://books/web")
	w.ReportDesks(map[string]string{"finance": "connection refused"})
	w.Settle()
	w.Wait(time.Minute)
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")

	w.Wait(3 * time.Minute)
	w.RestartOperator()
	w.Wait(time.Minute)
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRecordsMissing, "desk finance: connection refused")
	if got := w.Setting(desired.KeepBlocksKey); got != "100" {
		t.Errorf("nodes keep %q blocks", got)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Recipients = nil })
	w.Settle()
	w.Wait(time.Minute)
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRecordsMissing, "set spec.backup.recipients")
}

func TestARestoredDeskStartsOnlyWithItsRecords(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*fakecluster.Restorable){
		"they are restored": func(w *fakecluster.Restorable) { w.Records = nil },
		"the owner gives them up": func(w *fakecluster.Restorable) {
			claim := &corev1.PersistentVolumeClaim{}
			w.Get(fakecluster.DeskName, claim)
			delete(claim.Annotations, desks.AwaitsRecordsAnnotation)
			w.Must(w.API.Update(w.T.Context(), claim))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.LostClusterWith(t, `{`+fakecluster.WithDesk+`}`)
			w.Records = fakecluster.SurveyEnd(1, "posnet: access denied")
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
			w.RestoreTreasury()
			w.PutBack("demo-restore", v1alpha1.IdentityKey, "a key")
			w.Run(3, time.Second)
			w.UntilRestored()
			w.AdoptHeirs(45)
			w.Finish()
			w.Run(8, time.Second)
			w.AnnotateOpen(w.Network().Status.Restore.Fingerprint)
			w.Run(2, time.Second)

			w.WantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, "access denied")
			w.WantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, "posnet.dev/awaits-records-")
			pod := &corev1.Pod{}
			if !w.Get(fakecluster.RecordsPodName, pod) || !slices.Contains(pod.Spec.Containers[0].Args, "--desk=finance") {
				t.Fatalf("the records are restored by %+v", pod.Spec)
			}
			if w.RunsPod(fakecluster.DeskName) || !w.Network().Status.Desks[0].AwaitsRecords {
				t.Errorf("the desk does not wait: %+v", w.Network().Status.Desks)
			}

			end(w)
			w.Run(4, time.Second)
			if !w.RunsPod(fakecluster.DeskName) || w.Network().Status.Desks[0].AwaitsRecords || w.Get(fakecluster.RecordsPodName, pod) {
				t.Errorf("the desk still waits, or the other pod is left: %+v", w.Network().Status.Desks)
			}
		})
	}
}
