package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Retention is what happens to data when the PoSNetwork is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete
type Retention string

const (
	// RetainData keeps volumes, genesis, treasury and faucet; a PoSNetwork of the same name takes them up again.
	RetainData Retention = "Retain"
	// DeleteData removes them with the PoSNetwork.
	DeleteData Retention = "Delete"
)

// StorageSpec is the volume of each node, and how much of the chain is kept on it.
//
// +kubebuilder:validation:XValidation:rule="!has(self.maxSize) || !has(self.size) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0",message="storage.maxSize must be at least storage.size",fieldPath=".maxSize"
// +kubebuilder:validation:XValidation:rule="!has(self.size) || quantity(string(self.size)).isGreaterThan(quantity('0'))",message="storage.size is more than 0",fieldPath=".size"
type StorageSpec struct {
	// size of each node's volume. Default 10Gi. A larger size expands existing volumes if the storage class allows it. Volumes never
	// shrink: a smaller size sets the condition StorageSynced to False.
	// +kubebuilder:default="10Gi"
	Size *resource.Quantity `json:"size,omitempty"`

	// maxSize enables automatic expansion up to this size. All volumes grow by 50 % when one is more than 80 % full or will be full within
	// a day.
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// keepBlocks is the number of recent blocks that each node always keeps. A node prunes older blocks when its volume is 70 % full.
	// With spec.backup, it prunes only those that the backup has. Without one, it deletes their only copy. Default: 100 with
	// spec.backup, and otherwise all blocks stay. Changing it restarts nothing.
	// +kubebuilder:validation:Minimum=100
	KeepBlocks *int64 `json:"keepBlocks,omitempty"`

	// archives is how many validators, from ordinal 0 on, keep all blocks. Their volumes grow with the chain. Default 0. Changing
	// it restarts nothing. The Service "<name>-archive" leads to these archive pods. Use at least 2, so that one can refill the other.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=200
	Archives int32 `json:"archives,omitempty"`

	// storageClassName of the volumes. Default: the cluster's default class. A change applies only to new volumes.
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// accessMode of the volumes. ReadWriteOncePod prevents two pods from using the same keys. Use ReadWriteOnce only if the storage
	// requires it. Default ReadWriteOncePod. A change applies only to new volumes.
	// +kubebuilder:validation:Enum=ReadWriteOncePod;ReadWriteOnce
	// +kubebuilder:default=ReadWriteOncePod
	AccessMode string `json:"accessMode,omitempty"`

	// retention decides whether volumes, genesis, treasury and faucet are kept when the PoSNetwork is deleted. With Retain, the
	// PersistentVolumes also outlive their claims and the namespace, until you delete them. Default Retain. After a change, wait
	// for the condition StorageSynced before you delete the network.
	// +kubebuilder:default=Retain
	Retention Retention `json:"retention,omitempty"`
}

// ResourcesSpec are requests and limits of the node container, by resource name ("cpu", "memory", …).
type ResourcesSpec struct {
	// requests of each pod. Default, if spec.resources is omitted: 100m CPU and 128Mi memory.
	// +kubebuilder:validation:MaxProperties=16
	Requests map[string]resource.Quantity `json:"requests,omitempty"`

	// limits of each pod. The node uses an eighth of its memory limit as a cache, so raise the limit for chains with many accounts.
	// Default: 512Mi memory, or the memory request if that is higher. "0" means no limit.
	// +kubebuilder:validation:MaxProperties=16
	Limits map[string]resource.Quantity `json:"limits,omitempty"`
}

// SchedulingSpec is where pods may run.
type SchedulingSpec struct {
	// nodeSelector: labels a machine must have.
	// +kubebuilder:validation:MaxProperties=32
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// tolerations let pods onto tainted machines.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	Tolerations []Toleration `json:"tolerations,omitempty"`

	// affinity as in a pod's spec.affinity; unknown fields are refused. Default: validators prefer different machines.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	Affinity *runtime.RawExtension `json:"affinity,omitempty"`

	// topologySpread spreads the pods over the values of a machine label. Default: over zones, where the scheduler can.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	TopologySpread []TopologySpread `json:"topologySpread,omitempty"`

	// priorityClassName of the pods. Default: none.
	// +kubebuilder:validation:MaxLength=253
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// schedulerName of the scheduler that places the pods. Default: the cluster's own.
	// +kubebuilder:validation:MaxLength=253
	SchedulerName string `json:"schedulerName,omitempty"`

	// runtimeClassName of the pods, such as a sandbox. Default: none.
	// +kubebuilder:validation:MaxLength=253
	RuntimeClassName string `json:"runtimeClassName,omitempty"`
}

// Toleration tolerates a taint; the fields are those of a pod's toleration.
type Toleration struct {
	// key of the taint; empty tolerates every key.
	Key string `json:"key,omitempty"`

	// operator: Equal or Exists. Default Equal.
	// +kubebuilder:validation:Enum=Equal;Exists
	Operator string `json:"operator,omitempty"`

	// value of the taint, with Equal.
	Value string `json:"value,omitempty"`

	// effect: NoSchedule, PreferNoSchedule or NoExecute; empty tolerates all.
	// +kubebuilder:validation:Enum="";NoSchedule;PreferNoSchedule;NoExecute
	Effect string `json:"effect,omitempty"`

	// tolerationSeconds: how long NoExecute is tolerated. Default: without limit.
	TolerationSeconds *int64 `json:"tolerationSeconds,omitempty"`
}

