package view

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/desired"
)

// PredecessorState is what is known of the process that last signed with a pod's keys, on another volume.
type PredecessorState int

// The states of a predecessor.
const (
	PredecessorUnknown PredecessorState = iota // it may still run
	PredecessorEnding                          // it will have ended after some time
	PredecessorEnded
)

// SignerRecords is the value of desired.SignersAnnotation.
type SignerRecords struct {
	// Network is the UID of the PoSNetwork. One that is restored from a backup knows nothing of the original's pods.
	Network    types.UID              `json:"network"`
	Validators map[int32]SignerRecord `json:"validators"`
}

// SignerRecord is the last place where the keys of a validator may have signed.
type SignerRecord struct {
	Claim   types.UID `json:"claim"`
	Pod     types.UID `json:"pod"`
	Machine string    `json:"machine"`
	// Permission is set from when the node may resume until it is seen to vote.
	Permission ResumePermission `json:"permission,omitzero"`
}

// ResumePermission lets one process sign above a height. A node ignores a permission that is older than its process.
type ResumePermission struct {
	Above   uint64      `json:"above"`
	Process string      `json:"process"`
	Time    metav1.Time `json:"time"`
}

// SignerRecords returns the stored records by ordinal; nil if there are none of this network.
func (cl *Cluster) SignerRecords() map[int32]SignerRecord {
	stored := GenesisRecord[SignerRecords](cl.Genesis, desired.SignersAnnotation)
	if stored.Network != cl.Network.UID {
		return nil
	}
	return stored.Validators
}
