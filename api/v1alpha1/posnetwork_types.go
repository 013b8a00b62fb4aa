package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PoSNetwork is one proof-of-stake network: a chain, its validators and the objects that run them.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.validators.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:path=posnetworks,singular=posnetwork,shortName=posnet;posnets,categories=all
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`,description="Whether the network runs as declared"
// +kubebuilder:printcolumn:name="Validators",type=string,JSONPath=`.status.readyValidators`,description="Pods that vote, of those wanted"
// +kubebuilder:printcolumn:name="Online Stake",type=string,JSONPath=`.status.onlineShare`,description="Share of stake whose validators are online"
// +kubebuilder:printcolumn:name="Height",type=integer,JSONPath=`.status.height`,description="Height of the chain when status was last written"
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.reason`,description="What needs attention or is in progress: a heading of docs/troubleshooting.md"
// +kubebuilder:printcolumn:name="FaultTolerant",type=string,JSONPath=`.status.conditions[?(@.type=="FaultTolerant")].status`,description="Whether the chain would survive one more failure"
// +kubebuilder:printcolumn:name="Height Age",type=date,JSONPath=`.status.heightTime`,description="When the height was read: empty blocks are counted only every five minutes"
// +kubebuilder:printcolumn:name="Backup",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="BackedUp")].reason`,description="BackedUp, or why the chain is not: a heading of docs/troubleshooting.md"
// +kubebuilder:printcolumn:name="Books",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="BooksCurrent")].reason`,description="Current, or why an export or a webhook is not: a heading of docs/troubleshooting.md"
// +kubebuilder:printcolumn:name="Chain",type=string,priority=1,JSONPath=`.status.chainID`,description="Name of the chain"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Warning",type=string,JSONPath=`.status.warning`,description="What is declared beside the chain, and fails or needs a look: see docs/troubleshooting.md#warnings"
// +kubebuilder:printcolumn:name="Version",type=string,priority=1,JSONPath=`.status.nodeVersions`,description="Versions that the nodes report"
// +kubebuilder:printcolumn:name="Image",type=string,priority=1,JSONPath=`.status.image`,description="Image in the nodes' pod template"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name of a PoSNetwork has at most 40 characters: the names of its pods and services are made from it and may not exceed 63"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name of a PoSNetwork is made of lower-case letters, digits and dashes, and starts with a letter: services are named after it"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.chainID) || (has(oldSelf.spec.chainID) ? self.spec.chainID == oldSelf.spec.chainID : has(oldSelf.status.chainID) && self.spec.chainID == oldSelf.status.chainID)",message="chainID is part of the genesis and cannot change: make a new PoSNetwork for a new chain",fieldPath=".spec.chainID"
// +kubebuilder:validation:XValidation:rule="has(self.spec.chainID) || !has(oldSelf.spec.chainID) || oldSelf.spec.chainID.startsWith(self.metadata.name + '.')",message="chainID is part of the genesis and cannot change: make a new PoSNetwork for a new chain",fieldPath=".spec.chainID"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.join) || self.spec.join.invitation != self.metadata.name + '-genesis'",message="this ConfigMap is the operator's own: give the invitation another name",fieldPath=".spec.join.invitation"
type PoSNetwork struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec declares the network.
	Spec PoSNetworkSpec `json:"spec"`

	// status is the state that the operator last observed. For live figures, use the metrics.
	// +kubebuilder:default={observedGeneration:-1}
	Status PoSNetworkStatus `json:"status,omitempty"`
}

// PoSNetworkList is a list of networks.
//
// +kubebuilder:object:root=true
type PoSNetworkList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PoSNetwork `json:"items"`
}

