package controllers_test

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func createServiceAccount(w *fakecluster.Cluster, name string) {
	w.T.Helper()
	w.Must(w.API.Create(w.T.Context(), &corev1.ServiceAccount{Name: name, Namespace: fakecluster.Namespace}))
}

// wantServiceAccount checks the account of the nodes, and the one that a companion gets.
func wantServiceAccount(w *fakecluster.Cluster, r *controllers.Reconciler, want string) {
	w.T.Helper()
	o, err := r.Observe(w.T.Context(), w.Network())
	w.Must(err)
	_, in, err := r.Decide(o)
	w.Must(err)
	companion, err := desired.ComponentPod(in, "backup", nil, nil)
	w.Must(err)

	for _, pod := range append(w.Pods(), corev1.Pod{Name: "a companion", Spec: companion.Spec}) {
		if got := pod.Spec.ServiceAccountName; got != want {
			w.T.Errorf("%s has the ServiceAccount %s, want %s", pod.Name, got, want)
		}
	}
}

func TestAnExistingServiceAccountWithTheNetworksNameCanBeUsed(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	createServiceAccount(w, fakecluster.Name)
	w.Must(w.Reconcile(r))
	w.WantStalled(v1alpha1.ReasonConflict, "spec.podTemplate.serviceAccountName")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ServiceAccountName = fakecluster.Name })
	w.UntilReady(r)
	w.WantRest(r)
	account := &corev1.ServiceAccount{}
	if !w.Get(fakecluster.Name, account) || len(account.OwnerReferences)+len(account.Labels) > 0 {
		t.Errorf("the owner's account is changed or gone: %+v", account.ObjectMeta)
	}
}

func TestANewNetworkWaitsForItsServiceAccount(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{podTemplate: {serviceAccountName: chain}}`)
	r := w.Operator()
	w.RunFor(r, 1, time.Second)
	w.WantNoProblem()
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonCollecting, "ServiceAccount chain")
	if w.Get(fakecluster.Name, &appsv1.StatefulSet{}) {
		t.Error("there is a StatefulSet whose pods cannot be created")
	}

	createServiceAccount(w, "chain")
	w.UntilReady(r)
	wantServiceAccount(w, r, "chain")
	if w.Get(fakecluster.Name, &corev1.ServiceAccount{}) {
		t.Error("the operator has created an account of its own")
	}
}

func TestPodsMoveToAnotherServiceAccountOnceItExists(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	before := w.PodIdentities()
	job := &corev1.Pod{
		Name: "payroll", Namespace: fakecluster.Namespace,
		Spec: corev1.PodSpec{ServiceAccountName: fakecluster.Name},
	}
	w.Must(w.API.Create(t.Context(), job))

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ServiceAccountName = "chain" })
	w.RunFor(r, 3, time.Second)
	w.OutlastGrace(r)
	w.WantStalled(v1alpha1.ReasonStartAtRisk, "ServiceAccount chain does not exist")
	w.WantSamePods(before)
	wantServiceAccount(w, r, fakecluster.Name)

	createServiceAccount(w, "chain")
	w.UntilRolledOut(r)
	w.WantRest(r)
	wantServiceAccount(w, r, "chain")
	if !w.Get(fakecluster.Name, &corev1.ServiceAccount{}) {
		t.Error("the operator's account is deleted while a pod uses it")
	}

	w.Must(w.API.Delete(t.Context(), job))
	w.Must(w.Reconcile(r))
	if w.Get(fakecluster.Name, &corev1.ServiceAccount{}) {
		t.Error("the operator's account stays although nothing uses it")
	}
}
