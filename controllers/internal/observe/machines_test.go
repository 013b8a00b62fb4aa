package observe

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/internal/view"
)

func TestTheSchedulerShowsALossOnlyIfNoWorkingMachineMayHaveTheVolume(t *testing.T) {
	t.Parallel()
	const preemption = " preemption: 0/4 nodes are available: 1 No preemption victims found for incoming pod, 3 Preemption is not helpful."
	for refusal, want := range map[string]bool{
		"node(s) didn't match PersistentVolume's node affinity":              true,
		"node(s) had untolerated taint {node.kubernetes.io/disk-pressure: }": false,
		"node(s) had untolerated taint {maintenance: true}":                  false,
		"node(s) had untolerated taint(s)":                                   false,
		"node(s) didn't match pod anti-affinity rules":                       false,
		"node(s) didn't match Pod's node affinity/selector":                  false,
		"Insufficient cpu": false,
	} {
		for _, format := range []string{
			"0/4 nodes are available: 1 %s, 3 node(s) had volume node affinity conflict.",
			"0/4 nodes are available: 3 node(s) had volume node affinity conflict, 1 %s." + preemption,
		} {
			refused := corev1.PodCondition{
				Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable,
				Message: fmt.Sprintf(format, refusal), LastTransitionTime: metav1.Unix(1, 0),
			}
			v := &view.Pod{Pod: &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{refused}}}}
			if lost := !lostSinceByScheduler(v).IsZero(); lost != want {
				t.Errorf("lost: %t, with %s", lost, refused.Message)
			}
		}
	}
}
