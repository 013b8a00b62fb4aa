package view

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAPodThatIsNotReadyForMinutesIsExamined(t *testing.T) {
	t.Parallel()
	now := time.Now()
	v := &Pod{Pod: &corev1.Pod{
		Name: "web-2",
		Status: corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.0.0.7", Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(now.Add(-startTimeout))},
		}},
	}}
	if why, _ := v.Stuck(now); !strings.Contains(why, "kubectl exec web-2 -- posnet doctor") {
		t.Errorf("a pod that runs: %s", why)
	}
	v.Pod.Status.PodIP, v.Pod.Status.Phase = "", corev1.PodPending // its containers are not made: nothing can run there
	if why, _ := v.Stuck(now); !strings.Contains(why, "kubectl describe pod web-2") {
		t.Errorf("a pod that does not run: %s", why)
	}
}
