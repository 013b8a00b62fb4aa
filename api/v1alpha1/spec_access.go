package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// LoadBalancerOptions are the settings of a Service of type LoadBalancer.
type LoadBalancerOptions struct {
	// loadBalancerClass selects the controller that provides the load balancer. Default: that of the cloud. As in a Service, it can
	// change only together with the type.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// loadBalancerSourceRanges are the CIDR ranges from which the load balancer accepts connections, if it supports this. Default: all.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=49
	// +kubebuilder:validation:items:Format=cidr
	// +listType=set
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`
}

// PolicyPeer selects pods or addresses, as a peer of a NetworkPolicy does.
//
// +kubebuilder:validation:XValidation:rule="has(self.ipBlock) != (has(self.namespaceSelector) || has(self.podSelector))",message="set either ipBlock, or one or both of namespaceSelector and podSelector"
type PolicyPeer struct {
	// namespaceSelector selects namespaces. Default: the network's own.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`

	// podSelector selects pods in those namespaces. Default: all.
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`

	// ipBlock selects addresses, such as those of a load balancer or of clients outside the cluster. "except" is
	// not supported.
	IPBlock *IPBlock `json:"ipBlock,omitempty"`
}

// IPBlock is a range of IP addresses.
type IPBlock struct {
	// cidr is the range, such as 203.0.113.0/24.
	// +kubebuilder:validation:MaxLength=49
	// +kubebuilder:validation:Format=cidr
	CIDR string `json:"cidr"`
}

// EgressSpec is where the pods may connect to.
type EgressSpec struct {
	// peers are the nodes of other owners, on all TCP and UDP ports. An empty list is refused. Default: every address
	// if spec.join or spec.peering is set, otherwise none.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	Peers []PolicyPeer `json:"peers,omitempty"`
}
