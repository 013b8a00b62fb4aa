package observe

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// Nodes is what this package asks of nodes.
type Nodes interface {
	Node(ctx context.Context, host string) (chainclient.Node, error)
	Status(ctx context.Context, host, token string) (chainclient.Status, error)
	TooOld(ctx context.Context, host, token string) (bool, error)
	Validators(ctx context.Context, host, token string) (chainclient.Validators, error)
	Peers(ctx context.Context, host, token string) (chainclient.Peers, error)
	BlockHash(ctx context.Context, host, token string, height uint64) (chain.Hash, error)
	HasTransactions(ctx context.Context, host, token string, after, tip uint64) (bool, error)
	Attest(ctx context.Context, host string, secret []byte, networkUID string, ordinal int32) (chain.Identity, error)
	Params(ctx context.Context, host, token string) (*chain.Params, error)
	Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error)
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// adjustedRevision is the last revision of the pod template that only admission had changed.
	adjustedRevision string

	// chain is the last view of the chain, and chainSeen its time.
	chain     *view.Chain
	chainSeen time.Time
	// loss is since when the chain seems lost.
	loss continuity.Tracker
	// emptyUpTo is the height up to which the blocks above that in the status are known to be empty.
	emptyUpTo uint64
	// missingSince is since when pods are missing; zero if none is.
	missingSince time.Time
	// pods are those last seen, by ordinal.
	pods map[int32]podHistory
	// tooOld has the result of observeImages for each run of a node that has answered.
	tooOld map[string]bool
	// pins are the pods that serve TLS. They are in the context of each reconcile, and observeTLS fills them.
	pins chainclient.Pins
	// volumes are the PersistentVolumes of the claims, by name.
	volumes map[string]volumeReading
	// goneClaims are the claims of scaled-away validators that no longer exist, and need not be read again.
	goneClaims map[types.UID]bool
	// zones are those of the machines of the pods, by name.
	zones map[string]view.Zone
	// unchangedBonds is since when the treasury's bonds are unchanged.
	unchangedBonds view.UnchangedBonds
}

// Reader reads one network from the cluster and from its nodes. It writes nothing.
type Reader struct {
	Objects *kube.Objects
	Nodes   Nodes
	Now     func() time.Time
	// PollInterval is how often nodes are queried while nothing changes.
	PollInterval time.Duration
	// Backup knows what the writer of the backup has last reported.
	Backup    *backup.Memory
	EndedPods *EndedPods
	Memory    *Memory
	// Domains tell which pods may have a wrong cluster domain.
	Domains view.Domains
	// ReadyToBegin means that a new chain waits only for its pods to become private.
	ReadyToBegin bool
}

// WithPins returns the context for the requests of a reconcile. Once the network is observed, requests with it use HTTPS
// for the pods that have a certificate.
func (m *Memory) WithPins(ctx context.Context) context.Context {
	if m.pins == nil {
		m.pins = chainclient.Pins{}
	}
	return chainclient.WithPins(ctx, m.pins)
}
