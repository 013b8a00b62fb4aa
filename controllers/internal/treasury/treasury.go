// Package treasury brings the stake on the chain to what is declared, with transactions that the network's treasury signs.
//
// Lost stake is withdrawn before its successor votes: as soon as an empty volume has replaced the one with the keys,
// unless they come from a Secret. Offline stake only weakens the quorum, and its unbonding time starts with the
// withdrawal, so an owner without a spare heals without help. If the old keys are recovered, the treasury must stake to
// them again.
package treasury

import (
	"context"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators     *view.Validators
	Liveness       *view.Liveness
	Chain          *view.Chain
	History        view.History
	Check          view.ChainCheck
	Recovery       recovering.State
	Treasury       chain.Address
	Params         *chain.Params
	Account        *chainclient.Account
	UnchangedBonds view.UnchangedBonds
	TreasuryKey    *keys.PrivateKey
}

// Nodes is what this package asks of nodes.
type Nodes interface {
	Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error)
	Submit(ctx context.Context, host, token string, raw []byte) error
}

// Syncer sends the transactions of a network's treasury.
type Syncer struct {
	Objects *kube.Objects
	Nodes   Nodes
	Now     func() time.Time
}
