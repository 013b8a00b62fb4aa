package controllers

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func (w *fakeCluster) createServiceAccount(name string) {
	w.t.Helper()
	w.must(w.api.Create(w.t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: testNamespace}}))
}

// wantServiceAccount checks the account of the nodes, and the one that a companion gets.
func (w *fakeCluster) wantServiceAccount(r *Reconciler, want string) {
	w.t.Helper()
	o, err := r.Observe(w.t.Context(), w.network())
	w.must(err)
	_, in, err := r.Decide(o)
	w.must(err)
	companion, err := desired.ComponentPod(in, "backup", nil, nil)
	w.must(err)

	for _, pod := range append(w.pods(), corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a companion"}, Spec: companion.Spec}) {
		if got := pod.Spec.ServiceAccountName; got != want {
			w.t.Errorf("%s has the ServiceAccount %s, want %s", pod.Name, got, want)
		}
	}
}

func TestAnExistingServiceAccountWithTheNetworksNameCanBeUsed(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.createServiceAccount(testName)
	w.must(w.reconcile(r))
	w.wantStalled(v1alpha1.ReasonConflict, "spec.podTemplate.serviceAccountName")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ServiceAccountName = testName })
	w.untilReady(r)
	w.wantRest(r)
	account := &corev1.ServiceAccount{}
	if !w.get(testName, account) || len(account.OwnerReferences)+len(account.Labels) > 0 {
		t.Errorf("the owner's account is changed or gone: %+v", account.ObjectMeta)
	}
}

func TestANewNetworkWaitsForItsServiceAccount(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{podTemplate: {serviceAccountName: chain}}`)
	r := w.operator()
	w.runFor(r, 1, time.Second)
	w.wantNoProblem()
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonCollecting, "ServiceAccount chain")
	if w.get(testName, &appsv1.StatefulSet{}) {
		t.Error("there is a StatefulSet whose pods cannot be created")
	}

	w.createServiceAccount("chain")
	w.untilReady(r)
	w.wantServiceAccount(r, "chain")
	if w.get(testName, &corev1.ServiceAccount{}) {
		t.Error("the operator has created an account of its own")
	}
}

func TestPodsMoveToAnotherServiceAccountOnceItExists(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	before := w.podIdentities()
	job := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "payroll", Namespace: testNamespace},
		Spec:       corev1.PodSpec{ServiceAccountName: testName},
	}
	w.must(w.api.Create(t.Context(), job))

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ServiceAccountName = "chain" })
	w.runFor(r, 3, time.Second)
	w.outlastGrace(r)
	w.wantStalled(v1alpha1.ReasonStartAtRisk, "ServiceAccount chain does not exist")
	w.wantSamePods(before)
	w.wantServiceAccount(r, testName)

	w.createServiceAccount("chain")
	w.untilRolledOut(r)
	w.wantRest(r)
	w.wantServiceAccount(r, "chain")
	if !w.get(testName, &corev1.ServiceAccount{}) {
		t.Error("the operator's account is deleted while a pod uses it")
	}

	w.must(w.api.Delete(t.Context(), job))
	w.must(w.reconcile(r))
	if w.get(testName, &corev1.ServiceAccount{}) {
		t.Error("the operator's account stays although nothing uses it")
	}
}
