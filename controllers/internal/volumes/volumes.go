// Package volumes creates and enlarges the volume claims of the validators, and retains and marks the volumes of a network.
// It reports volumes that fill, keys that are about to be lost with one, and those that an earlier chain has left. It also
// replaces a validator whose machine is gone.
package volumes

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators  *view.Validators
	Chain       *view.Chain
	Check       view.ChainCheck
	Volumes     map[int32]*corev1.PersistentVolume
	Treasury    chain.Address
	Params      *chain.Params
	Account     *chainclient.Account
	TreasuryKey *keys.PrivateKey
	Rehearsal   bool
	Restoring   bool // the pods fill their volumes from a backup

	// Begun is the hash of the genesis, once its chain has had a block.
	Begun string
	// AwaitsRestoredChain holds from the start of a restore until its chain runs.
	AwaitsRestoredChain bool
	Recovery            recovering.State
	InvitedRecords      *recovery.List
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// growing is since when volume claims grow, by name.
	growing map[string]time.Time
	// refusedGrowth is the last growth of a volume that the API server has refused.
	refusedGrowth refusedGrowth
	// triedGrowth is the last dry run of one, without a size; its why is empty if it was accepted.
	triedGrowth refusedGrowth
	// policies are the volumes whose reclaim policy was checked lately, by the name of their claim.
	policies map[string]checkedPolicy
}

// Syncer writes the volume claims of a network.
type Syncer struct {
	Objects *kube.Objects
	Now     func() time.Time
	Memory  *Memory
}
