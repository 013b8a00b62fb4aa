package v1alpha1

// JoinSpec names the chain that a network joins.
type JoinSpec struct {
	// invitation is the name of the ConfigMap that `posnet invite` wrote, in this namespace. You can apply it later, and delete it after
	// the join. A newer one changes only the peers and the trusted block.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Invitation string `json:"invitation"`
}

// PeeringSpec is how the nodes of other owners reach this network.
//
// +kubebuilder:validation:XValidation:rule="self.type != 'NodePort' || has(self.host)",message="host is required with NodePort",fieldPath=".host"
// +kubebuilder:validation:XValidation:rule="self.type != 'LoadBalancer' || !has(self.host) || self.pods == 1 || self.host.contains('{ordinal}')",message="host needs {ordinal} with several load balancers",fieldPath=".host"
// +kubebuilder:validation:XValidation:rule="!has(self.externalTrafficPolicy) || self.externalTrafficPolicy != 'Local' || self.type != 'NodePort' || self.pods == 1 || !has(self.host) || self.host.contains('{ordinal}')",message="externalTrafficPolicy Local needs {ordinal} in host with several node ports",fieldPath=".externalTrafficPolicy"
// +kubebuilder:validation:XValidation:rule="self.type == 'LoadBalancer' || !(has(self.loadBalancerClass) || has(self.loadBalancerSourceRanges))",message="loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer",fieldPath=".type"
// +kubebuilder:validation:XValidation:rule="self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) ? has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass : !has(oldSelf.loadBalancerClass))",message="Kubernetes cannot change the class of a load balancer: remove spec.peering first",fieldPath=".loadBalancerClass"
type PeeringSpec struct {
	// type of the Services. Required.
	// +kubebuilder:validation:Enum=LoadBalancer;NodePort
	Type string `json:"type"`

	// pods is how many pods get a Service, from ordinal 0. Default 2.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=200
	// +kubebuilder:default=2
	Pods int32 `json:"pods,omitempty"`

	// host is the name or IP address that others dial, without a port. "{ordinal}" stands for the pod's ordinal. Default: the address of
	// the load balancer.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^(([a-z0-9]|\{ordinal\})+([-.]+([a-z0-9]|\{ordinal\})+)*|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]+)$`
	Host string `json:"host,omitempty"`

	// externalTrafficPolicy of the Services. Local keeps the addresses of peers, which nodes use to limit connections. With
	// Local and NodePort, host must lead to the machine that runs the pod. Default: Cluster.
	// +kubebuilder:validation:Enum=Cluster;Local
	ExternalTrafficPolicy string `json:"externalTrafficPolicy,omitempty"`

	LoadBalancerOptions `json:",inline"`

	// annotations of the Services. Values can contain "{ordinal}".
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`

	// services fixes the addresses of the Services: the first entry is for pod 0, the second for pod 1, and so on.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	Services []PeeringServiceSpec `json:"services,omitempty"`
}

// PeeringServiceSpec fixes the address at which other owners reach one pod.
type PeeringServiceSpec struct {
	// port that others dial: the node port with NodePort, else the port of the load balancer. Default: 8010 on a load balancer.
	// Kubernetes chooses a node port, and the operator asks for the same one whenever it creates the Service again.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// loadBalancerIP is an address that you have reserved for the load balancer. Some clouds take it only as an annotation. It has no
	// effect with NodePort.
	// +kubebuilder:validation:MaxLength=45
	// +kubebuilder:validation:Pattern=`^([0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]+)$`
	LoadBalancerIP string `json:"loadBalancerIP,omitempty"`

	// annotations of this Service only. They replace those of spec.peering.annotations with the same key.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// OwnerStatus is one owner of validators.
type OwnerStatus struct {
	// name that its nodes claim; empty for validators without one.
	Name string `json:"name,omitempty"`

	// share of all stake in percent.
	Share string `json:"share"`

	// validators that it has in the set.
	Validators int32 `json:"validators"`

	// online is how many of them are online.
	Online int32 `json:"online"`
}
