package deliveries_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestRemovingAnExportAndAWebhookDeletesOnlyWhatHoldsNoData(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBooksCluster(t, `{private: true, validators: {replicas: 1}, networkPolicy: {apiFrom: []}, `+fakecluster.WithBooks+`}`)
	w.WantBooks(v1alpha1.ReasonCurrent, "")
	validator := w.Pods()[0].UID
	parts := map[string]client.Object{
		"": &appsv1.Deployment{}, "-files": &corev1.ConfigMap{}, "-reader": &corev1.Secret{}, "-nodes": &networkingv1.NetworkPolicy{},
	}
	wantParts := func(exist bool) {
		t.Helper()
		for suffix, o := range parts {
			if w.Get(fakecluster.ExportName+suffix, o) != exist || w.Get(fakecluster.WebhookName+suffix, o) != exist {
				t.Errorf("each should have a %T: %t", o, exist)
			}
		}
	}
	wantParts(true)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports, n.Spec.Webhooks = nil, nil })
	w.Settle()
	wantParts(false)
	if !w.Get(fakecluster.WebhookName, &corev1.PersistentVolumeClaim{}) || !w.Get(fakecluster.WebhookName, &corev1.Secret{}) ||
		!w.Get("database", &corev1.Secret{}) {
		t.Error("the claim or a Secret is deleted")
	}
	if s := w.Network().Status; s.Exports != nil || s.Webhooks != nil || w.Condition(v1alpha1.ConditionBooksCurrent).Type != "" {
		t.Errorf("the status is %+v", s)
	}
	if w.Pods()[0].UID != validator {
		t.Error("the validator was replaced")
	}
}

func TestCurrentBooksCauseNoWriteOfTheirOwnAndFollowAPayment(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	before := w.Writes
	for range 30 {
		w.Wait(15 * time.Second)
	}
	if s := w.Network().Status; w.Writes != before+1 || s.Webhooks[0].Height != s.Height {
		t.Errorf("%d writes in 450 s, want one for the heights %d and %d", w.Writes-before, s.Height, s.Webhooks[0].Height)
	}

	w.PaidAt = w.Height() + 1
	w.Reports[fakecluster.ExportName] = func(s *delivery.Status) { s.Height = w.PaidAt - 1 }
	w.Wait(15 * time.Second)
	clear(w.Reports)
	w.Wait(15 * time.Second)
	if got := w.Network().Status.Exports[0]; got.Height < int64(w.PaidAt) || got.LagSeconds != 0 || got.BehindSince != nil {
		t.Errorf("after a payment in block %d, the export is %+v", w.PaidAt, got)
	}
}

func TestBooksFollowAPaymentThatTheStatusPassesForAnotherReason(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	anotherWrite := func() {
		w.Edit(func(*v1alpha1.PoSNetwork) {})
		w.Wait(time.Second)
	}
	anotherWrite()

	w.PaidAt = w.Height() + 1
	anotherWrite()
	w.Wait(15 * time.Second)
	if got := w.Network().Status.Exports[0].Height; got < int64(w.PaidAt) {
		t.Errorf("after a payment in block %d, the export is at %d", w.PaidAt, got)
	}
}

func TestARestartChangesNoStateAndALongAbsenceShowsItsLag(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	lastSeen, writes := w.Clock, w.Writes

	w.Crash(fakecluster.WebhookName, "another 'posnet follow' is using the file")
	w.Wait(15 * time.Second)
	w.DeleteObject(fakecluster.WebhookName, &corev1.Pod{})
	w.Wait(15 * time.Second)
	w.Reports[fakecluster.WebhookName] = func(s *delivery.Status) { *s = delivery.Status{Problem: "connection refused"} }
	w.RunPod(fakecluster.WebhookName)
	w.Wait(15 * time.Second)
	if w.Writes != writes {
		t.Errorf("a restart has changed the status to %+v", w.Network().Status.Webhooks)
	}

	w.Reports[fakecluster.WebhookName] = nil
	w.Wait(30 * time.Second)
	w.WantBooks(v1alpha1.ReasonBehind, "webhook erp: waiting for its pod: it does not answer")
	w.RestartOperator()
	w.Wait(0)
	w.Wait(3 * time.Minute)
	w.WantBooks(v1alpha1.ReasonFailing, "port 9464")
	if got := w.Network().Status.Webhooks[0]; got.LagSeconds != 255 || !got.BehindSince.Time.Equal(lastSeen) || got.Height != 15 {
		t.Errorf("the webhook is %+v, and was last current at %v", got, lastSeen)
	}
}

