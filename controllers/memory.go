package controllers

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/statuslog"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/controllers/internal/workload"
)

// memory is what the operator remembers of a network between reconciles. It may be lost: a new leader collects it again.
type memory struct {
	uid types.UID

	kube         kube.Memory
	observe      observe.Memory
	bootstrap    bootstrap.Memory
	trustedBlock trustedblock.Memory
	workload     workload.Memory
	volumes      volumes.Memory
	treasuryCopy treasurycopy.Memory
	addons       addons.Memory

	// progress is what the current wait has reached.
	progress progressLog
	// grace is since when the problems that may pass have lasted.
	grace problem.Grace
	// failing is set while reconciles fail.
	failing failureStreak
	// terminations is when the container of each node has last ended, by pod, as far as that is logged.
	terminations map[string]time.Time
	// versionsPruned means that the API server dropped the versions from the last status, because its CRD is older.
	versionsPruned bool
	// carryOver is what the last decision has left for the next one.
	carryOver carryOver
	// reasons are the current label values of the condition metric, by condition type.
	reasons map[string]string
	// deliveryStates are those of the metric of exports and webhooks, and deskStates those of desks, by component.
	deliveryStates, deskStates map[string]string
	// declaredPods is how many pods have a series in the metric of declared pods.
	declaredPods int32
}

// memoryOf is the memory of a network. Only the map needs the lock: no two reconciles of one network run concurrently.
func (r *Reconciler) memoryOf(n *v1alpha1.PoSNetwork) *memory {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := client.ObjectKeyFromObject(n)
	m := r.memories[name]
	if m != nil && m.uid == n.UID {
		return m
	}
	if m != nil {
		forgetMetrics(name) // the network was replaced by another of the same name
	}
	if r.memories == nil {
		r.memories = map[types.NamespacedName]*memory{}
	}
	m = &memory{uid: n.UID}
	r.memories[name] = m
	return m
}

// forget drops what is kept of a deleted network, and reports whether the network was known.
func (r *Reconciler) forget(name types.NamespacedName) (known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, known = r.memories[name]
	delete(r.memories, name)
	forgetMetrics(name)
	return known
}

// PodDeleted takes the last state of a pod that was removed from the API. A reconcile cannot see that state, and it
// shows whether the kubelet has confirmed the end of the node. Any goroutine may call it.
func (r *Reconciler) PodDeleted(pod *corev1.Pod) {
	r.endedPods.Record(pod, r.Now())
	statuslog.DeletedPod(r.logger(pod.Namespace, pod.Labels[desired.NetworkLabel]), pod)
}
