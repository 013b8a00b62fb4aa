package controllers_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// It is not parallel, because all tests share the metrics.
func TestAnAbsentValidatorIsReportedAndKeepsItsStake(t *testing.T) {
	w, _ := fakecluster.WithAbsentee(t)

	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	w.WantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionFalse, v1alpha1.ReasonLargestValidatorCritical, "")
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "as absent")
	s := w.Network().Status
	if s.ReadyValidators != "3/4" || !strings.Contains(s.Validators[3].Message, "as absent, keeps its 1000 POS") {
		t.Errorf("%s validators are ready, and the last is %+v", s.ReadyValidators, s.Validators[3])
	}
	if got := testutil.ToFloat64(controllers.NetworkValidatorsAbsent.WithLabelValues(fakecluster.Namespace, fakecluster.Name)); got != 1 {
		t.Errorf("the metric counts %v absent validators", got)
	}
	if len(w.Ledger.Pool) > 0 {
		t.Error("the operator has sent a transaction")
	}
}

// A webhook that is away refuses the operator's writes and new pods alike: what was true before must not silence PosnetNetworkDown.
func TestMetricsReportANetworkThatCannotBeChanged(t *testing.T) {
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	t.Cleanup(func() { controllers.ForgetMetrics(fakecluster.Request.NamespacedName) })
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"a": "b"} })
	w.Before = func(call string) error {
		if call == "apply" {
			return errors.New("failed calling webhook")
		}
		return nil
	}
	for _, p := range w.Pods() {
		w.Down[p.Status.PodIP] = true
	}
	w.Clock = w.Clock.Add(time.Minute)
	if w.Reconcile(r) == nil {
		t.Fatal("the operator does not write")
	}
	labels := prometheus.Labels{"namespace": fakecluster.Namespace, "name": fakecluster.Name, "type": v1alpha1.ConditionAvailable,
		"reason": v1alpha1.ReasonQuorumOnline}
	if controllers.NetworkCondition.Delete(labels) {
		t.Error("no node answers, and the metrics report a quorum online")
	}
	labels["reason"] = v1alpha1.ReasonNotYetKnown
	if !controllers.NetworkCondition.Delete(labels) {
		t.Error("the metrics do not report that no node answers")
	}
}

func TestTheExpiryOfACertificateIsExportedWhileItIsServed(t *testing.T) {
	t.Cleanup(func() { controllers.ForgetMetrics(fakecluster.Request.NamespacedName) })
	end := time.Unix(1_700_000_000, 0).Add(time.Hour)
	w, _ := fakecluster.StartWithTLS(t, end)
	w.RunFor(w.R, 2, time.Hour)

	expiry := testutil.ToFloat64(controllers.CertificateExpiry.WithLabelValues(fakecluster.Namespace, fakecluster.Name))
	remaining := testutil.ToFloat64(controllers.CertificateRemaining.WithLabelValues(fakecluster.Namespace, fakecluster.Name))
	if expiry != float64(end.Unix()) || remaining >= 0 {
		t.Errorf("the expiry is %.0f, in %.0f seconds, want %d, in the past", expiry, remaining, end.Unix())
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.RunFor(w.R, 1, time.Second)
	if controllers.CertificateExpiry.DeleteLabelValues(fakecluster.Namespace, fakecluster.Name) ||
		controllers.CertificateRemaining.DeleteLabelValues(fakecluster.Namespace, fakecluster.Name) {
		t.Error("a stopped network would raise the alerts of its certificate")
	}
}
