package observe

import (
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// EndedPods are the pods with brought keys whose end a kubelet has confirmed. A reconcile cannot see that: the pod is
// gone by then. The zero value is empty, and any goroutine may use it.
type EndedPods struct {
	mu sync.Mutex
	at map[types.UID]time.Time
}

// Record takes the last state of a pod that was removed from the API.
func (e *EndedPods) Record(pod *corev1.Pod, now time.Time) {
	finished := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	confirmed := finished && view.NodeContainerStatus(pod).State.Terminated != nil // other controllers set only the phase
	if !confirmed || !desired.HasBroughtKeys(&pod.Spec) {
		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.at, func(_ types.UID, at time.Time) bool { return now.Sub(at) >= endedPodsTTL })
	if e.at == nil {
		e.at = map[types.UID]time.Time{}
	}
	e.at[pod.UID] = now
}

func (e *EndedPods) has(pod types.UID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, ended := e.at[pod]
	return ended
}
