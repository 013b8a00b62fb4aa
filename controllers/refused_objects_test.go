package controllers

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// refuse has the platform refuse each write of a resource whose name has a suffix.
func (w *fakeCluster) refuse(resource, suffix string) {
	w.admit = func(written string, o client.Object) error {
		if written == resource && strings.HasSuffix(o.GetName(), suffix) {
			return denied(resource, o)
		}
		return nil
	}
}

func (w *fakeCluster) wantUnprotected(texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		w.wantCondition(v1alpha1.ConditionDrainsProtected, metav1.ConditionFalse, v1alpha1.ReasonDrainsUnprotected, text)
	}
	if warning := w.network().Status.Warning; !strings.Contains(warning, v1alpha1.ReasonDrainsUnprotected) {
		w.t.Errorf("status.warning is %q", warning)
	}
}

func (w *fakeCluster) wantProtected() {
	w.t.Helper()
	if c := w.condition(v1alpha1.ConditionDrainsProtected); c.Type != "" {
		w.t.Errorf("the status has %+v", c)
	}
}

func TestANetworkWithoutABudgetIsStableAndSaysThatDrainsAreUnprotected(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.refuse("poddisruptionbudgets", "")
	w.untilReady(r)
	w.runFor(r, 3, 10*time.Minute)

	w.wantNoProblem()
	w.wantUnprotected("drain one machine at a time", policyText+"; have the policy exempt this network")
	if events := takeEvents(r, "Warning DrainsUnprotected"); len(events) != 1 {
		t.Errorf("the warnings are %q, want one", events)
	}

	w.admit = nil
	w.rounds(r, 1)
	w.wantProtected()
}

func TestASuccessorGetsItsStakeWhereNoBudgetMayBeZero(t *testing.T) {
	t.Parallel()
	for name, atZero := range map[string]func(*policyv1.PodDisruptionBudget) error{
		"it is refused": func(budget *policyv1.PodDisruptionBudget) error { return denied("poddisruptionbudgets", budget) },
		"it is raised": func(budget *policyv1.PodDisruptionBudget) error {
			budget.Spec.MaxUnavailable = new(intstr.FromInt32(1))
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := readyNetwork(t, `{}`)
			w.admit = func(_ string, o client.Object) error {
				if budget, isBudget := o.(*policyv1.PodDisruptionBudget); isBudget && budget.Spec.MaxUnavailable.IntValue() == 0 {
					return atZero(budget)
				}
				return nil
			}
			w.loseVolume(3)
			w.kubernetes()
			w.rounds(r, 1)
			w.wantUnprotected("drain no machine", "needs maxUnavailable 0")

			w.untilReady(r)
			w.wantProtected()
			if !w.inSet(w.validatorOf(3)) {
				t.Error("the successor is not in the set")
			}
		})
	}
}

func TestARefusedBudgetThatIsTooStrictIsAProblem(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{}`)
	w.refuse("poddisruptionbudgets", "")
	w.scaleTo(7)
	w.runFor(r, 8, time.Minute)

	w.wantStalled(v1alpha1.ReasonObjectRefused, "kubectl -n default delete poddisruptionbudget demo")
	w.wantProtected()
}

func TestTheBudgetFollowsAResetWhileAnotherObjectIsRefused(t *testing.T) {
	t.Parallel()
	for resource, remedy := range map[string]string{
		"ingresses":       "correct or remove spec.api.ingress",
		"networkpolicies": "correct spec.networkPolicy, where enabled: false",
		"services":        "correct spec.service",
		"serviceaccounts": "spec.podTemplate.serviceAccountName",
		"statefulsets":    "have the policy exempt this network",
	} {
		t.Run(resource, func(t *testing.T) {
			t.Parallel()
			w, r := readyNetwork(t, `{api: {ingress: {host: ledger.example.com}}}`)
			w.refuse(resource, "")
			w.declareTeam("payments")
			w.runFor(r, 2, time.Minute)
			w.wantStalled(v1alpha1.ReasonObjectRefused, remedy)
			if message := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "spec.metadata") {
				t.Errorf("the policy demands no label, and the message is: %s", message)
			}

			w.loseVolume(3)
			w.kubernetes()
			w.rounds(r, 1)
			if w.mayEvict("demo-2") {
				t.Error("a second validator may be evicted")
			}
		})
	}
}

func TestASuccessorGetsItsStakeWhileTheLiveSettingsAreRefused(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{}`)
	w.rounds(r, 2)
	w.refuse("configmaps", "-live")
	w.declareTeam("payments")
	w.loseVolume(3)
	w.runFor(r, 8, 15*time.Second)

	w.wantStalled(v1alpha1.ReasonObjectRefused, "demo-live")
	if !w.inSet(w.validatorOf(3)) {
		t.Error("the successor is not in the set")
	}
}

