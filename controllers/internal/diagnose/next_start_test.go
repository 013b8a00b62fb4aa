package diagnose_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestWhatWouldStopTheNextStartIsDegradedAtOnce(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true, validators: {keysSecretRef: {name: keys}}}`)
	r := w.Operator()
	w.UntilReady(r)

	for name, c := range map[string]struct {
		edit func(map[string][]byte)
		says string
	}{
		"keys": {func(data map[string][]byte) { data["2.node.pem"] = data["1.node.pem"] }, "another key in 2.node.pem"},
		desired.TokenName(fakecluster.Name): {func(data map[string][]byte) {
			data["token"] = append(data["token"], "0123456789abcdef reports readonly"...)
		}, "line 2"},
	} {
		secret := &corev1.Secret{}
		w.Get(name, secret)
		valid := secret.DeepCopy().Data
		c.edit(secret.Data)
		w.Must(w.API.Update(t.Context(), secret))
		w.Must(w.Reconcile(r))
		w.WantStalled(v1alpha1.ReasonStartAtRisk, "Secret "+name, c.says)

		secret.Data = valid
		w.Must(w.API.Update(t.Context(), secret))
		w.Must(w.Reconcile(r))
		w.WantNoProblem()
	}
}

func TestTheOperatorsOwnObjectsAreReportedOnlyIfItCannotRestoreThem(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	config := w.Set().Spec.Template.Spec.Volumes[0].ConfigMap.Name

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.DeleteObject(config, &corev1.ConfigMap{})
	w.DeleteObject(fakecluster.Name, &corev1.ServiceAccount{})
	w.DeleteObject(desired.CeremonyName(fakecluster.Name), &corev1.Secret{})
	w.Must(w.Reconcile(r))
	w.WantStalled(v1alpha1.ReasonStartAtRisk, config, "ServiceAccount demo", "Secret demo-ceremony")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.Must(w.Reconcile(r))
	w.WantNoProblem()
}

func TestASecretMayArriveShortlyAfterItsNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{api: {tokenSecret: tokens}}`)
	r := w.Operator()
	w.Must(w.Reconcile(r))
	w.Must(w.Reconcile(r))
	w.WantNoProblem()

	w.Clock = w.Clock.Add(view.InstallTimeout)
	w.Must(w.Reconcile(r))
	w.WantStalled(v1alpha1.ReasonStartAtRisk, "Secret tokens does not exist")
}

func TestAFirstInstallWaitsUntilAdmissionKnowsTheCRD(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.Before = func(call string) error {
		if !strings.HasPrefix(call, "create") {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("secrets"), "demo-ceremony", errors.New("cannot set blockOwnerDeletion "+
			"in this case because cannot find RESTMapping for APIVersion posnet.dev/v1alpha1 Kind PoSNetwork: no matches"))
	}
	w.RunFor(r, 3, 20*time.Second)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.RunFor(r, 2, view.ProgressDeadline)
	w.WantStalled(v1alpha1.ReasonNoProgress, "does not know the kind")
	w.Before = nil
	w.UntilReady(r)
}
