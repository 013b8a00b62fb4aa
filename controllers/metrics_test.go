package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/hack/testing/golden"
)

// The list is what dashboards and alerts may rely on, like that of the node's metrics.
func TestTheListOfOperatorMetricsIsTheGoldenOne(t *testing.T) {
	for _, v := range ofNetworks {
		labels := []string{"golden", "golden", "Ready", "Ready"}
		switch v {
		case networkCondition, networkDelivery, networkDesk:
		case networkDeclaredPod, networkChainFault:
			labels = labels[:3]
		default:
			labels = labels[:2]
		}
		v.WithLabelValues(labels...)
	}
	stepErrors.WithLabelValues("observe")
	t.Cleanup(func() { forgetMetrics(types.NamespacedName{Namespace: "golden", Name: "golden"}) })
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "posnet_") {
			continue
		}
		var labels []string
		for _, p := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, p.GetName())
		}
		slices.Sort(labels)
		fmt.Fprintf(&b, "%s{%s} %s\n    %s\n", f.GetName(), strings.Join(labels, ","), strings.ToLower(f.GetType().String()), f.GetHelp())
	}
	golden.Check(t, "testdata/metrics.golden", b.String()) // a change needs a line in CHANGELOG.md
	problems, err := testutil.GatherAndLint(metrics.Registry)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		if strings.HasPrefix(p.Metric, "posnet_") {
			t.Errorf("%s: %s", p.Metric, p.Text)
		}
	}
}

// Otherwise the alerts of a network that was deleted and made again at once would never end.
func TestANewNetworkHasNoSeriesOfTheOneBefore(t *testing.T) {
	name := types.NamespacedName{Namespace: "again", Name: "again"}
	t.Cleanup(func() { forgetMetrics(name) })
	r := &Reconciler{}
	before := testutil.CollectAndCount(networkCondition)
	for _, n := range []struct{ uid, reason string }{{"first", "NoAPI"}, {"second", "Ready"}} {
		p := &view.Observation{Network: &v1alpha1.PoSNetwork{Namespace: name.Namespace, Name: name.Name, UID: types.UID(n.uid)}}
		r.updateMetrics(p, &v1alpha1.PoSNetworkStatus{Conditions: []metav1.Condition{{Type: "Ready", Reason: n.reason}}})
	}
	if got := testutil.CollectAndCount(networkCondition) - before; got != 1 {
		t.Errorf("one condition has %d series", got)
	}
}

// Otherwise the alert about a failing export would outlive the export.
func TestTheSeriesOfAnExportFollowItsStateAndEndWithIt(t *testing.T) {
	n := &v1alpha1.PoSNetwork{Namespace: "removed", Name: "removed"}
	t.Cleanup(func() { forgetMetrics(types.NamespacedName{Namespace: n.Namespace, Name: n.Name}) })
	r := &Reconciler{}
	series := func() int {
		return testutil.CollectAndCount(networkCondition) + testutil.CollectAndCount(networkDelivery)
	}
	before := series()

	for state, want := range map[string]float64{"Current": 1, "Failing": 0} {
		r.updateMetrics(&view.Observation{Network: n}, &v1alpha1.PoSNetworkStatus{
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionBooksCurrent, Reason: state}},
			Exports:    []v1alpha1.DeliveryStatus{{Name: "books", State: state}},
			Webhooks:   []v1alpha1.DeliveryStatus{{Name: "books", State: "Current"}},
		})
		got := testutil.ToFloat64(networkDelivery.WithLabelValues(n.Namespace, n.Name, "export-books", state))
		if added := series() - before; got != want || added != 3 {
			t.Errorf("%s: the export has the value %v among %d series, want %v among 3", state, got, added, want)
		}
	}

	r.updateMetrics(&view.Observation{Network: n}, &v1alpha1.PoSNetworkStatus{})
	if left := series() - before; left != 0 {
		t.Errorf("%d series are left", left)
	}
}

