package companion

import (
	"fmt"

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

// minMemoryLimit is far below what posnet needs to start. A smaller limit has the wrong unit, such as 128m for 128Mi.
const minMemoryLimit = 4 << 20

// memoryLimitFault is why a container certainly cannot start with its memory limit; empty if it may.
func memoryLimitFault(resources corev1.ResourceRequirements) string {
	limit := resources.Limits.Memory()
	if limit.IsZero() || limit.CmpInt64(minMemoryLimit) > 0 {
		return ""
	}
	return fmt.Sprintf("no pod can start with a memory limit of %s: write it like 128Mi", limit)
}
