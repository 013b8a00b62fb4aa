package workload_test

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/policy"
)

func TestAFixReachesABrokenValidatorFirst(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Needs[0] = "1Gi"
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "OOMKilled")
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Resources = &v1alpha1.ResourcesSpec{Limits: map[string]resource.Quantity{"memory": resource.MustParse("2Gi")}}
	})
	w.Rounds(r, 2)
	pod := &corev1.Pod{}
	if w.Get(desired.PodName(fakecluster.Name, 0), pod); pod.Spec.Containers[0].Resources.Limits.Memory().String() != "2Gi" {
		t.Errorf("the broken validator has %s", pod.Spec.Containers[0].Resources.Limits.Memory())
	}
	if len(w.Evicted) > 1 {
		t.Errorf("%v were evicted before it was back", w.Evicted)
	}
	w.Rounds(r, 8)
	for _, p := range w.Pods() {
		if got := p.Spec.Containers[0].Resources.Limits.Memory().String(); got != "2Gi" {
			t.Errorf("%s has %s", p.Name, got)
		}
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAWrongFirstApplyIsCorrected(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{image: {tag: typo}}`)
	w.NoImage["posnet:typo"] = true
	r := w.Operator()
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "cannot pull posnet:typo")
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	// The corrected spec is not Stalled, even before the StatefulSet controller has observed the new template.
	for range 2 {
		w.Must(w.Reconcile(r))
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	}
	w.UntilReady(r)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s", got)
	}
}

// The kubelet evicts each new pod for what it writes beyond a limit, and the StatefulSet controller makes the next one at once.
func TestAValidatorThatIsEvictedAgainAndAgainIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	for range 6 {
		w.Must(w.Reconcile(r))
		evicted := &corev1.Pod{}
		w.Get(desired.PodName(fakecluster.Name, 2), evicted)
		w.Warn(evicted.UID, "Evicted", "Pod ephemeral local storage usage exceeds the total limit of containers 16Ki.")
		w.Must(w.API.Delete(t.Context(), evicted))
		w.Kubernetes()
	}
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "validator 2 does not run: its pod is replaced again and again: Pod ephemeral")
	w.Clock = w.Clock.Add(observe.ReplacementWindow)
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestManyRolloutsInARowAreNotEvictions(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	for i := range observe.ManyReplacements + 2 {
		tag := fmt.Sprintf("v%d", i+2)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = tag })
		w.Rounds(r, 8)
		if got, want := w.Tags(), strings.Join([]string{tag, tag, tag, tag}, " "); got != want {
			t.Fatalf("pods run %s, want %s", got, want)
		}
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestARevertedEditIsNotReportedAsStalled(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.NoImage["posnet:bad"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	w.Rounds(r, 6)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "" })
	for range 6 {
		w.Must(w.Reconcile(r))
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
		w.Kubernetes()
	}
}

func TestRolloutRestartRestartsEveryPod(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	uids := w.ReadyPods()
	set := w.Set()
	metav1.SetMetaDataAnnotation(&set.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "now")
	w.Must(w.API.Update(t.Context(), set))
	w.CountGeneration()
	w.Rounds(r, 10)
	for _, uid := range w.ReadyPods() {
		if slices.Contains(uids, uid) {
			t.Errorf("pod %s was not restarted", uid)
		}
	}
	if len(w.Evicted) != 4 || w.Evicted[0] != "demo-3" || w.Evicted[3] != "demo-0" {
		t.Errorf("evicted %v, want the highest first", w.Evicted)
	}
}

func TestHaltIsAcceptedByAnnotation(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 3}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)
	if got := w.Tags(); got != "v1 v1 v1" {
		t.Errorf("pods run %s, and the owner has not accepted a halt", got)
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart,
		"kubectl annotate posnet demo posnet.dev/allow-halt=true --overwrite ")
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.Rounds(r, 8)
	if got := w.Tags(); got != "v2 v2 v2" {
		t.Errorf("pods run %s", got)
	}
}

func TestAPausedNetworkIsLeftAlone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Image.Tag = true, "v2" })
	w.Must(w.Reconcile(r))
	writes := w.Writes
	service := &corev1.Service{}
	w.Get(desired.PeerServiceName(fakecluster.Name), service)
	w.Must(w.API.Delete(t.Context(), service))
	for range 5 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if w.Writes != writes || w.Tags() != "v1 v1 v1 v1" {
		t.Errorf("%d writes while paused, pods run %s", w.Writes-writes, w.Tags())
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonPaused, "")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.Rounds(r, 9)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s after the pause", got)
	}
}

// An operator may end anywhere in a roll; the next one continues from what it finds.
func TestARollSurvivesOperatorsThatEndAnywhere(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	w.Rounds(w.Operator(), 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	call, end := 0, 3
	w.After = func(string) error {
		if call++; call == end {
			call, end = 0, end+1
			return fmt.Errorf("the operator was killed")
		}
		return nil
	}
	for range 80 {
		before := len(w.ReadyPods())
		_ = w.Reconcile(w.Operator()) // each is a new one, and many end early
		if now := len(w.ReadyPods()); now < before-1 || now < 3 {
			t.Fatalf("%d validators are ready, %d before", now, before)
		}
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
	w.After = nil
	w.Rounds(w.Operator(), 4)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s", got)
	}
}

// Version 0.1.0 made "dev" of nothing, which must not make them the same choice for a network of today.
func TestAnEnvironmentForDatadogReachesPodsThatHaveNone(t *testing.T) {
	t.Parallel()
	for _, env := range []string{"dev", "prod"} {
		w := fakecluster.New(t, `{}`)
		r := w.Operator()
		w.UntilReady(r)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Telemetry.Datadog.Env = env })
		w.Must(w.Reconcile(r))
		if got := w.Set().Spec.Template.Labels["tags.datadoghq.com/env"]; got != env {
			t.Errorf("pods are made with the environment %q, want %q", got, env)
		}
	}
}

func TestTheSecondPodIsReplacedOnceTheCanaryPeriodIsOver(t *testing.T) {
	t.Parallel()
	for period, want := range map[time.Duration]string{30 * time.Second: "v1 v1 v1 v2", 5 * time.Second: "v1 v1 v2 v2"} {
		w := fakecluster.New(t, `{}`)
		r := w.Operator()
		r.Config.CanaryPeriod = period
		w.UntilReady(r)
		w.Rounds(r, 2)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
		w.Rounds(r, 3)
		if got := w.Tags(); got != want {
			t.Errorf("with a canary period of %s pods run %s, want %s", period, got, want)
		}
	}
}

// The API server charges the disruption budget for two minutes even if it then refuses an outdated resource version.
func TestAPodThatChangedSinceItWasObservedIsEvicted(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 1)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Owner = "acme" }) // the reconcile annotates each pod, and then evicts one
	w.Rounds(r, 1)
	if len(w.Evicted) != 1 {
		t.Errorf("evicted: %v, want one pod", w.Evicted)
	}
}

// The votes of a slow validator reach no certificate, so its count of blocks grows only in its own turns.
func TestARolloutWaitsForASlowValidatorOnlyUntilItHasForged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		forged uint64
		wait   time.Duration
	}{
		"it forges three blocks": {forged: 3},
		"it gets no turn":        {wait: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			r.Config.CanaryPeriod = 0
			w.UntilReady(r)

			var forged uint64
			w.Busy = true
			r.Nodes = &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
				n.Signed = new(uint64(1000))
				if n.Ordinal == 3 {
					n.Signed = new(forged)
				}
			}}
			w.DeclareTag("v2")
			w.Rounds(r, 6)
			if got := w.Tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("before the slow validator has taken part, the pods have %s", got)
			}

			forged = c.forged
			w.RunFor(r, 1, c.wait)
			if got := w.Tags(); got != "v1 v1 v2 v2" {
				t.Fatalf("after %s and %d of its blocks, the pods have %s", c.wait, forged, got)
			}

			w.UntilRolledOut(r) // although it signs nothing more
			w.WantNoProblem()
		})
	}
}

func failEvictions(w *fakecluster.Cluster, err error) {
	w.Admit = func(resource string, _ client.Object) error {
		if resource == "pods/eviction" {
			return err
		}
		return nil
	}
}

func TestASecondDisruptionBudgetStallsARolloutAtOnce(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{}`)
	failEvictions(w, fakecluster.WebhookDown())
	w.DeclareTag("v2")
	w.RunFor(r, 3, time.Second)
	w.WantNoProblem() // that may pass

	failEvictions(w, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInternalServerError,
		Message: "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
	}})
	w.RunFor(r, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonWaitingToRestart, "pod demo-3", "kubectl -n default describe poddisruptionbudgets")

	w.Admit = nil
	w.RunFor(r, 2, time.Second)
	w.WantNoProblem()
	if got := w.Tags(); got != "v1 v1 v1 v2" {
		t.Errorf("without the second budget, the pods have %s", got)
	}
}

