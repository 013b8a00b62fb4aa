package controllers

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
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestRemovingAnExportAndAWebhookDeletesOnlyWhatHoldsNoData(t *testing.T) {
	t.Parallel()
	w := newBooksCluster(t, `{private: true, validators: {replicas: 1}, networkPolicy: {apiFrom: []}, `+withBooks+`}`)
	w.wantBooks(v1alpha1.ReasonCurrent, "")
	validator := w.pods()[0].UID
	parts := map[string]client.Object{
		"": &appsv1.Deployment{}, "-files": &corev1.ConfigMap{}, "-reader": &corev1.Secret{}, "-nodes": &networkingv1.NetworkPolicy{},
	}
	wantParts := func(exist bool) {
		t.Helper()
		for suffix, o := range parts {
			if w.get(exportName+suffix, o) != exist || w.get(webhookName+suffix, o) != exist {
				t.Errorf("each should have a %T: %t", o, exist)
			}
		}
	}
	wantParts(true)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports, n.Spec.Webhooks = nil, nil })
	w.settle()
	wantParts(false)
	if !w.get(webhookName, &corev1.PersistentVolumeClaim{}) || !w.get(webhookName, &corev1.Secret{}) || !w.get("database", &corev1.Secret{}) {
		t.Error("the claim or a Secret is deleted")
	}
	if s := w.network().Status; s.Exports != nil || s.Webhooks != nil || w.condition(v1alpha1.ConditionBooksCurrent).Type != "" {
		t.Errorf("the status is %+v", s)
	}
	if w.pods()[0].UID != validator {
		t.Error("the validator was replaced")
	}
}

func TestCurrentBooksCauseNoWriteOfTheirOwnAndFollowAPayment(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	before := w.writes
	for range 30 {
		w.wait(15 * time.Second)
	}
	if s := w.network().Status; w.writes != before+1 || s.Webhooks[0].Height != s.Height {
		t.Errorf("%d writes in 450 s, want one for the heights %d and %d", w.writes-before, s.Height, s.Webhooks[0].Height)
	}

	w.paidAt = w.height() + 1
	w.reports[exportName] = func(s *delivery.Status) { s.Height = w.paidAt - 1 }
	w.wait(15 * time.Second)
	clear(w.reports)
	w.wait(15 * time.Second)
	if got := w.network().Status.Exports[0]; got.Height < int64(w.paidAt) || got.LagSeconds != 0 || got.BehindSince != nil {
		t.Errorf("after a payment in block %d, the export is %+v", w.paidAt, got)
	}
}

func TestBooksFollowAPaymentThatTheStatusPassesForAnotherReason(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	anotherWrite := func() {
		w.edit(func(*v1alpha1.PoSNetwork) {})
		w.wait(time.Second)
	}
	anotherWrite()

	w.paidAt = w.height() + 1
	anotherWrite()
	w.wait(15 * time.Second)
	if got := w.network().Status.Exports[0].Height; got < int64(w.paidAt) {
		t.Errorf("after a payment in block %d, the export is at %d", w.paidAt, got)
	}
}

func TestARestartChangesNoStateAndALongAbsenceShowsItsLag(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	lastSeen, writes := w.clock, w.writes

	w.crash(webhookName, "another 'posnet follow' is using the file")
	w.wait(15 * time.Second)
	w.deleteObject(webhookName, &corev1.Pod{})
	w.wait(15 * time.Second)
	w.reports[webhookName] = func(s *delivery.Status) { *s = delivery.Status{Problem: "connection refused"} }
	w.runPod(webhookName)
	w.wait(15 * time.Second)
	if w.writes != writes {
		t.Errorf("a restart has changed the status to %+v", w.network().Status.Webhooks)
	}

	w.reports[webhookName] = nil
	w.wait(30 * time.Second)
	w.wantBooks(v1alpha1.ReasonBehind, "webhook erp: waiting for its pod: it does not answer")
	w.restartOperator()
	w.wait(0)
	w.wait(3 * time.Minute)
	w.wantBooks(v1alpha1.ReasonFailing, "port 9464")
	if got := w.network().Status.Webhooks[0]; got.LagSeconds != 255 || !got.BehindSince.Time.Equal(lastSeen) || got.Height != 15 {
		t.Errorf("the webhook is %+v, and was last current at %v", got, lastSeen)
	}
}

