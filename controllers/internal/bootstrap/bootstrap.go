package bootstrap

import (
	"context"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	PodTemplate        *view.PodTemplate
	Peers              *view.Peers
	Restore            restoring.State
	Invitation         *invitation.Invitation
	InvitationProblems problem.List
	ForeignGenesis     bool
	Private            bool
	Treasury           chain.Address
	Account            *chainclient.Account

	// Admit is asked right before a new chain begins, which it delays for as long as it returns a reason. Only
	// [Syncer.EnsureGenesis] needs it.
	Admit func() (waits string, problems problem.List, err error)
	// AdmitJoin is asked before a network joins with new keys, which it delays for as long as it returns a problem.
	AdmitJoin func() (problem.List, error)
}

// Nodes is what this package asks of nodes.
type Nodes interface {
	Attest(ctx context.Context, host string, secret []byte, networkUID string, ordinal int32) (chain.Identity, error)
	Genesis(ctx context.Context, host, token string, want chain.Hash) (*chain.Genesis, error)
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// identities collected for the genesis, by ordinal.
	identities []chain.Identity
	// ReadyToBegin means that only the default of spec.private has kept the last ceremony from creating a genesis.
	ReadyToBegin bool
}

// Syncer gives a network its secrets and its genesis.
type Syncer struct {
	Objects *kube.Objects
	Nodes   Nodes
	Memory  *Memory
}