func TestAMistakeDoesNotKeepAChainDown(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Scheduling.Affinity = fakecluster.RawExtension(`{"nodeAfinity": {}}`)
	})
	w.Rounds(r, 10)
	w.Recreate(``) // or restored from a backup
	for range 20 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if len(w.ReadyPods()) != 4 {
		t.Errorf("%d validators run: %+v", len(w.ReadyPods()), w.Condition(v1alpha1.ConditionDegraded))
	}
}

func TestAStoppedValidatorDoesNotEndAllChanges(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	r.Nodes = stopped{w, 2}
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Image.Tag = "v2"
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true") // does not help either
	})
	w.Rounds(r, 60)
	if got := w.Tags(); got != "v2 v2 v2 v2 v2 v2 v2" {
		t.Errorf("pods run %s: %s", got, w.Condition(v1alpha1.ConditionProgressing).Message)
	}
}

func TestANewImageRollsOneValidatorAtATime(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	away := func() (n int) {
		for i := range int32(4) {
			pod := &corev1.Pod{}
			if !w.Get(desired.PodName(fakecluster.Name, i), pod) || pod.Status.Conditions[0].Status != corev1.ConditionTrue {
				n++
			}
		}
		return n
	}
	updated := func() (list []int32) {
		for i := range int32(4) {
			pod := &corev1.Pod{}
			if w.Get(desired.PodName(fakecluster.Name, i), pod) && pod.Spec.Containers[0].Image == "posnet:v2" {
				list = append(list, i)
			}
		}
		return list
	}
	last := 0
	for range 30 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
		w.Clock = w.Clock.Add(5 * time.Second)
		if away() > 1 {
			t.Fatalf("%d validators are away at once", away())
		}
		if now := updated(); len(now) > last+1 || (len(now) > 0 && now[0] != int32(4-len(now))) {
			t.Fatalf("updated %v after %d; want the highest first, one by one", now, last)
		} else {
			last = len(now)
		}
	}
	if last != 4 || w.Condition(v1alpha1.ConditionReady).Status != metav1.ConditionTrue {
		t.Errorf("%d of 4 updated; Ready is %+v", last, w.Condition(v1alpha1.ConditionReady))
	}
	if strings.Join(w.Evicted, " ") != "demo-3 demo-2 demo-1 demo-0" {
		t.Errorf("evicted %v", w.Evicted)
	}
}

func TestAMistypedSecretReplacesNoValidator(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{}`)
	pods, template := w.ReadyPods(), w.Set().Spec.Template
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
	w.RunFor(w.R, 3, time.Second)
	w.OutlastGrace(w.R)
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "Secret tokens does not exist")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if !slices.Equal(pods, w.ReadyPods()) || !reflect.DeepEqual(template, w.Set().Spec.Template) {
		t.Error("the pods or their template have changed")
	}

	w.PutSecret("tokens", map[string]string{"token": "the-first-token-0123456789"})
	w.RunFor(w.R, 3, time.Second)
	if slices.Equal(pods, w.ReadyPods()) {
		t.Errorf("the rollout does not begin: %+v", w.Network().Status.Conditions)
	}
}
