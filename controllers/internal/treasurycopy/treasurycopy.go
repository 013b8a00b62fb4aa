// Package treasurycopy makes the treasury's key outlive its namespace whenever the validators' volumes do.
//
// It keeps a copy of the key in the operator's namespace. The PersistentVolumes own that Secret, so Kubernetes removes it
// with the last of them. Each volume names the copy in an annotation, because the operator may not list Secrets.
//
// The author of a network controls its name, its genesis, its claims' specs and what its nodes answer, so none of these
// gives a right to a copy. Only the binding of a claim to an owner of the copy does: Kubernetes records that on the
// volume, and binds a released volume again only after its administrator has allowed it.
package treasurycopy

import (
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Treasury  chain.Address        // zero if it is not known yet
	Account   *chainclient.Account // of the treasury; nil if no node reports it
	Rehearsal bool
	Restoring bool // the pods fill their volumes from a backup
}

// Result is how well the key is protected. The zero value means that there is nothing to report.
type Result struct {
	// Differs says why the copy is not as the network needs it yet.
	Differs string
	// NotSaved is the advice for a network that has neither a copy of its key nor a saved file.
	NotSaved string
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// checked identifies the key, the claims and the retention at the last complete check, which was at checkedAt.
	checked   string
	checkedAt time.Time
	// refusal is why that check could not write the copy; empty if it could, or did not need to.
	refusal string
}

// Syncer writes the copy of a network's key, and puts the key back.
type Syncer struct {
	Objects *kube.Objects
	Now     func() time.Time
	Memory  *Memory
	// Namespace is the operator's own. It is empty outside a cluster, where the Syncer does nothing.
	Namespace string
	// Namespaced means that the operator serves only some namespaces. It then keeps no copy, whatever its rights.
	Namespaced bool
}