// PoSNetworkSpec declares a network. Everything has a default: `spec: {}` is a network of four equal validators.
//
// +kubebuilder:validation:XValidation:rule="(has(self.allocations) ? size(self.allocations) : 0) == (has(oldSelf.allocations) ? size(oldSelf.allocations) : 0)",message="allocations are opening balances of the genesis and cannot change: send a transfer instead",fieldPath=".allocations"
// +kubebuilder:validation:XValidation:rule="has(self.validators.keysSecretRef) == has(oldSelf.validators.keysSecretRef) && (!has(self.validators.keysSecretRef) || self.validators.keysSecretRef == oldSelf.validators.keysSecretRef)",message="keysSecretRef cannot change after creation: the genesis holds the keys it brought",fieldPath=".validators"
// +kubebuilder:validation:XValidation:rule="has(self.join) || has(self.peering) || double(self.validators.stake) > 0.0 || (has(self.validators.overrides) && self.validators.overrides.exists(o, double(o.stake) > 0.0))",message="at least one validator needs stake: otherwise no validator can forge the first block",fieldPath=".validators"
// +kubebuilder:validation:XValidation:rule="has(self.join) == has(oldSelf.join)",message="join cannot change after creation: delete the PoSNetwork and create it again",fieldPath=".join"
// +kubebuilder:validation:XValidation:rule="!has(self.join) || !(has(self.chainID) || self.faucet.enabled || (has(self.allocations) && size(self.allocations) > 0))",message="join excludes chainID, allocations and faucet: the genesis comes from the invitation",fieldPath=".join"
type PoSNetworkSpec struct {
	// image is the container image of the nodes.
	// +kubebuilder:default={}
	Image ImageSpec `json:"image,omitempty"`

	// chainID is the name of the chain: 1 to 63 lower-case letters, digits, dots and dashes. Default: that of the stored
	// genesis, or "<name>.<namespace>" of the PoSNetwork for a new chain. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$`
	ChainID string `json:"chainID,omitempty"`

	// join makes this network one of several owners of a chain. Its genesis comes from an invitation, so params and treasury
	// are ignored. Set it at creation.
	Join *JoinSpec `json:"join,omitempty"`

	// peering lets other owners reach some pods, through Services "<name>-peer-<ordinal>" (TCP). A network that only joins needs none.
	// Changing it restarts nothing.
	Peering *PeeringSpec `json:"peering,omitempty"`

	// owner is the name under which other nodes list these validators. It is not verified.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Owner string `json:"owner,omitempty"`

	// private makes the nodes serve the chain only to its validators and their guests, and makes the API require a token.
	// Changing it restarts the pods, one by one. Default: true for a chain that the operator begins. A chain that exists,
	// also in an invitation, an archive or on old volumes, stays as it is, so only false opens a private network.
	Private *bool `json:"private,omitempty"`

	// guests are the peer ids of the newcomers and followers that this network admits to a private chain. The operator
	// adds the network's own pods; together they can be 256. Changing it restarts nothing.
	// +kubebuilder:validation:MaxItems=255
	// +kubebuilder:validation:items:MaxLength=52
	// +kubebuilder:validation:items:Pattern=`^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$`
	// +listType=set
	Guests []string `json:"guests,omitempty"`

	// validators declares the validator pods and their stake.
	// +kubebuilder:default={}
	Validators ValidatorsSpec `json:"validators,omitempty"`

	// params are the initial rules of the chain, stored in its genesis. All of these fields are immutable. To change the rules of a
	// running chain, use `posnet tx decide`; the spec keeps the initial values.
	// +kubebuilder:default={}
	Params ParamsSpec `json:"params,omitempty"`

	// initialProtocol has no effect: a new chain begins with the newest version of the protocol that its pods support, and
	// one that exists keeps its version.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=3
	InitialProtocol int64 `json:"initialProtocol,omitempty"`

	// upgrade moves the chain to a newer version of the protocol while it runs.
	Upgrade *UpgradeSpec `json:"upgrade,omitempty"`

	// recovery continues a chain that has lost its quorum permanently: see docs/recovery.md. Setting it restarts nothing.
	// Removing it undoes nothing: the pods keep a record that they have adopted, and new pods get it too.
	Recovery *RecoverySpec `json:"recovery,omitempty"`

	// backup keeps every block and snapshots of the state in a bucket or a volume: see docs/backup.md. Setting it restarts no validator.
	Backup *BackupSpec `json:"backup,omitempty"`

	// exports keep the entries and balances in PostgreSQL: see docs/export.md. A change restarts no validator, and removing
	// one leaves its database as it is.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=name
	Exports []ExportSpec `json:"exports,omitempty"`

	// webhooks post each entry to an application: see docs/webhooks.md. A change restarts no validator. Removing one keeps the
	// volume with its position, so it continues there if you declare it again.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	Webhooks []WebhookSpec `json:"webhooks,omitempty"`

	// desks let people approve payments in a browser: see docs/desk.md. A change restarts no validator. Removing one keeps
	// the volume with its requests, and its tokens.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=name
	Desks []DeskSpec `json:"desks,omitempty"`

	// restore fills empty volumes from a backup, instead of beginning a new chain: see docs/backup.md#restore. The chain
	// then continues with a recovery. It acts once, and may stay in the spec afterwards.
	Restore *RestoreSpec `json:"restore,omitempty"`

	// allocations are the opening balances of additional accounts. Immutable.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:XValidation:rule="size(self + oldSelf) == size(self)",message="allocations are opening balances of the genesis and cannot change: send a transfer instead"
	// +listType=map
	// +listMapKey=address
	Allocations []Allocation `json:"allocations,omitempty"`

	// treasury is the operator's account (Secret "<name>-treasury"), which stakes to the validators. Immutable.
	// +kubebuilder:default={}
	Treasury TreasurySpec `json:"treasury,omitempty"`

	// faucet is an account for handing out tokens on test networks (Secret "<name>-faucet"). Immutable.
	// +kubebuilder:default={}
	Faucet FaucetSpec `json:"faucet,omitempty"`

	// storage configures the volume of each node.
	// +kubebuilder:default={}
	Storage StorageSpec `json:"storage,omitempty"`

	// resources of the node container. There is no default CPU limit, because a throttled validator misses votes.
	Resources *ResourcesSpec `json:"resources,omitempty"`

	// scheduling is where pods may run.
	// +kubebuilder:default={}
	Scheduling SchedulingSpec `json:"scheduling,omitempty"`

	// service is how the API is exposed: Service "<name>-api", port 8050, ready pods only.
	// +kubebuilder:default={}
	Service ServiceSpec `json:"service,omitempty"`

	// api configures access to the HTTP API.
	// +kubebuilder:default={}
	API APISpec `json:"api,omitempty"`

	// accountNames are the names that this network's explorer shows instead of addresses, to everyone who can open it.
	// They are not stored on the chain. Running nodes apply a change within two minutes, without a restart.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=map
	// +listMapKey=address
	AccountNames []AccountName `json:"accountNames,omitempty"`

	// watchedAccounts are the accounts whose POS the nodes report as metrics, so that an alert fires before they cannot pay
	// fees. Running nodes apply a change within two minutes, without a restart. They log and ignore an address with a typing error.
	// +kubebuilder:validation:MaxItems=100
	// +listType=set
	WatchedAccounts []AccountAddress `json:"watchedAccounts,omitempty"`

	// networkPolicy limits access to the pods, where the cluster's network enforces it.
	// +kubebuilder:default={}
	NetworkPolicy NetworkPolicySpec `json:"networkPolicy,omitempty"`

	// telemetry adds annotations for monitoring systems.
	// +kubebuilder:default={}
	Telemetry TelemetrySpec `json:"telemetry,omitempty"`

	// logLevel of the nodes. Default info. Running nodes apply a change within two minutes.
	// +kubebuilder:validation:Enum=debug;info;warn;error
	// +kubebuilder:default=info
	LogLevel string `json:"logLevel,omitempty"`

	// stopped deletes all pods and keeps their data, for example overnight. When you unset it, the pods start and the chain resumes.
	Stopped bool `json:"stopped,omitempty"`

	// paused suspends reconciliation, for manual repairs. The chain continues. The operator only updates the status, and
	// records that the chain has begun and, with validators.keysSecretRef, where each validator votes.
	Paused bool `json:"paused,omitempty"`

	// metadata is added to every object of the network, such as pods and volume claims. Changing it restarts no validator.
	Metadata *MetadataSpec `json:"metadata,omitempty"`

	// podTemplate sets labels, annotations, environment variables, the ServiceAccount and the shutdown delay of the node pods.
	// Changing it restarts them, one by one.
	// +kubebuilder:default={}
	PodTemplate PodTemplateSpec `json:"podTemplate,omitempty"`
}