func TestAnExportThatIsSeenCrashedTwiceIsFailingAndNamesItsSecret(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	for range 2 { // a crash from which it has recovered does not count
		w.Fail(fakecluster.ExportName, termination.With(errors.New("password authentication failed"),
			termination.Reason{Code: termination.NoDatabase}))
		w.Wait(15 * time.Second)
		w.Wait(0)
		w.WantBooks(v1alpha1.ReasonCurrent, "")

		w.Wait(5 * time.Second)
		w.WantBooks(v1alpha1.ReasonFailing, `authentication failed; check the database, and its URL in the key "uri" of Secret database`)
		if lag := w.Network().Status.Exports[0].LagSeconds; lag != 20 {
			t.Errorf("the lag is %d s", lag)
		}
		w.DeleteObject(fakecluster.ExportName, &corev1.Pod{})
		w.Settle()
	}
}

// relatedWarnings records the related object of each warning. Kubernetes merges events that differ only in their messages.
type relatedWarnings struct {
	events.FakeRecorder
	names []string
}

func (r *relatedWarnings) Eventf(_, related runtime.Object, level, _, _, _ string, _ ...any) {
	if o, ok := related.(client.Object); ok && level == corev1.EventTypeWarning {
		r.names = append(r.names, o.GetName())
	}
}

func TestEachEntryThatBeginsToFailHasItsOwnWarning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	warnings := &relatedWarnings{}
	w.R.Events = warnings

	failing := []string{fakecluster.ExportName, fakecluster.WebhookName}
	for _, name := range failing {
		w.Reports[name] = func(s *delivery.Status) { s.Stuck, s.Problem = true, "connection refused" }
		w.Wait(15 * time.Second)
	}
	if !slices.Equal(warnings.names, failing) {
		t.Errorf("the warnings are about %q", warnings.names)
	}
}

func TestANewOperatorBelievesTheStatusOnlyBriefly(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.Reports[fakecluster.ExportName] = nil
	w.Clock = w.Clock.Add(time.Hour)
	w.RestartOperator()

	w.Wait(0)
	w.WantBooks(v1alpha1.ReasonCurrent, "")
	w.Wait(15 * time.Second)
	w.WantBooks(v1alpha1.ReasonBehind, "export books")
	if lag := w.Network().Status.Exports[0].LagSeconds; lag < 3600 {
		t.Errorf("the lag is %d s", lag)
	}
}

func TestARefusedEntryIsNamedUntilItIsSkipped(t *testing.T) {
	t.Parallel()
	const id = "12-0-1-c1571854"
	w := fakecluster.NewCurrentBooks(t)
	refusedAt := w.Clock
	refuses := func(stuck bool) {
		w.Reports[fakecluster.WebhookName] = func(s *delivery.Status) {
			s.CurrentAt, s.Problem, s.Entry, s.Stuck = refusedAt, "the response is 422", id, stuck
		}
	}

	refuses(false)
	w.Wait(15 * time.Second)
	w.WantBooks(v1alpha1.ReasonCurrent, "")
	for _, stuck := range []bool{true, false, false, false} { // a restarted program is not stuck at once
		refuses(stuck)
		w.Wait(20 * time.Second)
		w.WantBooks(v1alpha1.ReasonFailing, "add "+id+" to spec.webhooks[].skip")
	}
	if got := w.Network().Status.Webhooks[0]; got.Entry != id || got.LagSeconds != 95 {
		t.Errorf("the webhook is %+v", got)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].Skip = []string{id} })
	w.Wait(0)
	w.WantBooks(v1alpha1.ReasonNotYetKnown, "no current pod")
	clear(w.Reports)
	w.Settle()
	w.WantArg(fakecluster.WebhookName, "--skip="+id)
	if got, want := w.EventsAbout("webhook erp"), []string{"Warning Failing", "Normal Current"}; !slices.Equal(got[len(got)-2:], want) {
		t.Errorf("the events are %q, want them to end with %q", got, want)
	}
}

func TestAFailingExportNamesFieldsAndNoPassword(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	wantFailing := func(text string) {
		t.Helper()
		w.Wait(time.Minute)
		w.WantBooks(v1alpha1.ReasonFailing, text)
	}

	w.Reports[fakecluster.ExportName] = func(s *delivery.Status) { s.Differences = 2 }
	wantFailing("2 of its balances differed")
	w.Reports[fakecluster.ExportName] = func(s *delivery.Status) { s.Stuck, s.Problem = true, "cannot connect to `database=secret@db/books`" }
	wantFailing("`database=[hidden]@db/books`")

	w.Crash(fakecluster.ExportName, "no host secret@db") // as release 0.11.0 ends
	wantFailing("no host [hidden]@db")

	w.First = 40
	w.Fail(fakecluster.ExportName, advice.ForOldBlocks(errors.New("--from 1: no block at secret@db"), ""))
	wantFailing("spec.exports[].from 1: no block at [hidden]@db; to continue at block 40")
	w.WantBooks(v1alpha1.ReasonFailing, "spec.storage.archives")

	w.PutSecret("database", map[string]string{"url": "postgres://db"})
	wantFailing(`Secret database has no key "uri"`)
}

