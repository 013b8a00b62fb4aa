package controllers

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	oneValidator = `{validators: {replicas: 1}}`
	backedUp     = v1alpha1.ConditionBackedUp
)

func (w *backedUpCluster) wantBackedUp(text string) {
	w.t.Helper()
	w.wantCondition(backedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, text)
}

// wantFailing also checks that the network is as ready as without a backup.
func (w *backedUpCluster) wantFailing(text string) {
	w.t.Helper()
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonFailing, text)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func (w *backedUpCluster) writerTemplate() corev1.PodTemplateSpec {
	d := &appsv1.Deployment{}
	w.get(writerName, d)
	return d.Spec.Template
}

func TestSettingChangingAndRemovingABackupRestartsNoValidator(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{private: true, validators: {replicas: 2}, networkPolicy: {apiFrom: []}}`)
	validators := func() (uids []types.UID) {
		for _, pod := range w.pods() {
			uids = append(uids, pod.UID)
		}
		return uids
	}
	before, template := validators(), w.set().Spec.Template

	for _, url := range []string{"s3://books/a", "s3://books/b"} {
		w.declare(url)
		w.settle()
		w.wantBackedUp("blocks 1 to 5")
		w.wantArchived(5)
	}
	parts := map[string]client.Object{
		"": &appsv1.Deployment{}, "-files": &corev1.ConfigMap{}, "-reader": &corev1.Secret{}, "-nodes": &networkingv1.NetworkPolicy{},
	}
	for suffix, o := range parts {
		if !w.get(writerName+suffix, o) {
			t.Errorf("there is no %T", o)
		}
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.settle()
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonNotConfigured, "")
	for suffix, o := range parts {
		if w.get(writerName+suffix, o) {
			t.Errorf("%s is left", kube.ObjectName(o))
		}
	}
	if w.archived() != desired.NothingArchived || w.network().Status.Backup != nil || !w.get("bucket", &corev1.Secret{}) {
		t.Errorf("the setting is %q and the status %+v, or the credentials are deleted", w.archived(), w.network().Status.Backup)
	}
	if !slices.Equal(validators(), before) || !reflect.DeepEqual(w.set().Spec.Template, template) {
		t.Error("a validator was replaced, or is about to be")
	}
}

func TestNodesKeepAllBlocksForANewLocationUntilItsOwnWriterReports(t *testing.T) {
	t.Parallel()
	for name, move := range map[string]func(*v1alpha1.BackupSpec){
		"url":      func(s *v1alpha1.BackupSpec) { s.URL = "s3://books/b" },
		"endpoint": func(s *v1alpha1.BackupSpec) { s.Endpoint = "https://other.example" },
	} {
		w := newBackedUpCluster(t, oneValidator)
		w.declare("s3://books/a")
		w.wait(0)
		w.wantArchived(0)
		w.settle()

		w.edit(func(n *v1alpha1.PoSNetwork) { move(n.Spec.Backup) })
		for range 2 { // the old writer still runs
			w.wait(time.Second)
			w.wantArchived(0)
			w.wantCondition(backedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "no current pod")
			if status := w.network().Status.Backup; status != nil {
				t.Errorf("a new %s has the status %+v", name, status)
			}
		}

		w.stored = 2
		w.settle()
		w.wantArchived(2)
	}
}

func TestTheSettingAndTheStatusOutlastTheWriterAndTheOperator(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.settle()

	w.silent = true
	w.r = w.operator()
	w.r.Nodes = w
	w.wait(time.Second)
	w.wantBackedUp("")
	w.wait(15 * time.Second)
	w.wantCondition(backedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "does not answer")
	w.wait(3 * time.Minute)
	w.wantFailing("does not answer the operator at port 9464; the backup has blocks 1 to 5")
	w.wantArchived(5)
}

func TestAGrowingBackupIsFollowedAtIntervalsAndOneAtRestCausesNoWrite(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.settle()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.settle()
	w.wait(time.Second) // the chain has its first block

	var writes []string
	w.before = func(call string) error {
		if !strings.HasPrefix(call, "get") && !strings.HasPrefix(call, "list") {
			writes = append(writes, call)
		}
		return nil
	}
	for range 4 {
		w.wait(15 * time.Second)
	}
	if len(writes) > 0 {
		t.Errorf("writes at rest: %q", writes)
	}

	for range 30 {
		w.stored++
		w.wait(time.Second)
	}
	if len(writes) > 5 { // three of the status, the live settings, and the height for the verification
		t.Errorf("writes in 30 reconciles: %q", writes)
	}
	w.wait(15 * time.Second)
	w.wantBackedUp("blocks 1 to 35")

	w.stored = 3 // objects were deleted
	w.wait(time.Second)
	w.wait(0)
	w.wantArchived(3)
}

func TestTheWriterGetsOnlyAReadOnlyTokenThatFollowsARotation(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, api: {tokenSecret: tokens}}`)
	w.declare("s3://books/a")

	w.settle()
	first := w.writerTemplate()
	for _, token := range []string{"the-first-token-0123456789", "the-second-token-0123456789"} {
		w.putSecret("tokens", map[string]string{desired.TokenKey: token})
		w.settle()

		reader := &corev1.Secret{}
		w.get(writerName+"-reader", reader)
		if got := tokenfile.First(reader.Data[desired.TokenKey]); got != tokenfile.Derived(token) {
			t.Errorf("the writer has the token %q", got)
		}
		pod := w.writerTemplate()
		if volumes := pod.Spec.Volumes; len(volumes) != 1 || volumes[0].Secret.SecretName != reader.Name {
			t.Errorf("the writer mounts %+v", volumes)
		}
		if !reflect.DeepEqual(pod, first) {
			t.Error("the writer restarts for a new token")
		}
	}
}

