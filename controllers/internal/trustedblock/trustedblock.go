// Package trustedblock chooses the block from which nodes join by snapshot, when one needs to.
package trustedblock

import (
	"context"
	"time"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators   *view.Validators
	Chain        *view.Chain
	Check        view.ChainCheck
	Recovery     recovering.State
	InvitedBlock desired.TrustedBlock
}

// Nodes is what this package asks of nodes.
type Nodes interface {
	BlockHash(ctx context.Context, host, token string, height uint64) (chain.Hash, error)
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// joining is since when pods need a trusted block, by ordinal.
	joining map[int32]time.Time
	// trusted is the block that joining pods are offered, and trustedSince when it was chosen.
	trusted      desired.TrustedBlock
	trustedSince time.Time
}

// Chooser chooses the trusted block of a network.
type Chooser struct {
	Nodes  Nodes
	Now    func() time.Time
	Memory *Memory
}
