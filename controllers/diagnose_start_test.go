package controllers

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

func (w *fakeCluster) deleteObject(name string, o client.Object) {
	w.t.Helper()
	w.get(name, o)
	w.must(w.api.Delete(w.t.Context(), o))
}

func TestWhatWouldStopTheNextStartIsDegradedAtOnce(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true, validators: {keysSecretRef: {name: keys}}}`)
	r := w.operator()
	w.untilReady(r)

	for name, c := range map[string]struct {
		edit func(map[string][]byte)
		says string
	}{
		"keys": {func(data map[string][]byte) { data["2.node.pem"] = data["1.node.pem"] }, "another key in 2.node.pem"},
		desired.TokenName(testName): {func(data map[string][]byte) {
			data["token"] = append(data["token"], "0123456789abcdef reports readonly"...)
		}, "line 2"},
	} {
		secret := &corev1.Secret{}
		w.get(name, secret)
		valid := secret.DeepCopy().Data
		c.edit(secret.Data)
		w.must(w.api.Update(t.Context(), secret))
		w.must(w.reconcile(r))
		w.wantStalled(v1alpha1.ReasonStartAtRisk, "Secret "+name, c.says)

		secret.Data = valid
		w.must(w.api.Update(t.Context(), secret))
		w.must(w.reconcile(r))
		w.wantNoProblem()
	}
}

func TestTheOperatorsOwnObjectsAreReportedOnlyIfItCannotRestoreThem(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	config := w.set().Spec.Template.Spec.Volumes[0].ConfigMap.Name

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.deleteObject(config, &corev1.ConfigMap{})
	w.deleteObject(testName, &corev1.ServiceAccount{})
	w.deleteObject(desired.CeremonyName(testName), &corev1.Secret{})
	w.must(w.reconcile(r))
	w.wantStalled(v1alpha1.ReasonStartAtRisk, config, "ServiceAccount demo", "Secret demo-ceremony")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.must(w.reconcile(r))
	w.wantNoProblem()
}

func TestASecretMayArriveShortlyAfterItsNetwork(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{api: {tokenSecret: tokens}}`)
	r := w.operator()
	w.must(w.reconcile(r))
	w.must(w.reconcile(r))
	w.wantNoProblem()

	w.clock = w.clock.Add(view.InstallTimeout)
	w.must(w.reconcile(r))
	w.wantStalled(v1alpha1.ReasonStartAtRisk, "Secret tokens does not exist")
}

func TestAFirstInstallWaitsUntilAdmissionKnowsTheCRD(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.before = func(call string) error {
		if !strings.HasPrefix(call, "create") {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("secrets"), "demo-ceremony", errors.New("cannot set blockOwnerDeletion "+
			"in this case because cannot find RESTMapping for APIVersion posnet.dev/v1alpha1 Kind PoSNetwork: no matches"))
	}
	w.runFor(r, 3, 20*time.Second)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.runFor(r, 2, view.ProgressDeadline)
	w.wantStalled(v1alpha1.ReasonNoProgress, "does not know the kind")
	w.before = nil
	w.untilReady(r)
}