// ImageSpec names the container image of the nodes.
//
// +kubebuilder:validation:XValidation:rule="!has(self.repository) || !self.repository.endsWith('@sha256') || (has(self.tag) && self.tag.matches('^[a-f0-9]{64}$'))",message="tag must be the digest's 64 digits if repository ends in @sha256",fieldPath=".tag"
// +kubebuilder:validation:XValidation:rule="!has(self.repository) || !self.repository.matches(':[^/]*$') || (has(self.tag) && self.tag.startsWith('sha256:'))",message="the tag or digest belongs in spec.image.tag",fieldPath=".repository"
type ImageSpec struct {
	// repository of the image, including the registry. Default: the repository in status.defaultImage.
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.endsWith('@sha256') || !self.contains('@')",message="the tag or digest belongs in spec.image.tag"
	Repository string `json:"repository,omitempty"`

	// tag of the image, its digest ("sha256:…"), or both ("v1.2.3@sha256:…"). Default: the tag in status.defaultImage.
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:Pattern=`^([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(@sha256:[a-f0-9]{64})?|sha256:[a-f0-9]{64})$`
	Tag string `json:"tag,omitempty"`

	// pullPolicy: Always, IfNotPresent or Never. Default IfNotPresent.
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +kubebuilder:default=IfNotPresent
	PullPolicy string `json:"pullPolicy,omitempty"`

	// pullSecrets name Secrets of the same namespace for pulling from a private registry, at most 8.
	// +kubebuilder:validation:MaxItems=8
	// +listType=set
	PullSecrets []string `json:"pullSecrets,omitempty"`
}
