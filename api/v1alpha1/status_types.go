package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PoSNetworkStatus is what the operator last saw.
type PoSNetworkStatus struct {
	// observedGeneration is the metadata.generation that this status describes, or -1 before the first reconcile.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// conditions: Ready, Available, Progressing, Degraded, FaultTolerant, GenesisReady, StakeSynced, SpareStake, StorageSynced,
	// BackedUp, Reconciling, Stalled; ClientsReady with spec.api.clients; BooksCurrent with spec.exports or spec.webhooks;
	// DesksReady with spec.desks; CertificatesReady with spec.api.tlsSecret; DrainsProtected, StorageSufficient,
	// LedgerProtected and ProtocolCurrent while they are False.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// reason summarises the conditions. It names a problem or a change in progress, and is Stable if there is neither.
	// Then every validator to which the operator stakes is in the validator set and votes. Rehearsal and Held take the place
	// of Stable: see restore.
	Reason string `json:"reason,omitempty"`

	// warning names everything that the spec declares beside the chain, and that fails or needs a look, such as
	// "BackupFailing,DeskFailing". It is empty if there is nothing. See docs/troubleshooting.md#warnings.
	Warning string `json:"warning,omitempty"`

	// progress is set while the operator waits for something that has a deadline.
	Progress *ProgressStatus `json:"progress,omitempty"`

	// chainID of the chain.
	ChainID string `json:"chainID,omitempty"`

	// genesisHash identifies the chain, 64 hexadecimal digits. Once set it never changes.
	GenesisHash string `json:"genesisHash,omitempty"`

	// treasury is the address of the operator's account. It stays the same when the account's keys are replaced.
	Treasury string `json:"treasury,omitempty"`

	// fingerprint of the invitation in use. Compare it with the one that the inviter sees.
	Fingerprint string `json:"fingerprint,omitempty"`

	// image in the pod template of the StatefulSet. It differs from the spec after a failed rollout or a manual change.
	Image string `json:"image,omitempty"`

	// defaultImage is the image that the operator ran when the network was created. Operator upgrades do not change it.
	DefaultImage string `json:"defaultImage,omitempty"`

	// nodeVersions lists the versions that the nodes last reported, such as "v1.2.0,v1.3.0" during an upgrade.
	NodeVersions string `json:"nodeVersions,omitempty"`

	// operatorVersion is the version of the operator that wrote this status.
	OperatorVersion string `json:"operatorVersion,omitempty"`

	// replicas is the number of validators, even while the network is stopped. It differs from the spec while scaling is refused.
	Replicas int32 `json:"replicas,omitempty"`

	// selector of the validator pods, for the scale subresource.
	Selector string `json:"selector,omitempty"`

	// readyValidators is the number of pods that vote, and of desired pods, such as "3/4". A pod outside of the validator set has no vote.
	ReadyValidators string `json:"readyValidators,omitempty"`

	// totalStake of the chain in POS.
	TotalStake POS `json:"totalStake,omitempty"`

	// onlineStake is the stake of the validators that are online.
	OnlineStake POS `json:"onlineStake,omitempty"`

	// onlineShare is onlineStake as a percentage of totalStake, rounded down.
	OnlineShare string `json:"onlineShare,omitempty"`

	// height of the chain. With the default poll interval, it is refreshed within 30 seconds of a transaction. While blocks
	// are empty, it is refreshed every 5 minutes, and whenever another status field changes. It falls if the chain is lost.
	Height int64 `json:"height,omitempty"`

	// heightTime is when height was read.
	HeightTime *metav1.Time `json:"heightTime,omitempty"`

	// highestBlock is the highest final block that the operator has recorded. It is refreshed with height, and falls only
	// with a recovery that accepts a loss. If the pods lose it, the network reports ChainLost.
	HighestBlock *BlockStatus `json:"highestBlock,omitempty"`

	// recovery is the newest record of spec.recovery that the pods were given.
	Recovery *RecoveryStatus `json:"recovery,omitempty"`

	// restore is set for a rehearsal, and while clients, desks, exports or webhooks wait after a restore.
	Restore *RestoreStatus `json:"restore,omitempty"`

	// backup is how far the archive of spec.backup reaches, about half a minute ago at most.
	Backup *BackupStatus `json:"backup,omitempty"`

	// clients are those of spec.api.clients.
	// +listType=map
	// +listMapKey=name
	Clients []ClientStatus `json:"clients,omitempty"`

	// exports are those of spec.exports.
	// +listType=map
	// +listMapKey=name
	Exports []DeliveryStatus `json:"exports,omitempty"`

	// webhooks are those of spec.webhooks.
	// +listType=map
	// +listMapKey=name
	Webhooks []DeliveryStatus `json:"webhooks,omitempty"`

	// desks are those of spec.desks.
	// +listType=map
	// +listMapKey=name
	Desks []DeskStatus `json:"desks,omitempty"`

	// protocol is the version of the chain's rules, and whether a newer one is available. It is refreshed with height.
	Protocol *ProtocolStatus `json:"protocol,omitempty"`

	// validators are the node pods by ordinal.
	// +listType=map
	// +listMapKey=ordinal
	Validators []ValidatorStatus `json:"validators,omitempty"`

	// owners of the chain's validators, if any node has an owner's name.
	// +listType=atomic
	Owners []OwnerStatus `json:"owners,omitempty"`
}

