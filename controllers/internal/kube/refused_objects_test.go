package kube_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func wantUnprotected(w *fakecluster.Cluster, texts ...string) {
	w.T.Helper()
	for _, text := range texts {
		w.WantCondition(v1alpha1.ConditionDrainsProtected, metav1.ConditionFalse, v1alpha1.ReasonDrainsUnprotected, text)
	}
	if warning := w.Network().Status.Warning; !strings.Contains(warning, v1alpha1.ReasonDrainsUnprotected) {
		w.T.Errorf("status.warning is %q", warning)
	}
}

func wantProtected(w *fakecluster.Cluster) {
	w.T.Helper()
	if c := w.Condition(v1alpha1.ConditionDrainsProtected); c.Type != "" {
		w.T.Errorf("the status has %+v", c)
	}
}

func TestANetworkWithoutABudgetIsStableAndSaysThatDrainsAreUnprotected(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.Refuse("poddisruptionbudgets", "")
	w.UntilReady(r)
	w.RunFor(r, 3, 10*time.Minute)

	w.WantNoProblem()
	wantUnprotected(w, "drain one machine at a time", fakecluster.PolicyText+"; have the policy exempt this network")
	if events := fakecluster.TakeEvents(r, "Warning DrainsUnprotected"); len(events) != 1 {
		t.Errorf("the warnings are %q, want one", events)
	}

	w.Admit = nil
	w.Rounds(r, 1)
	wantProtected(w)
}

func TestASuccessorGetsItsStakeWhereNoBudgetMayBeZero(t *testing.T) {
	t.Parallel()
	for name, atZero := range map[string]func(*policyv1.PodDisruptionBudget) error{
		"it is refused": func(budget *policyv1.PodDisruptionBudget) error {
			return fakecluster.Denied("poddisruptionbudgets", budget)
		},
		"it is raised": func(budget *policyv1.PodDisruptionBudget) error {
			budget.Spec.MaxUnavailable = new(intstr.FromInt32(1))
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := fakecluster.ReadyNetwork(t, `{}`)
			w.Admit = func(_ string, o client.Object) error {
				if budget, isBudget := o.(*policyv1.PodDisruptionBudget); isBudget && budget.Spec.MaxUnavailable.IntValue() == 0 {
					return atZero(budget)
				}
				return nil
			}
			w.LoseVolume(3)
			w.Kubernetes()
			w.Rounds(r, 1)
			wantUnprotected(w, "drain no machine", "needs maxUnavailable 0")

			w.UntilReady(r)
			wantProtected(w)
			if !w.InSet(w.ValidatorOf(3)) {
				t.Error("the successor is not in the set")
			}
		})
	}
}

func TestARefusedBudgetThatIsTooStrictIsAProblem(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{}`)
	w.Refuse("poddisruptionbudgets", "")
	w.ScaleTo(7)
	w.RunFor(r, 8, time.Minute)

	w.WantStalled(v1alpha1.ReasonObjectRefused, "kubectl -n default delete poddisruptionbudget demo")
	wantProtected(w)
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
			w, r := fakecluster.ReadyNetwork(t, `{api: {ingress: {host: ledger.example.com}}}`)
			w.Refuse(resource, "")
			w.DeclareTeam("payments")
			w.RunFor(r, 2, time.Minute)
			w.WantStalled(v1alpha1.ReasonObjectRefused, remedy)
			if message := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "spec.metadata") {
				t.Errorf("the policy demands no label, and the message is: %s", message)
			}

			w.LoseVolume(3)
			w.Kubernetes()
			w.Rounds(r, 1)
			if w.MayEvict("demo-2") {
				t.Error("a second validator may be evicted")
			}
		})
	}
}

func TestASuccessorGetsItsStakeWhileTheLiveSettingsAreRefused(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{}`)
	w.Rounds(r, 2)
	w.Refuse("configmaps", "-live")
	w.DeclareTeam("payments")
	w.LoseVolume(3)
	w.RunFor(r, 8, 15*time.Second)

	w.WantStalled(v1alpha1.ReasonObjectRefused, "demo-live")
	if !w.InSet(w.ValidatorOf(3)) {
		t.Error("the successor is not in the set")
	}
}