func TestTheSeriesOfADeskFollowsItsStateAndEndsWithIt(t *testing.T) {
	n := &v1alpha1.PoSNetwork{Namespace: "desk", Name: "desk"}
	t.Cleanup(func() { forgetMetrics(types.NamespacedName{Namespace: n.Namespace, Name: n.Name}) })
	r := &Reconciler{}
	before := testutil.CollectAndCount(networkDesk)

	for state, want := range map[string]float64{v1alpha1.DeskServing: 1, v1alpha1.DeskFailing: 0} {
		status := &v1alpha1.PoSNetworkStatus{Desks: []v1alpha1.DeskStatus{{Name: "finance", State: state}}}
		r.updateMetrics(&view.Observation{Network: n}, status)
		added := testutil.CollectAndCount(networkDesk) - before
		got := testutil.ToFloat64(networkDesk.WithLabelValues(n.Namespace, n.Name, "desk-finance", state))
		if got != want || added != 1 {
			t.Errorf("%s: the desk has the value %v among %d series, want %v in one", state, got, added, want)
		}
	}

	r.updateMetrics(&view.Observation{Network: n}, &v1alpha1.PoSNetworkStatus{})
	if left := testutil.CollectAndCount(networkDesk) - before; left != 0 {
		t.Errorf("%d series are left", left)
	}
}

func TestARehearsalHasNoSeries(t *testing.T) {
	r := &Reconciler{}
	o := &view.Observation{Network: &v1alpha1.PoSNetwork{Namespace: "rehearsal", Name: "web"}}
	status := &v1alpha1.PoSNetworkStatus{Conditions: []metav1.Condition{{Type: "Ready", Reason: "Restored"}}}
	r.updateMetrics(o, status)
	status.Restore = &v1alpha1.RestoreStatus{Rehearsal: true}
	r.updateMetrics(o, status)

	for _, gauge := range ofNetworks {
		if series := gauge.DeletePartialMatch(map[string]string{"namespace": "rehearsal"}); series > 0 {
			t.Errorf("a gauge has %d series of the rehearsal", series)
		}
	}
}

func TestEachDeclaredPodHasASeries(t *testing.T) {
	n := &v1alpha1.PoSNetwork{Namespace: "declared", Name: "web"}
	t.Cleanup(func() { forgetMetrics(types.NamespacedName{Namespace: n.Namespace, Name: n.Name}) })
	r := &Reconciler{}
	before := testutil.CollectAndCount(networkDeclaredPod)

	for _, c := range []struct {
		replicas int32
		stopped  bool
		want     int
	}{{5, false, 5}, {4, false, 4}, {4, true, 0}, {1, false, 1}} {
		n.Spec.Validators.Replicas, n.Spec.Stopped = &c.replicas, c.stopped
		r.updateMetrics(&view.Observation{Network: n}, &v1alpha1.PoSNetworkStatus{})
		if got := testutil.CollectAndCount(networkDeclaredPod) - before; got != c.want {
			t.Errorf("%+v: got %d series", c, got)
		}
	}
	if !networkDeclaredPod.DeleteLabelValues(n.Namespace, n.Name, "web-0") {
		t.Error("the series does not name the pod web-0")
	}
}

func TestTheSeriesOfAChainFaultIsZeroOnlyWhileANodeAnswers(t *testing.T) {
	n := &v1alpha1.PoSNetwork{Namespace: "fault", Name: "web"}
	t.Cleanup(func() { forgetMetrics(types.NamespacedName{Namespace: n.Namespace, Name: n.Name}) })
	const fault = v1alpha1.ReasonNodesDisagree

	for _, c := range []struct {
		reason string
		want   float64
	}{{fault, 1}, {v1alpha1.ReasonAsExpected, 0}} {
		updateChainFaults(n, map[string]string{v1alpha1.ConditionDegraded: c.reason})
		if got := testutil.ToFloat64(networkChainFault.WithLabelValues(n.Namespace, n.Name, fault)); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}

	updateChainFaults(n, map[string]string{v1alpha1.ConditionAvailable: v1alpha1.ReasonNotYetKnown})
	if networkChainFault.DeleteLabelValues(n.Namespace, n.Name, fault) {
		t.Error("no node answers, and the series says whether they agree")
	}
}
