package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ClusterDomainOf is the DNS domain in which nodes of this spec seek their peers; empty if the spec names none.
func ClusterDomainOf(pod *corev1.PodSpec) string {
	return ClusterDomainIn(nodeVariable(pod, peerServiceEnv))
}

// ClusterDomainIn is the DNS domain in an address of the form SERVICE.NAMESPACE.svc.DOMAIN.:PORT; empty for any other.
func ClusterDomainIn(address string) string {
	host, _, _ := strings.Cut(address, ":")
	labels := strings.SplitN(host, ".", 4) // by position, since a namespace may be named "svc" too
	if len(labels) < 4 || labels[2] != "svc" {
		return ""
	}
	return strings.TrimSuffix(labels[3], ".")
}