// TopologySpread keeps the number of pods per value of a machine label even.
type TopologySpread struct {
	// topologyKey is the machine label, such as "topology.kubernetes.io/zone".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	TopologyKey string `json:"topologyKey"`

	// maxSkew is the maximum difference in the number of pods between two topology domains, such as zones. Default 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:default=1
	MaxSkew int32 `json:"maxSkew,omitempty"`

	// whenUnsatisfiable: DoNotSchedule or ScheduleAnyway. Default ScheduleAnyway.
	// +kubebuilder:validation:Enum=DoNotSchedule;ScheduleAnyway
	// +kubebuilder:default=ScheduleAnyway
	WhenUnsatisfiable string `json:"whenUnsatisfiable,omitempty"`
}

// ServiceSpec is how the API is exposed.
//
// +kubebuilder:validation:XValidation:rule="!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'",message="externalTrafficPolicy needs type NodePort or LoadBalancer",fieldPath=".externalTrafficPolicy"
// +kubebuilder:validation:XValidation:rule="self.type == 'LoadBalancer' || !(has(self.loadBalancerClass) || has(self.loadBalancerSourceRanges))",message="loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer",fieldPath=".type"
// +kubebuilder:validation:XValidation:rule="self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) ? has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass : !has(oldSelf.loadBalancerClass))",message="Kubernetes cannot change the class of a load balancer: set type to ClusterIP first",fieldPath=".loadBalancerClass"
type ServiceSpec struct {
	// type of the Service: ClusterIP, NodePort or LoadBalancer. Default ClusterIP.
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	// +kubebuilder:default=ClusterIP
	Type string `json:"type,omitempty"`

	// externalTrafficPolicy of the Service. Local keeps the addresses of clients, so that each has its own rate limit, but
	// only machines with a ready pod accept connections. Default: Cluster, with which a node sees a machine's address.
	// +kubebuilder:validation:Enum=Cluster;Local
	ExternalTrafficPolicy string `json:"externalTrafficPolicy,omitempty"`

	LoadBalancerOptions `json:",inline"`

	// annotations of the Service, for load balancers and external DNS.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// NetworkPolicySpec limits access to the pods.
type NetworkPolicySpec struct {
	// enabled creates a NetworkPolicy. It opens the peer port to pods of this network, the API as apiFrom says, and the private port (metrics,
	// logs) to the namespaces in metricsFrom. With spec.peering, the peer port also accepts TCP from everyone. Default true.
	// +kubebuilder:default=true
	Enabled *bool `json:"enabled,omitempty"`

	// metricsFrom selects the namespaces whose pods may read metrics. Default: all namespaces of the cluster.
	MetricsFrom *metav1.LabelSelector `json:"metricsFrom,omitempty"`

	// apiFrom lists who may reach the API and the desks. The network's own pods and the operator always reach the API,
	// and an empty list admits only those. Default: everyone.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	APIFrom *[]PolicyPeer `json:"apiFrom,omitempty"`

	// egress allows the connections that nodes need, and denies all others unless another policy allows them. Set it, at least to {},
	// in a namespace that denies egress. DNS stays open to every address, and peers on all ports.
	// Default: the policy neither allows nor denies egress.
	Egress *EgressSpec `json:"egress,omitempty"`
}

// TelemetrySpec adds annotations for monitoring systems.
type TelemetrySpec struct {
	// datadog adds autodiscovery annotations, unified service tags and DD_* environment to the pods.
	// +kubebuilder:default={}
	Datadog DatadogSpec `json:"datadog,omitempty"`
}

// DatadogSpec is for the Datadog agent; without one the annotations and labels do nothing.
type DatadogSpec struct {
	// enabled adds them. Default true.
	// +kubebuilder:default=true
	Enabled *bool `json:"enabled,omitempty"`

	// env is the unified service tag "env". Default: that of the agent.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$`
	Env string `json:"env,omitempty"`

	// service is the unified service tag "service". Default "posnet".
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$`
	// +kubebuilder:default=posnet
	Service string `json:"service,omitempty"`

	// version is the unified service tag "version". Default: the tag of the image.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$`
	Version string `json:"version,omitempty"`

	// extraMetrics are sent in addition to those that the dashboard and monitors use. Name them as /metrics does, such as
	// posnet_http_requests_total, and histograms without _bucket. Datadog bills them as custom metrics.
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MaxLength=128
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9_]*$`
	// +listType=set
	ExtraMetrics *[]string `json:"extraMetrics,omitempty"` // a pointer keeps the released struct comparable
}

// MetadataSpec is metadata for every object of the network; what the operator sets itself wins.
type MetadataSpec struct {
	// labels to add.
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// annotations to add.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// EnvVar is an environment variable.
type EnvVar struct {
	// name of the variable. For the pods of nodes, every flag of `posnet node` has one, such as POSNET_CACHE_MIB.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// value of the variable.
	// +kubebuilder:validation:MaxLength=4096
	Value string `json:"value,omitempty"`
}

// PodTemplateSpec adds to the node pods; what the operator sets itself wins.
type PodTemplateSpec struct {
	// labels to add.
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// annotations to add.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`

	// env are further environment variables of the node container.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Env []EnvVar `json:"env,omitempty"`

	// serviceAccountName is an existing ServiceAccount for all pods of the network that name no other. Its token for the
	// Kubernetes API is not mounted. Default: one with the network's name, which the operator creates.
	ServiceAccountName ObjectName `json:"serviceAccountName,omitempty"`

	// shutdownDelaySeconds is how long a deleted pod continues to answer, so that load balancers can stop sending requests to it.
	// The grace period grows by the same time. Default 5.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=300
	ShutdownDelaySeconds *int32 `json:"shutdownDelaySeconds,omitempty"`
}
