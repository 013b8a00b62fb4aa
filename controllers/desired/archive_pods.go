package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ArchiveLabel is "true" on the pods to which [ArchiveService] leads. The operator sets it on running pods and not in
// their template, so no pod restarts for it, and a pod with a new volume does not inherit it.
const ArchiveLabel = v1alpha1.Group + "/archive"

// ArchiveServiceName is the Service of the pods that keep all blocks.
func ArchiveServiceName(name string) string { return name + "-archive" }

// ArchiveService leads to the HTTP API of the ready pods with [ArchiveLabel], within the cluster.
func ArchiveService(n *v1alpha1.PoSNetwork) *corev1.Service {
	s := service(n, ArchiveServiceName(n.Name), corev1.ServiceSpec{
		Type:  corev1.ServiceTypeClusterIP,
		Ports: []corev1.ServicePort{port("api", corev1.ProtocolTCP, APIPort)},
	})
	s.Spec.Selector[ArchiveLabel] = "true"
	return s
}