func TestAnExportThatIsSeenCrashedTwiceIsFailingAndNamesItsSecret(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	for range 2 { // a crash from which it has recovered does not count
		w.fail(exportName, termination.With(errors.New("password authentication failed"), termination.Reason{Code: termination.NoDatabase}))
		w.wait(15 * time.Second)
		w.wait(0)
		w.wantBooks(v1alpha1.ReasonCurrent, "")

		w.wait(5 * time.Second)
		w.wantBooks(v1alpha1.ReasonFailing, `authentication failed; check the database, and its URL in the key "uri" of Secret database`)
		if lag := w.network().Status.Exports[0].LagSeconds; lag != 20 {
			t.Errorf("the lag is %d s", lag)
		}
		w.deleteObject(exportName, &corev1.Pod{})
		w.settle()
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
	w := newCurrentBooks(t)
	warnings := &relatedWarnings{}
	w.r.Events = warnings

	failing := []string{exportName, webhookName}
	for _, name := range failing {
		w.reports[name] = func(s *delivery.Status) { s.Stuck, s.Problem = true, "connection refused" }
		w.wait(15 * time.Second)
	}
	if !slices.Equal(warnings.names, failing) {
		t.Errorf("the warnings are about %q", warnings.names)
	}
}

func TestANewOperatorBelievesTheStatusOnlyBriefly(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.reports[exportName] = nil
	w.clock = w.clock.Add(time.Hour)
	w.restartOperator()

	w.wait(0)
	w.wantBooks(v1alpha1.ReasonCurrent, "")
	w.wait(15 * time.Second)
	w.wantBooks(v1alpha1.ReasonBehind, "export books")
	if lag := w.network().Status.Exports[0].LagSeconds; lag < 3600 {
		t.Errorf("the lag is %d s", lag)
	}
}

func TestARefusedEntryIsNamedUntilItIsSkipped(t *testing.T) {
	t.Parallel()
	const id = "12-0-1-c1571854"
	w := newCurrentBooks(t)
	refusedAt := w.clock
	refuses := func(stuck bool) {
		w.reports[webhookName] = func(s *delivery.Status) {
			s.CurrentAt, s.Problem, s.Entry, s.Stuck = refusedAt, "the response is 422", id, stuck
		}
	}

	refuses(false)
	w.wait(15 * time.Second)
	w.wantBooks(v1alpha1.ReasonCurrent, "")
	for _, stuck := range []bool{true, false, false, false} { // a restarted program is not stuck at once
		refuses(stuck)
		w.wait(20 * time.Second)
		w.wantBooks(v1alpha1.ReasonFailing, "add "+id+" to spec.webhooks[].skip")
	}
	if got := w.network().Status.Webhooks[0]; got.Entry != id || got.LagSeconds != 95 {
		t.Errorf("the webhook is %+v", got)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].Skip = []string{id} })
	w.wait(0)
	w.wantBooks(v1alpha1.ReasonNotYetKnown, "no current pod")
	clear(w.reports)
	w.settle()
	w.wantArg(webhookName, "--skip="+id)
	if got, want := w.eventsAbout("webhook erp"), []string{"Warning Failing", "Normal Current"}; !slices.Equal(got[len(got)-2:], want) {
		t.Errorf("the events are %q, want them to end with %q", got, want)
	}
}

func TestAFailingExportNamesFieldsAndNoPassword(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	wantFailing := func(text string) {
		t.Helper()
		w.wait(time.Minute)
		w.wantBooks(v1alpha1.ReasonFailing, text)
	}

	w.reports[exportName] = func(s *delivery.Status) { s.Differences = 2 }
	wantFailing("2 of its balances differed")
	w.reports[exportName] = func(s *delivery.Status) { s.Stuck, s.Problem = true, "cannot connect to `database=secret@db/books`" }
	wantFailing("`database=[hidden]@db/books`")

	w.crash(exportName, "no host secret@db") // as release 0.11.0 ends
	wantFailing("no host [hidden]@db")

	w.first = 40
	w.fail(exportName, advice.ForOldBlocks(errors.New("--from 1: no block at secret@db"), ""))
	wantFailing("spec.exports[].from 1: no block at [hidden]@db; to continue at block 40")
	w.wantBooks(v1alpha1.ReasonFailing, "spec.storage.archives")

	w.putSecret("database", map[string]string{"url": "postgres://db"})
	wantFailing(`Secret database has no key "uri"`)
}