// BlockStatus identifies a final block.
type BlockStatus struct {
	// height of the block.
	Height int64 `json:"height"`

	// hash of the block, if it is known.
	Hash string `json:"hash,omitempty"`

	// replaced means that the pods have another block at this height.
	Replaced bool `json:"replaced,omitempty"`
}

// ProgressStatus is when a wait last made progress. It lets the deadline survive a restart of the operator.
type ProgressStatus struct {
	// time of the last progress, accurate to a minute. Five minutes later, the network is Degraded.
	Time metav1.Time `json:"time"`

	// digest identifies the state that was reached then. Its format may change.
	Digest string `json:"digest"`
}

// ProtocolStatus is about versions of the protocol: the rules of a chain, which do not depend on the image alone.
type ProtocolStatus struct {
	// version that the chain has.
	Version int64 `json:"version"`

	// message explains how to upgrade, if the pods support a newer version.
	// +kubebuilder:validation:MaxLength=512
	Message string `json:"message,omitempty"`
}

// ValidatorStatus is one node pod.
type ValidatorStatus struct {
	// ordinal of the pod.
	Ordinal int32 `json:"ordinal"`

	// address of the node's account.
	Address string `json:"address,omitempty"`

	// lostAddress is the address that the pod had before it lost its volume. It is shown until the successor votes and that
	// address has no stake.
	LostAddress string `json:"lostAddress,omitempty"`

	// peerID of the node, which another owner lists to admit it. It is set only on a private network.
	PeerID string `json:"peerID,omitempty"`

	// stake with which the validator votes.
	Stake POS `json:"stake,omitempty"`

	// share of all stake in percent, with two decimals.
	Share string `json:"share,omitempty"`

	// firstHeight is the height from which the pod has every block: 1, or more after pruning or a join by snapshot. While the pod
	// is down, it is the last known value.
	FirstHeight int64 `json:"firstHeight,omitempty"`

	// version of the node's program.
	Version string `json:"version,omitempty"`

	// state: Pending (no running pod), Unreachable, or what the node reports: AwaitingGenesis, Starting, CatchingUp, Running, Stopped.
	State string `json:"state,omitempty"`

	// message is why the pod does not run or does not vote, if known.
	// +kubebuilder:validation:MaxLength=512
	Message string `json:"message,omitempty"`
}

// States of a validator in status in addition to those that a node reports.
const (
	StatePending     = "Pending"
	StateUnreachable = "Unreachable"
)
