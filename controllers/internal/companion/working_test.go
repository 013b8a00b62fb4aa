package companion_test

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

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

const runsAsBefore = "until then it runs as before"

func TestAMistypedFieldReplacesNoExportOrWebhook(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	spec, export, webhook := w.Network().Spec, w.CompanionPod(fakecluster.ExportName), w.CompanionPod(fakecluster.WebhookName)
	milli := &v1alpha1.CompanionResources{Limits: map[string]resource.Quantity{"memory": resource.MustParse("128m")}}
	mistyped := []v1alpha1.AccountAddress{fakecluster.Mill, v1alpha1.AccountAddress(fakecluster.Acme[:61] + "q")}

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
		w.Edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec = *spec.DeepCopy()
			mistype(&n.Spec)
		})
		w.Settle()
		w.Wait(time.Minute)
		w.WantBooks(v1alpha1.ReasonFailing, says)
		w.WantBooks(v1alpha1.ReasonFailing, runsAsBefore)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec = spec })
	w.Settle()
	w.WantBooks(v1alpha1.ReasonCurrent, "")
	if w.CompanionPod(fakecluster.ExportName).UID != export.UID || w.CompanionPod(fakecluster.WebhookName).UID != webhook.UID {
		t.Error("a pod was replaced")
	}
}

func TestAMistypedFieldChangesNeitherTheWriterNorTheVerification(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, backup: {url: "s3://books", credentialsSecret: bucket, verify: {}}}`)
	w.Settle()
	writer, before, after := w.WriterTemplate(), &batchv1.CronJob{}, &batchv1.CronJob{}
	w.Get(fakecluster.VerifierName, before)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.CredentialsSecret = "typo" })
	w.Settle()
	w.WantFailing(runsAsBefore)
	if !w.Get(fakecluster.VerifierName, after) || !reflect.DeepEqual(before.Spec, after.Spec) ||
		!reflect.DeepEqual(writer, w.WriterTemplate()) {
		t.Error("a template has changed")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup.ArchiveLocation = v1alpha1.ArchiveLocation{ClaimName: "typo"}
	})
	w.Settle()
	w.WantFailing("PersistentVolumeClaim typo does not exist")
	if !reflect.DeepEqual(writer, w.WriterTemplate()) {
		t.Error("the writer has got a claim that does not exist")
	}
}

func TestAMistypedRecipientOrEndpointReplacesNoWriter(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}}`)
	w.Declare("s3://books")
	w.Settle()
	backup, writer := w.Network().Spec.Backup, w.WriterTemplate()
	identity, err := age.GenerateHybridIdentity()
	w.Must(err)
	mistyped, postQuantum := fakecluster.BackupRecipient[:20]+fakecluster.BackupRecipient[21:]+"q", identity.Recipient().String()

	for says, mistype := range map[string]func(*v1alpha1.BackupSpec){
		"recipients[1] has a typing error": func(b *v1alpha1.BackupSpec) { b.Recipients = append(b.Recipients, mistyped) },
		"or none must be post-quantum":     func(b *v1alpha1.BackupSpec) { b.Recipients = append(b.Recipients, postQuantum) },
		"endpoint is not valid":            func(b *v1alpha1.BackupSpec) { b.Endpoint = "https://s3.example:9OOO" },
	} {
		w.Edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Backup = backup.DeepCopy()
			mistype(n.Spec.Backup)
		})
		w.Settle()
		w.WantFailing(says)
		w.WantFailing(runsAsBefore)
		if !reflect.DeepEqual(writer, w.WriterTemplate()) {
			t.Errorf("the writer was replaced, although %q", says)
		}
	}
}

func TestAMistypedAccountReplacesNoDesk(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	before := w.CompanionPod(fakecluster.DeskName)

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Accounts[0] = v1alpha1.AccountAddress(fakecluster.Acme[:61] + "q")
	})
	w.Settle()
	w.WantDesks(v1alpha1.ReasonFailing, "has a typing error: copy the address again; "+runsAsBefore)
	if w.CompanionPod(fakecluster.DeskName).UID != before.UID {
		t.Error("its pod was replaced")
	}
}

