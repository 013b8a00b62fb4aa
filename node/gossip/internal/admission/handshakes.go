package admission

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/x/rate"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/pkg/server/listen"
)

// Limits for handshakes that others begin: the most expensive operation that anyone can cause.
const (
	// MaxHandshakesPerClient is how many one client may have at the same time; see [listen.Client].
	MaxHandshakesPerClient = 32
	handshakesPerSecond    = 50 // of one client

	// What all clients may do together, for the sake of the CPU.
	maxHandshakes          = 4 * MaxHandshakesPerClient
	allHandshakesPerSecond = 8 * handshakesPerSecond
)

var errHandshakes = errors.New("too many handshakes from this address")

// handshakes limits those that others begin, for each client, so that none of them keeps others out. It does not limit
// those of this node, which must reach its peers however many others connect.
type handshakes struct {
	network.ResourceManager
	rate    *rate.Limiter
	running *listen.Slots
}

func newHandshakes(m network.ResourceManager, maxPeers int) *handshakes {
	burst := 4 * maxPeers // all peers may restart together, behind one address
	one := rate.Limit{RPS: handshakesPerSecond, Burst: burst}
	all := rate.Limit{RPS: allHandshakesPerSecond, Burst: burst * allHandshakesPerSecond / handshakesPerSecond}
	return &handshakes{
		ResourceManager: m,
		running:         listen.NewSlots(maxHandshakes, MaxHandshakesPerClient),
		rate: &rate.Limiter{
			GlobalLimit: all,
			SubnetRateLimiter: rate.SubnetLimiter{
				IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: one}},
				IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: 64, Limit: one}},
				GracePeriod:      time.Second,
			},
		},
	}
}

// VerifySourceAddress implements network.ResourceManager. A QUIC client must always prove its address first, which
// costs one round trip. Otherwise packets with a forged source could use up the handshakes of any client, or of all.
func (*handshakes) VerifySourceAddress(net.Addr) bool { return true }

// OpenConnection implements network.ResourceManager. Both transports call it before the handshake.
func (h *handshakes) OpenConnection(dir network.Direction, usefd bool, remote ma.Multiaddr) (network.ConnManagementScope, error) {
	if dir != network.DirInbound {
		return h.ResourceManager.OpenConnection(dir, usefd, remote)
	}

	ip := address.IP(remote)
	if !ip.IsValid() || !h.rate.Allow(ip) {
		return nil, errHandshakes
	}
	client := listen.Client(ip)
	if !h.running.TryAcquire(client) {
		return nil, errHandshakes
	}

	scope, err := h.ResourceManager.OpenConnection(dir, usefd, remote)
	if err != nil {
		h.running.Release(client)
		return nil, err
	}
	return &handshake{scope, sync.OnceFunc(func() { h.running.Release(client) })}, nil
}

// handshake is a connection that counts as one until its peer is known.
type handshake struct {
	network.ConnManagementScope
	end func()
}

func (s *handshake) SetPeer(id peer.ID) error {
	s.end()
	return s.ConnManagementScope.SetPeer(id)
}

func (s *handshake) Done() {
	s.end()
	s.ConnManagementScope.Done()
}