func TestAWrongKeyFailsOnlyTheBackupAndItsCorrectionRestartsTheWriter(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.settle()
	before := w.writerTemplate()

	w.problem = "access denied"
	w.wait(time.Second)
	w.wantBackedUp("")
	w.wait(15 * time.Second)
	w.wantFailing("access denied")

	w.putSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id"})
	w.wait(15 * time.Second)
	w.wantFailing(`Secret bucket has no key "AWS_SECRET_ACCESS_KEY"`)

	w.problem = ""
	w.putSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "right"})
	w.settle()
	w.wantBackedUp("")
	if reflect.DeepEqual(w.writerTemplate(), before) {
		t.Error("the writer does not restart with new credentials")
	}

	var got []string
	for recorded := w.r.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		if event := <-recorded; strings.Contains(event, "the backup has") {
			got = append(got, strings.Join(strings.Fields(event)[:2], " "))
		}
	}
	if want := []string{"Normal BackedUp", "Warning Failing", "Normal BackedUp"}; !slices.Equal(got, want) {
		t.Errorf("the events are %q, want %q", got, want)
	}
}

func TestAPrivateChainWithoutRecipientsGetsNoWriter(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{private: true, validators: {replicas: 1}}`)
	w.declare("s3://books/a")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Backup.Recipients = nil, nil })
	w.settle()

	w.wantFailing("set spec.backup.recipients")
	w.wantArchived(0)
	if w.get(writerName, &appsv1.Deployment{}) {
		t.Error("there is a writer")
	}
}

func TestADeploymentOfAnotherOwnerIsNeitherChangedNorRemoved(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	theirs := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: writerName}}
	w.must(w.api.Create(t.Context(), theirs))

	w.declare("s3://books/a")
	w.wait(0)
	w.wantFailing("Deployment demo-backup exists and does not belong to this network")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.wait(0)
	if left := (&appsv1.Deployment{}); !w.get(writerName, left) || left.ResourceVersion != theirs.ResourceVersion {
		t.Errorf("it has become %+v", left)
	}
}

func TestAnOperatorWithOlderRolesRunsNetworksWithoutABackup(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	refusals := 0
	w.before = func(call string) error {
		if !strings.Contains(call, "Deployment") && !strings.Contains(call, "Job") {
			return nil
		}
		refusals++
		return apierrors.NewForbidden(appsv1.Resource("deployments"), writerName, errors.New(`User "o" cannot get resource "deployments"`))
	}
	w.wait(time.Second)
	if refusals > 0 {
		t.Errorf("%d requests need new rights", refusals)
	}

	w.declare("s3://books/a")
	w.wait(time.Second)
	w.wantFailing("the operator's roles are older")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.wait(time.Second)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestTheWriterStopsAfterTheLastNodeAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.settle()
	wantReplicas := func(want int32) {
		t.Helper()
		d := &appsv1.Deployment{}
		if !w.get(writerName, d) || *d.Spec.Replicas != want {
			t.Fatalf("the Deployment is %+v, want %d replicas", d.Spec, want)
		}
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.wait(time.Second)
	wantReplicas(1)
	w.settle()
	wantReplicas(0)
	w.wantCondition(backedUp, metav1.ConditionUnknown, v1alpha1.ReasonStopped, "blocks 1 to 5")
	w.wantArchived(5)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Backup = true, nil })
	w.wait(time.Second)
	wantReplicas(0)
}

func TestAFailedVerificationShowsUntilALaterOneSucceeds(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.settle()
	cron, files := &batchv1.CronJob{}, &corev1.ConfigMap{}
	w.get(verifierName, cron)

	w.endJob("first", batchv1.JobFailed, "reading\nposnet: object 1-5 is damaged\n")
	w.stored = 9
	w.wait(time.Minute)
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed,
		"Job first has failed: posnet: object 1-5 is damaged")

	w.endJob("second", batchv1.JobComplete, "")
	w.wait(0)
	w.wantBackedUp("")
	if at := w.network().Status.Backup.VerifiedTime; at == nil || !at.Time.Equal(w.clock) {
		t.Errorf("verified at %v, want %v", at, w.clock)
	}
	version := cron.ResourceVersion
	w.get(verifierName, cron)
	w.get(verifierName+"-files", files)
	if files.Data["min-height"] != "9" || cron.ResourceVersion != version {
		t.Errorf("the next run gets %v, and the CronJob has the version %s after %s", files.Data, cron.ResourceVersion, version)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.URL = "s3://books/b" })
	w.wait(0)
	if w.get(verifierName, cron) || w.network().Status.Backup != nil {
		t.Error("the verification of the old location counts for the new one")
	}
}
