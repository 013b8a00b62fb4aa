package controllers

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"filippo.io/age"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

const runsAsBefore = "until then it runs as before"

func TestAMistypedFieldReplacesNoExportOrWebhook(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	spec, export, webhook := w.network().Spec, w.companionPod(exportName), w.companionPod(webhookName)
	milli := &v1alpha1.CompanionResources{Limits: map[string]resource.Quantity{"memory": resource.MustParse("128m")}}
	mistyped := []v1alpha1.AccountAddress{mill, v1alpha1.AccountAddress(acme[:61] + "q")}

	for says, mistype := range map[string]func(*v1alpha1.PoSNetworkSpec){
		"its url is not valid": func(s *v1alpha1.PoSNetworkSpec) { s.Webhooks[0].URL = "https://erp.example:8O80" },
		"in its accounts":      func(s *v1alpha1.PoSNetworkSpec) { s.Webhooks[0].Accounts = mistyped },
		"is not an asset":      func(s *v1alpha1.PoSNetworkSpec) { s.Webhooks[0].Assets = []string{"*", "EURB.0812.3"} },
		"812-3-1 in its skip":  func(s *v1alpha1.PoSNetworkSpec) { s.Webhooks[0].Skip = []string{"812-3-1"} },
		"has a typing error":   func(s *v1alpha1.PoSNetworkSpec) { s.Exports[0].Accounts = mistyped },
		"a memory limit of 128m": func(s *v1alpha1.PoSNetworkSpec) {
			s.Exports[0].PodTemplate = &v1alpha1.CompanionTemplate{Resources: milli}
		},
		`has no key "url"`:    func(s *v1alpha1.PoSNetworkSpec) { s.Exports[0].DatabaseKey = "url" },
		"ServiceAccount typo": func(s *v1alpha1.PoSNetworkSpec) { s.Exports[0].ServiceAccountName = "typo" },
		"Secret typo":         func(s *v1alpha1.PoSNetworkSpec) { s.Webhooks[0].SigningSecret = "typo" },
	} {
		w.edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec = *spec.DeepCopy()
			mistype(&n.Spec)
		})
		w.settle()
		w.wait(time.Minute)
		w.wantBooks(v1alpha1.ReasonFailing, says)
		w.wantBooks(v1alpha1.ReasonFailing, runsAsBefore)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec = spec })
	w.settle()
	w.wantBooks(v1alpha1.ReasonCurrent, "")
	if w.companionPod(exportName).UID != export.UID || w.companionPod(webhookName).UID != webhook.UID {
		t.Error("a pod was replaced")
	}
}

func TestAMistypedFieldChangesNeitherTheWriterNorTheVerification(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, backup: {url: "s3://books", credentialsSecret: bucket, verify: {}}}`)
	w.settle()
	writer, before, after := w.writerTemplate(), &batchv1.CronJob{}, &batchv1.CronJob{}
	w.get(verifierName, before)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.CredentialsSecret = "typo" })
	w.settle()
	w.wantFailing(runsAsBefore)
	if !w.get(verifierName, after) || !reflect.DeepEqual(before.Spec, after.Spec) || !reflect.DeepEqual(writer, w.writerTemplate()) {
		t.Error("a template has changed")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup.ArchiveLocation = v1alpha1.ArchiveLocation{ClaimName: "typo"}
	})
	w.settle()
	w.wantFailing("PersistentVolumeClaim typo does not exist")
	if !reflect.DeepEqual(writer, w.writerTemplate()) {
		t.Error("the writer has got a claim that does not exist")
	}
}

func TestAMistypedRecipientOrEndpointReplacesNoWriter(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}}`)
	w.declare("s3://books")
	w.settle()
	backup, writer := w.network().Spec.Backup, w.writerTemplate()
	identity, err := age.GenerateHybridIdentity()
	w.must(err)
	mistyped, postQuantum := backupRecipient[:20]+backupRecipient[21:]+"q", identity.Recipient().String()

	for says, mistype := range map[string]func(*v1alpha1.BackupSpec){
		"recipients[1] has a typing error": func(b *v1alpha1.BackupSpec) { b.Recipients = append(b.Recipients, mistyped) },
		"or none must be post-quantum":     func(b *v1alpha1.BackupSpec) { b.Recipients = append(b.Recipients, postQuantum) },
		"endpoint is not valid":            func(b *v1alpha1.BackupSpec) { b.Endpoint = "https://s3.example:9OOO" },
	} {
		w.edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Backup = backup.DeepCopy()
			mistype(n.Spec.Backup)
		})
		w.settle()
		w.wantFailing(says)
		w.wantFailing(runsAsBefore)
		if !reflect.DeepEqual(writer, w.writerTemplate()) {
			t.Errorf("the writer was replaced, although %q", says)
		}
	}
}