func TestARolloutWaitsForTheLiveSettingsThatItMayNeed(t *testing.T) {
	t.Parallel()
	w, r, _ := loggedNetwork(t, `{}`)
	w.refuse("configmaps", "-live")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel, n.Spec.Image.Tag = "debug", "v2" })
	w.runFor(r, 4, time.Minute)
	if len(w.evicted) > 0 {
		t.Fatalf("%v were evicted", w.evicted)
	}

	w.admit = nil
	w.rounds(r, 1)
	w.untilRolledOut(r)
}

func TestARemovedDeskKeepsItsPolicyForAsLongAsItsPod(t *testing.T) {
	t.Parallel()
	for resource, podStays := range map[string]bool{"deployments": true, "ingresses": false} {
		t.Run(resource, func(t *testing.T) {
			t.Parallel()
			w := newCompanyCluster(t)
			w.until("the network is well", w.isWell)
			w.refuse(resource, "-finance")
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks = nil })
			w.round()
			hasPod, hasPolicy := w.get(deskName, &appsv1.Deployment{}), w.get(deskName, &networkingv1.NetworkPolicy{})
			if hasPod != podStays || hasPolicy != podStays {
				t.Errorf("the Deployment exists: %t, and the policy: %t", hasPod, hasPolicy)
			}

			w.admit = nil
			w.round()
			if w.get(deskName, &appsv1.Deployment{}) || w.get(deskName, &networkingv1.Ingress{}) {
				t.Error("the removal is not finished")
			}
		})
	}
}

func TestTheFirstPodWaitsOnlyForObjectsThatItNeeds(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spec, resource, suffix string
		starts                 bool
	}{
		"the Service of the API":          {`{}`, "services", "-api", true},
		"the Service of the peers":        {`{}`, "services", "-p2p", false},
		"the default policy":              {`{}`, "networkpolicies", "", true},
		"a policy that the spec asks for": {`{networkPolicy: {apiFrom: []}}`, "networkpolicies", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, tc.spec)
			w.refuse(tc.resource, tc.suffix)
			w.runFor(w.operator(), 5, time.Minute)

			w.wantStalled(v1alpha1.ReasonObjectRefused, policyText)
			if starts := w.get(testName, &appsv1.StatefulSet{}); starts != tc.starts {
				t.Errorf("the StatefulSet exists: %t", starts)
			}
		})
	}
}

func TestNoPodIsReplacedWhileItsSuccessorWouldLackAnObject(t *testing.T) {
	t.Parallel()
	for resource, object := range map[string]client.Object{
		"serviceaccounts": &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: testName}},
		"secrets":         &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: desired.CeremonyName(testName)}},
	} {
		t.Run(resource, func(t *testing.T) {
			t.Parallel()
			w, r, _ := loggedNetwork(t, `{}`)
			w.declareTag("v2")
			w.rounds(r, 2)
			evicted := len(w.evicted)

			w.refuse(resource, "")
			w.deleteObject(object.GetName(), object)
			w.runFor(r, 4, time.Minute)
			if len(w.evicted) != evicted {
				t.Fatalf("%v were evicted", w.evicted)
			}

			w.admit = nil
			w.untilRolledOut(r)
		})
	}
}

func TestARefusedIngressDoesNotKeepADeskFromRunning(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.refuse("ingresses", "-finance")
	w.until("the desk has a pod", func() bool { return w.get(deskName, &corev1.Pod{}) })
	w.wantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, policyText)
}

func TestAResumedRolloutOutlastsAFailedWrite(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	w.refused = "posnet:v2"
	w.declareTag("v2")
	w.rounds(r, 8)

	w.refused = ""
	w.refuse("statefulsets", "")
	w.runFor(r, 3, time.Minute)
	log.wantNo("RolloutResumed")
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "template waits")

	w.admit = nil
	w.runFor(r, 1, time.Minute)
	w.untilRolledOut(r)
	log.wantInOrder("RolloutResumed", "RolloutFinished")
}

func TestTheResultOfASurveyIsAnnouncedOnlyWithTheGenesis(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.declareSurveyedBackup(v1alpha1.OtherChainsWarn, surveyEnd(1, "posnet: no such bucket"))
	w.refuse("configmaps", "-genesis")
	w.runFor(r, 6, time.Minute)
	if events := takeEvents(r, "Normal BackupNotChecked"); len(events) > 0 {
		t.Errorf("before the genesis, the events are %q", events)
	}

	w.admit = nil
	w.untilReady(r)
	if events := takeEvents(r, "Normal BackupNotChecked"); len(events) != 1 {
		t.Errorf("the events are %q, want one", events)
	}
}
