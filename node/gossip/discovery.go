package gossip

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/admission"
)

const (
	discoveryInterval     = time.Second     // between rounds while peers are missing
	idleDiscoveryInterval = 5 * time.Second // between rounds otherwise
	discoveryTimeout      = 5 * time.Second
	exchangeEvery         = 10 // rounds before a peer is asked for more
)

// discoveryConfig is all that discovery needs from its node.
type discoveryConfig struct {
	ctx        context.Context                                      // ends when the network closes
	background func(timeout time.Duration, f func(context.Context)) // see [Network.background]
	log        *slog.Logger

	self     PeerID
	genesis  chain.Hash
	recovery chain.Hash // see [Config.Recovery]

	peers     *peerTable
	gate      *admission.Gate
	roster    *roster
	dialer    *dialer
	seedPeers *seedPeers // discovery fills it, and the gate reads it

	// Where peers are found.
	seeds      func() []string
	service    string // see [Config.Service]
	resolve    resolver
	askPeers   func(context.Context, PeerID) ([]peer.AddrInfo, error)
	savedPeers []byte // see [Config.KnownPeers]
}

// discovery decides which addresses are dialled, and when. Each source of addresses has its file:
//
//	seeds.go       the addresses of the configured seeds
//	service.go     the nodes behind the service
//	candidates.go  recent peers, and those that other peers report
//	known.go       peers that were connected at some time, also before a restart
//	knownnames.go  the host names of those
//	direct.go      the own addresses of relayed peers
type discovery struct {
	discoveryConfig
	consensusProtocol protocol.ID   // a peer that has it is on this chain
	expected          atomic.Int64  // number of peers; see [Network.SetExpectedPeers]
	wake              chan struct{} // has a value when a peer has disconnected

	// Each source has slots of its own, so that addresses where nothing answers do not delay the other sources.
	seedDials, directDials     *semaphore.Weighted
	candidateDials, knownDials dialSlots
	serviceRequests            *semaphore.Weighted // with the dials that follow them

	// What discovery finds out for the node's warnings.
	seedErrors seedErrors
	clocks     clocks
	dissenters dissenters
	pods       pods

	mu         sync.Mutex
	candidates map[PeerID]*candidate
	known      map[chain.PublicKey]*knownPeer
	targets    map[target]*seedState
	lookups    map[string]lookup // by seed
}

func newDiscovery(cfg discoveryConfig) *discovery {
	slots := func() *semaphore.Weighted { return semaphore.NewWeighted(maxDials) }
	d := &discovery{
		discoveryConfig:   cfg,
		consensusProtocol: protocolsOf(cmp.Or(cfg.recovery, cfg.genesis)).consensus,
		wake:              make(chan struct{}, 1),
		seedDials:         slots(),
		directDials:       slots(),
		candidateDials:    dialSlots{preferred: slots(), others: slots()},
		knownDials:        dialSlots{preferred: slots(), others: slots()},
		serviceRequests:   slots(),
		seedErrors:        seedErrors{log: cfg.log, of: map[string]*seedError{}},
		clocks:            clocks{ahead: map[PeerID]clockDifference{}},
		candidates:        map[PeerID]*candidate{},
		known:             map[chain.PublicKey]*knownPeer{},
		targets:           map[target]*seedState{},
		lookups:           map[string]lookup{},
	}
	d.loadKnown()
	return d
}

// run looks for peers until the network closes. It begins at once: a pod whose address has changed is unreachable until
// it has dialled the others itself.
func (d *discovery) run() {
	for round := 1; ; round++ {
		d.discoverOnce()
		wait := idleDiscoveryInterval
		if d.needsPeers() {
			wait = discoveryInterval
		}
		if round%exchangeEvery == 0 { // also with enough peers: they may not be the validators
			d.exchangeWithAnyPeer()
		}

		select {
		case <-d.ctx.Done():
			return
		case <-d.wake:
			if !pauseAbout(d.ctx, discoveryInterval/4) { // the peer may reconnect by itself
				return
			}
		case <-time.After(jittered(wait)):
		}
	}
}

// peerLost makes the next round begin early.
func (d *discovery) peerLost() { notify(d.wake) }

// discoverOnce starts to resolve the seeds and to dial peers that are not connected. It waits for neither, so that a name server
// or an address that does not answer does not delay the next round.
func (d *discovery) discoverOnce() {
	d.dialCandidates()
	d.dialKnown()
	d.resolveSeeds()
	d.dialSeeds()
	d.reportSeeds(time.Now())
}

func (d *discovery) needsPeers() bool {
	want := int(d.expected.Load())
	if want == 0 {
		want = len(d.seedAddresses())
	}
	return len(d.peers.admittedLinks(d.roster)) < max(1, want)
}

// isAlone reports whether this node has no peer at all.
func (d *discovery) isAlone() bool { return len(d.peers.peerIDs()) == 0 }

// isMissing reports whether a peer should be dialled.
func (d *discovery) isMissing(id PeerID) bool { return !d.peers.isConnected(id) && d.gate.Wants(id) }