func TestARolloutWaitsForTheLiveSettingsThatItMayNeed(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
	w.Refuse("configmaps", "-live")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel, n.Spec.Image.Tag = "debug", "v2" })
	w.RunFor(r, 4, time.Minute)
	if len(w.Evicted) > 0 {
		t.Fatalf("%v were evicted", w.Evicted)
	}

	w.Admit = nil
	w.Rounds(r, 1)
	w.UntilRolledOut(r)
}

func TestARemovedDeskKeepsItsPolicyForAsLongAsItsPod(t *testing.T) {
	t.Parallel()
	for resource, podStays := range map[string]bool{"deployments": true, "ingresses": false} {
		t.Run(resource, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCompanyCluster(t)
			w.Until("the network is well", w.IsWell)
			w.Refuse(resource, "-finance")
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks = nil })
			w.Round()
			hasPod, hasPolicy := w.Get(fakecluster.DeskName, &appsv1.Deployment{}), w.Get(fakecluster.DeskName,
				&networkingv1.NetworkPolicy{})
			if hasPod != podStays || hasPolicy != podStays {
				t.Errorf("the Deployment exists: %t, and the policy: %t", hasPod, hasPolicy)
			}

			w.Admit = nil
			w.Round()
			if w.Get(fakecluster.DeskName, &appsv1.Deployment{}) || w.Get(fakecluster.DeskName, &networkingv1.Ingress{}) {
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
			w := fakecluster.New(t, tc.spec)
			w.Refuse(tc.resource, tc.suffix)
			w.RunFor(w.Operator(), 5, time.Minute)

			w.WantStalled(v1alpha1.ReasonObjectRefused, fakecluster.PolicyText)
			if starts := w.Get(fakecluster.Name, &appsv1.StatefulSet{}); starts != tc.starts {
				t.Errorf("the StatefulSet exists: %t", starts)
			}
		})
	}
}

func TestNoPodIsReplacedWhileItsSuccessorWouldLackAnObject(t *testing.T) {
	t.Parallel()
	for resource, object := range map[string]client.Object{
		"serviceaccounts": &corev1.ServiceAccount{Name: fakecluster.Name},
		"secrets":         &corev1.Secret{Name: desired.CeremonyName(fakecluster.Name)},
	} {
		t.Run(resource, func(t *testing.T) {
			t.Parallel()
			w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
			w.DeclareTag("v2")
			w.Rounds(r, 2)
			evicted := len(w.Evicted)

			w.Refuse(resource, "")
			w.DeleteObject(object.GetName(), object)
			w.RunFor(r, 4, time.Minute)
			if len(w.Evicted) != evicted {
				t.Fatalf("%v were evicted", w.Evicted)
			}

			w.Admit = nil
			w.UntilRolledOut(r)
		})
	}
}

func TestARefusedIngressDoesNotKeepADeskFromRunning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Refuse("ingresses", "-finance")
	w.Until("the desk has a pod", func() bool { return w.Get(fakecluster.DeskName, &corev1.Pod{}) })
	w.WantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionFalse, v1alpha1.ReasonFailing, fakecluster.PolicyText)
}

func TestAResumedRolloutOutlastsAFailedWrite(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	w.Refused = "posnet:v2"
	w.DeclareTag("v2")
	w.Rounds(r, 8)

	w.Refused = ""
	w.Refuse("statefulsets", "")
	w.RunFor(r, 3, time.Minute)
	log.WantNo("RolloutResumed")
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "template waits")

	w.Admit = nil
	w.RunFor(r, 1, time.Minute)
	w.UntilRolledOut(r)
	log.WantInOrder("RolloutResumed", "RolloutFinished")
}

func TestTheResultOfASurveyIsAnnouncedOnlyWithTheGenesis(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.DeclareSurveyedBackup(v1alpha1.OtherChainsWarn, fakecluster.SurveyEnd(1, "posnet: no such bucket"))
	w.Refuse("configmaps", "-genesis")
	w.RunFor(r, 6, time.Minute)
	if events := fakecluster.TakeEvents(r, "Normal BackupNotChecked"); len(events) > 0 {
		t.Errorf("before the genesis, the events are %q", events)
	}

	w.Admit = nil
	w.UntilReady(r)
	if events := fakecluster.TakeEvents(r, "Normal BackupNotChecked"); len(events) != 1 {
		t.Errorf("the events are %q, want one", events)
	}
}