func TestAMistypedAccountReplacesNoDesk(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	before := w.companionPod(deskName)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].Accounts[0] = v1alpha1.AccountAddress(acme[:61] + "q") })
	w.settle()
	w.wantDesks(v1alpha1.ReasonFailing, "has a typing error: copy the address again; "+runsAsBefore)
	if w.companionPod(deskName).UID != before.UID {
		t.Error("its pod was replaced")
	}
}

func TestADeskThatIsKeptGetsNewTokensOfTheAPIAndStillStops(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "api: {tokenSecret: tokens}")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].AddressBookConfigMap = "typo" })
	before := w.companionPod(deskName)
	w.settle()
	w.wantDesks(v1alpha1.ReasonFailing, runsAsBefore)

	const token, refreshed = "the-second-token-0123456789", v1alpha1.Group + "/connection"
	version := w.companionPod(deskName).Annotations[refreshed]
	w.setTokens("tokens", token)
	w.settle()
	pod := w.companionPod(deskName)
	if pod.UID != before.UID || pod.Annotations[refreshed] == version || w.firstToken(deskName+"-reader") != token {
		t.Errorf("the pod is replaced, or lacks the new token: %+v", pod.ObjectMeta)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.settle()
	if w.get(deskName, &corev1.Pod{}) {
		t.Error("its pod runs in a stopped network")
	}
}

func TestACompanionStopsAlthoughItsObjectsAreRefused(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.wait(0)
	w.kubernetes()

	deployment := &appsv1.Deployment{}
	w.before = func(call string) error {
		if call == "get *v1.Service "+deskName {
			return errors.New("refused")
		}
		return nil
	}
	w.wait(0)
	if w.get(deskName, deployment); *deployment.Spec.Replicas != 0 {
		t.Error("the desk is not stopped")
	}
}

func TestATemplateThatNeverWorkedIsNotKept(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, exports: [{name: books, databaseSecret: later, schema: wrong}]}`)
	w.wait(0)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports[0].Schema = "right" })
	w.wait(0)

	deployment := &appsv1.Deployment{}
	w.get(exportName, deployment)
	if args := deployment.Spec.Template.Spec.Containers[0].Args; !slices.Contains(args, "--schema=right") {
		t.Errorf("with its Secret, the export would start with %q", args)
	}
}

func TestACompanionGetsAnImageAndMachinesOnlyAfterANodeHasStartedWithThem(t *testing.T) {
	t.Parallel()
	w := newBooksCluster(t, `{`+withBooks+`}`)
	w.noImage["posnet:typo"] = true
	before := w.companionPod(exportName)
	change := func(tag, pool string) *corev1.Pod {
		w.edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Image.Tag, n.Spec.Scheduling.NodeSelector = tag, map[string]string{"pool": pool}
		})
		for range 3 {
			w.wait(time.Minute)
			w.settle()
		}
		return w.companionPod(exportName)
	}

	if pod := change("typo", "typo"); pod.UID != before.UID {
		t.Errorf("the export was replaced by %+v", pod.Spec)
	}
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "last template that worked")
	if pod := change("v2", "books").Spec; pod.Containers[0].Image != "posnet:v2" || pod.NodeSelector["pool"] != "books" {
		t.Errorf("the export has %+v", pod)
	}
}

func TestACompanionThatFailsGetsAnImageBeforeTheNodes(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t) // its only validator waits for allow-halt
	crash := &corev1.ContainerStateTerminated{ExitCode: 2, Message: "posnet: unknown flag: --undone"}
	w.setContainer(webhookName, corev1.ContainerStatus{State: corev1.ContainerState{Terminated: crash}})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.settle()

	for name, want := range map[string]string{webhookName: "posnet:v2", exportName: "posnet:v1"} {
		if got := w.companionPod(name).Spec.Containers[0].Image; got != want {
			t.Errorf("%s has the image %s, want %s", name, got, want)
		}
	}
}

func TestAMistypedSecretReplacesNoValidator(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{}`)
	pods, template := w.readyPods(), w.set().Spec.Template
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
	w.runFor(w.r, 3, time.Second)
	w.outlastGrace(w.r)
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "Secret tokens does not exist")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if !slices.Equal(pods, w.readyPods()) || !reflect.DeepEqual(template, w.set().Spec.Template) {
		t.Error("the pods or their template have changed")
	}

	w.putSecret("tokens", map[string]string{"token": "the-first-token-0123456789"})
	w.runFor(w.r, 3, time.Second)
	if slices.Equal(pods, w.readyPods()) {
		t.Errorf("the rollout does not begin: %+v", w.network().Status.Conditions)
	}
}
