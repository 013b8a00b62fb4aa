package backup_test

import (
	"errors"
	"fmt"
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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// The tests of hack/monitoring check the dashboard and the monitors against this file.
func TestTheDatadogCheckOfTheWriterIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/web")
	w.Settle()

	const annotation = "ad.datadoghq.com/backup.checks"
	got := fmt.Sprintf("%s: '%s'\n", annotation, w.WriterTemplate().Annotations[annotation])
	golden.Check(t, "../../testdata/writer-annotations.yaml", got)
}

func TestBackedUpIsUnknownWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Settle()
	w.WantBackedUp("")

	genesis := &corev1.ConfigMap{}
	w.Get(fakecluster.Name+"-genesis", genesis)
	w.Must(w.API.Delete(t.Context(), genesis))
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.Must(w.API.Create(t.Context(), genesis))
	w.Wait(time.Second)

	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonGenesisInvalid, "")
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "cannot check the backup")
}

func TestSettingChangingAndRemovingABackupRestartsNoValidator(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{private: true, validators: {replicas: 2}, networkPolicy: {apiFrom: []}}`)
	validators := func() (uids []types.UID) {
		for _, pod := range w.Pods() {
			uids = append(uids, pod.UID)
		}
		return uids
	}
	before, template := validators(), w.Set().Spec.Template

	for _, url := range []string{"s3://books/a", "s3://books/b"} {
		w.Declare(url)
		w.Settle()
		w.WantBackedUp("blocks 1 to 5")
		w.WantArchived(5)
	}
	parts := map[string]client.Object{
		"": &appsv1.Deployment{}, "-files": &corev1.ConfigMap{}, "-reader": &corev1.Secret{}, "-nodes": &networkingv1.NetworkPolicy{},
	}
	for suffix, o := range parts {
		if !w.Get(fakecluster.WriterName+suffix, o) {
			t.Errorf("there is no %T", o)
		}
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.Settle()
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonNotConfigured, "")
	for suffix, o := range parts {
		if w.Get(fakecluster.WriterName+suffix, o) {
			t.Errorf("%s is left", kube.ObjectName(o))
		}
	}
	if w.Archived() != desired.NothingArchived || w.Network().Status.Backup != nil || !w.Get("bucket", &corev1.Secret{}) {
		t.Errorf("the setting is %q and the status %+v, or the credentials are deleted", w.Archived(), w.Network().Status.Backup)
	}
	if !slices.Equal(validators(), before) || !reflect.DeepEqual(w.Set().Spec.Template, template) {
		t.Error("a validator was replaced, or is about to be")
	}
}

func TestNodesKeepAllBlocksForANewLocationUntilItsOwnWriterReports(t *testing.T) {
	t.Parallel()
	for name, move := range map[string]func(*v1alpha1.BackupSpec){
		"url":      func(s *v1alpha1.BackupSpec) { s.URL = "s3://books/b" },
		"endpoint": func(s *v1alpha1.BackupSpec) { s.Endpoint = "https://other.example" },
	} {
		w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
		w.Declare("s3://books/a")
		w.Wait(0)
		w.WantArchived(0)
		w.Settle()

		w.Edit(func(n *v1alpha1.PoSNetwork) { move(n.Spec.Backup) })
		for range 2 { // the old writer still runs
			w.Wait(time.Second)
			w.WantArchived(0)
			w.WantCondition(fakecluster.BackedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "no current pod")
			if status := w.Network().Status.Backup; status != nil {
				t.Errorf("a new %s has the status %+v", name, status)
			}
		}

		w.Stored = 2
		w.Settle()
		w.WantArchived(2)
	}
}

func TestTheSettingAndTheStatusOutlastTheWriterAndTheOperator(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Settle()

	w.Silent = true
	w.R = w.Operator()
	w.R.Nodes = w
	w.Wait(time.Second)
	w.WantBackedUp("")
	w.Wait(15 * time.Second)
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "does not answer")
	w.Wait(3 * time.Minute)
	w.WantFailing("does not answer the operator at port 9464; the backup has blocks 1 to 5")
	w.WantArchived(5)
}

func TestAGrowingBackupIsFollowedAtIntervalsAndOneAtRestCausesNoWrite(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Settle()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.Settle()
	w.Wait(time.Second) // the chain has its first block

	var writes []string
	w.Before = func(call string) error {
		if !strings.HasPrefix(call, "get") && !strings.HasPrefix(call, "list") {
			writes = append(writes, call)
		}
		return nil
	}
	for range 4 {
		w.Wait(15 * time.Second)
	}
	if len(writes) > 0 {
		t.Errorf("writes at rest: %q", writes)
	}

	for range 30 {
		w.Stored++
		w.Wait(time.Second)
	}
	if len(writes) > 5 { // three of the status, the live settings, and the height for the verification
		t.Errorf("writes in 30 reconciles: %q", writes)
	}
	w.Wait(15 * time.Second)
	w.WantBackedUp("blocks 1 to 35")

	w.Stored = 3 // objects were deleted
	w.Wait(time.Second)
	w.Wait(0)
	w.WantArchived(3)
}

func TestTheWriterGetsOnlyAReadOnlyTokenThatFollowsARotation(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, api: {tokenSecret: tokens}}`)
	w.Declare("s3://books/a")

	w.Settle()
	first := w.WriterTemplate()
	for _, token := range []string{"the-first-token-0123456789", "the-second-token-0123456789"} {
		w.PutSecret("tokens", map[string]string{desired.TokenKey: token})
		w.Settle()

		reader := &corev1.Secret{}
		w.Get(fakecluster.WriterName+"-reader", reader)
		if got := tokenfile.First(reader.Data[desired.TokenKey]); got != tokenfile.Derived(token) {
			t.Errorf("the writer has the token %q", got)
		}
		pod := w.WriterTemplate()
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
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Settle()
	before := w.WriterTemplate()

	w.Problem = "access denied"
	w.Wait(time.Second)
	w.WantBackedUp("")
	w.Wait(15 * time.Second)
	w.WantFailing("access denied")

	w.PutSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id"})
	w.Wait(15 * time.Second)
	w.WantFailing(`Secret bucket has no key "AWS_SECRET_ACCESS_KEY"`)

	w.Problem = ""
	w.PutSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "right"})
	w.Settle()
	w.WantBackedUp("")
	if reflect.DeepEqual(w.WriterTemplate(), before) {
		t.Error("the writer does not restart with new credentials")
	}

	var got []string
	for recorded := w.R.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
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
	w := fakecluster.NewBackedUpCluster(t, `{private: true, validators: {replicas: 1}}`)
	w.Declare("s3://books/a")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Backup.Recipients = nil, nil })
	w.Settle()

	w.WantFailing("set spec.backup.recipients")
	w.WantArchived(0)
	if w.Get(fakecluster.WriterName, &appsv1.Deployment{}) {
		t.Error("there is a writer")
	}
}

