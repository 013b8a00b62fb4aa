package companion

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTheWorstStateDecidesTheCondition(t *testing.T) {
	t.Parallel()
	var summary Summary
	for _, x := range []struct {
		name, state string
		status      metav1.ConditionStatus
		reason      string
		worst       []string
	}{
		{"a", v1alpha1.DeskServing, metav1.ConditionTrue, "", nil},
		{"b", v1alpha1.DeskStarting, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, []string{"b: why"}},
		{"c", v1alpha1.DeskStopped, metav1.ConditionUnknown, v1alpha1.ReasonStopped, []string{"c: why"}},
		{"d", v1alpha1.DeliveryBehind, metav1.ConditionFalse, v1alpha1.ReasonBehind, []string{"d: why"}},
		{"e", v1alpha1.DeskFailing, metav1.ConditionFalse, v1alpha1.ReasonFailing, []string{"e: why"}},
		{"f", v1alpha1.DeliveryFailing, metav1.ConditionFalse, v1alpha1.ReasonFailing, []string{"e: why", "f: why"}},
	} {
		summary.Add(x.name, x.state, "why")
		status, reason, worst := summary.Worst()
		if status != x.status || reason != x.reason || !slices.Equal(worst, x.worst) {
			t.Errorf("with %s: %s, %s, %q; want %s, %s, %q", x.state, status, reason, worst, x.status, x.reason, x.worst)
		}
	}

	want := []string{"e: why", "f: why", "d: why", "c: why", "b: why"}
	if got := summary.Unhealthy(); !slices.Equal(got, want) {
		t.Errorf("the unhealthy ones are %q, want %q", got, want)
	}
}