func TestAnExportThatCatchesUpStartsAndIsThenBehind(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.Reports[fakecluster.ExportName] = func(s *delivery.Status) { s.Height, s.CurrentAt = 3, time.Time{} }
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports[0].Schema = "other" })
	w.Settle()
	w.Wait(15 * time.Second)
	w.WantBooks(v1alpha1.ReasonNotYetKnown, "kubectl -n default logs deployment/"+fakecluster.ExportName)

	w.Wait(2 * time.Minute)
	w.WantBooks(v1alpha1.ReasonBehind, "catching up")
}

func TestBooksStopWithTheNetworkAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Settle()
	w.WantBooks(v1alpha1.ReasonStopped, "")
	w.Wait(time.Minute)

	writes := w.Writes
	w.Wait(time.Hour)
	if got := w.Network().Status.Webhooks[0]; w.Writes != writes || w.Get(fakecluster.WebhookName, &corev1.Pod{}) ||
		got.BehindSince == nil {
		t.Errorf("after %d writes, the stopped webhook is %+v", w.Writes-writes, got)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Paused, n.Spec.Exports = true, nil
		n.Spec.Webhooks[0].Name = "other"
	})
	w.Wait(0)
	if w.Writes != writes+1 {
		t.Errorf("%d writes during a pause, want that of the status", w.Writes-writes)
	}
}

func TestBooksAreNotCurrentWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	genesis := &corev1.ConfigMap{}
	w.DeleteObject(desired.GenesisName(fakecluster.Name), genesis)
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.Must(w.API.Create(t.Context(), genesis))

	w.Wait(time.Minute)
	w.WantBooks(v1alpha1.ReasonNotYetKnown, "cannot check")
	if got := w.Network().Status.Exports[0]; got.LagSeconds != 60 {
		t.Errorf("the export is %+v", got)
	}
}

func TestCompanionsAreUpdatedWhileAStepForTheNodesKeepsFailing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel, n.Spec.Exports[0].Schema = "debug", "other" })

	for _, lasts := range []bool{false, true} {
		w.Before = func(call string) error {
			if call != "apply" {
				return nil
			}
			w.Before = nil // the nodes' objects come first
			return fakecluster.ErrDown
		}
		if err := w.Reconcile(w.R); err == nil {
			t.Fatal("the reconcile has not failed")
		}

		export := &appsv1.Deployment{}
		w.Get(fakecluster.ExportName, export)
		if args := export.Spec.Template.Spec.Containers[0].Args; slices.Contains(args, "--schema=other") != lasts {
			t.Errorf("the failure lasts: %t, and the arguments are %q", lasts, args)
		}
		w.Clock = w.Clock.Add(time.Minute) // after which failures are a problem
	}
	w.WantStalled(v1alpha1.ReasonReconcileFailing, "workload")
}

func TestACompanionKeepsItsTokenWhileThatIsValidAndThenRereadsTheNextAtOnce(t *testing.T) {
	t.Parallel()
	const first, second = "the-first-token-0123456789", "the-second-token-0123456789"
	w := fakecluster.NewBooksCluster(t, `{validators: {replicas: 1}, api: {tokenSecret: tokens}, `+fakecluster.WithBooks+`}`)
	before := w.CompanionPod(fakecluster.ExportName)

	for _, x := range []struct{ list, want string }{{second + "\n" + first, first}, {second, second}} {
		tokens, reader := &corev1.Secret{}, &corev1.Secret{}
		w.Get("tokens", tokens)
		tokens.Data[desired.TokenKey] = []byte(x.list)
		w.Must(w.API.Update(t.Context(), tokens))
		w.Settle()

		w.Get(fakecluster.ExportName+"-reader", reader)
		if got := tokenfile.First(reader.Data[desired.TokenKey]); got != tokenfile.Derived(x.want) {
			t.Errorf("with the list %q, the token is %q", x.list, got)
		}
		pod := w.CompanionPod(fakecluster.ExportName)
		if refreshed := pod.ResourceVersion != before.ResourceVersion; pod.UID != before.UID || refreshed != (x.want == second) {
			t.Errorf("with the list %q, the pod is %+v", x.list, pod.ObjectMeta)
		}
	}
}

// The tests of hack/monitoring check the dashboard and the monitors against these files.
func TestTheDatadogChecksOfExportsAndWebhooksAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	for kind, name := range map[string]string{"export": fakecluster.ExportName, "webhook": fakecluster.WebhookName} {
		annotation := "ad.datadoghq.com/" + strings.TrimPrefix(name, fakecluster.Name+"-") + ".checks"
		got := fmt.Sprintf("%s: '%s'\n", annotation, w.CompanionPod(name).Annotations[annotation])
		golden.Check(t, "../../testdata/"+kind+"-annotations.yaml", got)
	}
}
