package node

import (
	"sync"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/internal/peers"
	"github.com/posnet/posnet/node/replica"
)

// lagMeter compares the node with the heights that its peers claim. It does not use the event loop, which may be the
// cause of a lag. Any goroutine may call its methods.
type lagMeter struct {
	view    func() *replica.View
	net     *gossip.Network
	catchup *catchup.Catchup

	mu      sync.Mutex
	tracker lag.Tracker
}

// noteFrame records the height that a frame claims, as it arrives. Behind the frames that wait for a slow loop, a claim
// would be as old as the node's last block.
func (m *lagMeter) noteFrame(f *peers.Frame) {
	height, isClaim := replica.ClaimedHeight(f.Kind, f.Payload)
	if !isClaim {
		return
	}

	m.net.SetPeerHeight(gossip.PeerID(f.Peer), height)
	m.catchup.Hint(height)
	if f.Validator && height > m.view().Height {
		m.progress() // the time to reach that height begins now
	}
}

// progress returns how far the node has come. [status.watchProgress] calls it as often as the tracker needs.
func (m *lagMeter) progress() lag.Progress {
	m.mu.Lock()
	defer m.mu.Unlock()

	connected := m.net.PeerHeights()
	claims := make([]lag.Claim, len(connected))
	for i, peer := range connected {
		claims[i] = lag.Claim{Peer: peer.Key, Height: peer.Height}
	}
	return m.tracker.Update(uptime(), m.view(), claims)
}

func (m *lagMeter) behind() bool { return m.progress().Behind }

// target returns the height to which the node catches up, and whether it is behind.
func (m *lagMeter) target() (height uint64, behind bool) {
	p := m.progress()
	return p.Target, p.Behind
}