func TestADeskThatIsKeptGetsNewTokensOfTheAPIAndStillStops(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "api: {tokenSecret: tokens}")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].AddressBookConfigMap = "typo" })
	before := w.CompanionPod(fakecluster.DeskName)
	w.Settle()
	w.WantDesks(v1alpha1.ReasonFailing, runsAsBefore)

	const token, refreshed = "the-second-token-0123456789", v1alpha1.Group + "/connection"
	version := w.CompanionPod(fakecluster.DeskName).Annotations[refreshed]
	w.SetTokens("tokens", token)
	w.Settle()
	pod := w.CompanionPod(fakecluster.DeskName)
	if pod.UID != before.UID || pod.Annotations[refreshed] == version || w.FirstToken(fakecluster.DeskName+"-reader") != token {
		t.Errorf("the pod is replaced, or lacks the new token: %+v", pod.ObjectMeta)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Settle()
	if w.Get(fakecluster.DeskName, &corev1.Pod{}) {
		t.Error("its pod runs in a stopped network")
	}
}

func TestACompanionStopsAlthoughItsObjectsAreRefused(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Wait(0)
	w.Kubernetes()

	deployment := &appsv1.Deployment{}
	w.Before = func(call string) error {
		if call == "get *v1.Service "+fakecluster.DeskName {
			return errors.New("refused")
		}
		return nil
	}
	w.Wait(0)
	if w.Get(fakecluster.DeskName, deployment); *deployment.Spec.Replicas != 0 {
		t.Error("the desk is not stopped")
	}
}

func TestATemplateThatNeverWorkedIsNotKept(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, exports: [{name: books, databaseSecret: later, schema: wrong}]}`)
	w.Wait(0)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports[0].Schema = "right" })
	w.Wait(0)

	deployment := &appsv1.Deployment{}
	w.Get(fakecluster.ExportName, deployment)
	if args := deployment.Spec.Template.Spec.Containers[0].Args; !slices.Contains(args, "--schema=right") {
		t.Errorf("with its Secret, the export would start with %q", args)
	}
}

func TestACompanionGetsAnImageAndMachinesOnlyAfterANodeHasStartedWithThem(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBooksCluster(t, `{`+fakecluster.WithBooks+`}`)
	w.NoImage["posnet:typo"] = true
	before := w.CompanionPod(fakecluster.ExportName)
	change := func(tag, pool string) *corev1.Pod {
		w.Edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Image.Tag, n.Spec.Scheduling.NodeSelector = tag, map[string]string{"pool": pool}
		})
		for range 3 {
			w.Wait(time.Minute)
			w.Settle()
		}
		return w.CompanionPod(fakecluster.ExportName)
	}

	if pod := change("typo", "typo"); pod.UID != before.UID {
		t.Errorf("the export was replaced by %+v", pod.Spec)
	}
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "last template that worked")
	if pod := change("v2", "books").Spec; pod.Containers[0].Image != "posnet:v2" || pod.NodeSelector["pool"] != "books" {
		t.Errorf("the export has %+v", pod)
	}
}

func TestACompanionThatFailsGetsAnImageBeforeTheNodes(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t) // its only validator waits for allow-halt
	crash := &corev1.ContainerStateTerminated{ExitCode: 2, Message: "posnet: unknown flag: --undone"}
	w.SetContainer(fakecluster.WebhookName, corev1.ContainerStatus{State: corev1.ContainerState{Terminated: crash}})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Settle()

	for name, want := range map[string]string{fakecluster.WebhookName: "posnet:v2", fakecluster.ExportName: "posnet:v1"} {
		if got := w.CompanionPod(name).Spec.Containers[0].Image; got != want {
			t.Errorf("%s has the image %s, want %s", name, got, want)
		}
	}
}
