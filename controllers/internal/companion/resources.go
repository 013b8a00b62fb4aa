package companion

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// within returns the requests and limits of a container. The limits of nodes satisfy a quota that demands some.
func (r Resources) within(ofNodes corev1.ResourceList) corev1.ResourceRequirements {
	requests, limits := corev1.ResourceList{}, corev1.ResourceList{}
	set := func(name corev1.ResourceName, request, limit resource.Quantity) {
		requests[name] = request
		if limit.IsZero() {
			return
		}
		limits[name] = limit
		if limit.Cmp(request) < 0 {
			requests[name] = limit
		}
	}

	memoryLimit := r.MemoryLimit
	if memoryLimit.IsZero() {
		memoryLimit = ofNodes[corev1.ResourceMemory]
	}
	set(corev1.ResourceCPU, r.CPU, ofNodes[corev1.ResourceCPU])
	set(corev1.ResourceMemory, r.Memory, memoryLimit)
	return corev1.ResourceRequirements{Requests: requests, Limits: limits}
}