func TestAnExportThatCatchesUpStartsAndIsThenBehind(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.reports[exportName] = func(s *delivery.Status) { s.Height, s.CurrentAt = 3, time.Time{} }
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Exports[0].Schema = "other" })
	w.settle()
	w.wait(15 * time.Second)
	w.wantBooks(v1alpha1.ReasonNotYetKnown, "kubectl -n default logs deployment/"+exportName)

	w.wait(2 * time.Minute)
	w.wantBooks(v1alpha1.ReasonBehind, "catching up")
}

func TestBooksStopWithTheNetworkAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.settle()
	w.wantBooks(v1alpha1.ReasonStopped, "")
	w.wait(time.Minute)

	writes := w.writes
	w.wait(time.Hour)
	if got := w.network().Status.Webhooks[0]; w.writes != writes || w.get(webhookName, &corev1.Pod{}) || got.BehindSince == nil {
		t.Errorf("after %d writes, the stopped webhook is %+v", w.writes-writes, got)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Paused, n.Spec.Exports = true, nil
		n.Spec.Webhooks[0].Name = "other"
	})
	w.wait(0)
	if w.writes != writes+1 {
		t.Errorf("%d writes during a pause, want that of the status", w.writes-writes)
	}
}

func TestBooksAreNotCurrentWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	genesis := &corev1.ConfigMap{}
	w.deleteObject(desired.GenesisName(testName), genesis)
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.must(w.api.Create(t.Context(), genesis))

	w.wait(time.Minute)
	w.wantBooks(v1alpha1.ReasonNotYetKnown, "cannot check")
	if got := w.network().Status.Exports[0]; got.LagSeconds != 60 {
		t.Errorf("the export is %+v", got)
	}
}

func TestCompanionsAreUpdatedWhileAStepForTheNodesKeepsFailing(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel, n.Spec.Exports[0].Schema = "debug", "other" })

	for _, lasts := range []bool{false, true} {
		w.before = func(call string) error {
			if call != "apply" {
				return nil
			}
			w.before = nil // the nodes' objects come first
			return errDown
		}
		if err := w.reconcile(w.r); err == nil {
			t.Fatal("the reconcile has not failed")
		}

		export := &appsv1.Deployment{}
		w.get(exportName, export)
		if args := export.Spec.Template.Spec.Containers[0].Args; slices.Contains(args, "--schema=other") != lasts {
			t.Errorf("the failure lasts: %t, and the arguments are %q", lasts, args)
		}
		w.clock = w.clock.Add(time.Minute) // after which failures are a problem
	}
	w.wantStalled(v1alpha1.ReasonReconcileFailing, "workload")
}

func TestACompanionKeepsItsTokenWhileThatIsValidAndThenRereadsTheNextAtOnce(t *testing.T) {
	t.Parallel()
	const first, second = "the-first-token-0123456789", "the-second-token-0123456789"
	w := newBooksCluster(t, `{validators: {replicas: 1}, api: {tokenSecret: tokens}, `+withBooks+`}`)
	before := w.companionPod(exportName)

	for _, x := range []struct{ list, want string }{{second + "\n" + first, first}, {second, second}} {
		tokens, reader := &corev1.Secret{}, &corev1.Secret{}
		w.get("tokens", tokens)
		tokens.Data[desired.TokenKey] = []byte(x.list)
		w.must(w.api.Update(t.Context(), tokens))
		w.settle()

		w.get(exportName+"-reader", reader)
		if got := tokenfile.First(reader.Data[desired.TokenKey]); got != tokenfile.Derived(x.want) {
			t.Errorf("with the list %q, the token is %q", x.list, got)
		}
		pod := w.companionPod(exportName)
		if refreshed := pod.ResourceVersion != before.ResourceVersion; pod.UID != before.UID || refreshed != (x.want == second) {
			t.Errorf("with the list %q, the pod is %+v", x.list, pod.ObjectMeta)
		}
	}
}

// The tests of hack/monitoring check the dashboard and the monitors against these files.
func TestTheDatadogChecksOfExportsAndWebhooksAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	for kind, name := range map[string]string{"export": exportName, "webhook": webhookName} {
		annotation := "ad.datadoghq.com/" + strings.TrimPrefix(name, testName+"-") + ".checks"
		got := fmt.Sprintf("%s: '%s'\n", annotation, w.companionPod(name).Annotations[annotation])
		golden.Check(t, "testdata/"+kind+"-annotations.yaml", got)
	}
}