func TestADeploymentOfAnotherOwnerIsNeitherChangedNorRemoved(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	theirs := &appsv1.Deployment{Namespace: fakecluster.Namespace, Name: fakecluster.WriterName}
	w.Must(w.API.Create(t.Context(), theirs))

	w.Declare("s3://books/a")
	w.Wait(0)
	w.WantFailing("Deployment demo-backup exists and does not belong to this network")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.Wait(0)
	if left := (&appsv1.Deployment{}); !w.Get(fakecluster.WriterName, left) || left.ResourceVersion != theirs.ResourceVersion {
		t.Errorf("it has become %+v", left)
	}
}

func TestAnOperatorWithOlderRolesRunsNetworksWithoutABackup(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	refusals := 0
	w.Before = func(call string) error {
		if !strings.Contains(call, "Deployment") && !strings.Contains(call, "Job") {
			return nil
		}
		refusals++
		return apierrors.NewForbidden(appsv1.Resource("deployments"), fakecluster.WriterName,
			errors.New(`User "o" cannot get resource "deployments"`))
	}
	w.Wait(time.Second)
	if refusals > 0 {
		t.Errorf("%d requests need new rights", refusals)
	}

	w.Declare("s3://books/a")
	w.Wait(time.Second)
	w.WantFailing("the operator's roles are older")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.Wait(time.Second)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestTheWriterStopsAfterTheLastNodeAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Settle()
	wantReplicas := func(want int32) {
		t.Helper()
		d := &appsv1.Deployment{}
		if !w.Get(fakecluster.WriterName, d) || *d.Spec.Replicas != want {
			t.Fatalf("the Deployment is %+v, want %d replicas", d.Spec, want)
		}
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Wait(time.Second)
	wantReplicas(1)
	w.Settle()
	wantReplicas(0)
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionUnknown, v1alpha1.ReasonStopped, "blocks 1 to 5")
	w.WantArchived(5)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Backup = true, nil })
	w.Wait(time.Second)
	wantReplicas(0)
}

func TestAFailedVerificationShowsUntilALaterOneSucceeds(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	w.Declare("s3://books/a")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.Settle()
	cron, files := &batchv1.CronJob{}, &corev1.ConfigMap{}
	w.Get(fakecluster.VerifierName, cron)

	w.EndJob("first", batchv1.JobFailed, "reading\nposnet: object 1-5 is damaged\n")
	w.Stored = 9
	w.Wait(time.Minute)
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonVerificationFailed,
		"Job first has failed: posnet: object 1-5 is damaged")

	w.EndJob("second", batchv1.JobComplete, "")
	w.Wait(0)
	w.WantBackedUp("")
	if at := w.Network().Status.Backup.VerifiedTime; at == nil || !at.Time.Equal(w.Clock) {
		t.Errorf("verified at %v, want %v", at, w.Clock)
	}
	version := cron.ResourceVersion
	w.Get(fakecluster.VerifierName, cron)
	w.Get(fakecluster.VerifierName+"-files", files)
	if files.Data["min-height"] != "9" || cron.ResourceVersion != version {
		t.Errorf("the next run gets %v, and the CronJob has the version %s after %s", files.Data, cron.ResourceVersion, version)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.URL = "s3://books/b" })
	w.Wait(0)
	if w.Get(fakecluster.VerifierName, cron) || w.Network().Status.Backup != nil {
		t.Error("the verification of the old location counts for the new one")
	}
}
