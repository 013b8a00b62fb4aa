package view

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestOnlyARestartOfTheNodeDelaysTrustInItsPod(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_700_000_000, 0)
	ready := corev1.PodCondition{
		Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-10 * time.Second)),
	}

	for restarted, want := range map[string]bool{"first-sidecar": true, desired.NodeContainer: false, "last-sidecar": true} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{ready}}}
		for _, name := range []string{"first-sidecar", desired.NodeContainer, "last-sidecar"} {
			status := corev1.ContainerStatus{Name: name}
			if name == restarted {
				status.RestartCount = 1
			}
			pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, status)
		}

		v := &Pod{Pod: pod, Node: &api.Node{Validator: true, Signed: new(uint64(3))}}
		if got := v.SignsAgain(false, now); got != want {
			t.Errorf("after a restart of the container %s, it signs again: %t, want %t", restarted, got, want)
		}
	}
}
