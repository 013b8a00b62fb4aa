package relay

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/admission"
	"github.com/posnet/posnet/node/gossip/internal/peerid"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// node is a host on the loopback interface with a service and a client, and without preferred peers.
type node struct {
	host.Host
	service *Service
	client  *Client
	peers   sync.Map      // *Peer by peer id
	direct  chan struct{} // gets a value for each direct connection
	relayed chan struct{} // gets a value for each relayed connection
	served  chan struct{} // gets a value when the client has accepted or refused a circuit
}

func start(t *testing.T) *node {
	t.Helper()
	h, err := libp2p.New(
		libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"),
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()),
		libp2p.DisableRelay(),
		libp2p.DisableMetrics(),
	)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })

	n := &node{Host: h, direct: make(chan struct{}, 8), relayed: make(chan struct{}, 8), served: make(chan struct{}, 8)}
	cfg := Config{
		ToRelay:   "/relay",
		FromRelay: "/relayed",
		Gate: &admission.Gate{
			MaxPeers:  8,
			Prefer:    func(chain.PublicKey) bool { return false },
			Bans:      admission.NewBans(time.Now),
			Allows:    func(peer.ID) bool { return true },
			HasPlace:  func(peer.ID) bool { return false },
			Connected: func() []peer.ID { return nil },
		},
		Serves:           func(chain.PublicKey) bool { return true },
		HandshakeTimeout: time.Minute,
		OpenStream: func(ctx context.Context, id peer.ID, proto protocol.ID) (network.Stream, error) {
			return h.NewStream(network.WithNoDial(ctx, "test"), id, proto)
		},
		Peer:       n.peer,
		EnsurePeer: n.peer,
	}
	n.service = NewService(cfg)
	n.client, err = NewClient(cfg, h, yamux.DefaultTransport)
	if err != nil {
		t.Fatal(err)
	}

	h.SetStreamHandler(cfg.ToRelay, n.service.Serve)
	h.SetStreamHandler(cfg.FromRelay, func(s network.Stream) {
		n.client.Serve(t.Context(), s)
		n.served <- struct{}{}
	})
	h.Network().Notify(&network.NotifyBundle{ConnectedF: func(_ network.Network, c network.Conn) {
		key, _ := peerid.Key(c.RemotePeer())
		n.peers.LoadOrStore(c.RemotePeer(), NewPeer(t.Context(), c.RemotePeer(), key))
		if address.IsRelayed(c.RemoteMultiaddr()) {
			n.relayed <- struct{}{}
		} else {
			n.direct <- struct{}{}
		}
	}})
	return n
}

func (n *node) peer(id peer.ID) *Peer {
	stored, _ := n.peers.Load(id)
	p, _ := stored.(*Peer)
	return p
}

// connect dials another node, and waits until that has the connection.
func (n *node) connect(t *testing.T, other *node) {
	t.Helper()
	addrs := slices.DeleteFunc(other.Network().ListenAddresses(), address.IsRelayed)
	if err := n.Connect(t.Context(), peer.AddrInfo{ID: other.ID(), Addrs: addrs}); err != nil {
		t.Fatal(err)
	}
	<-other.direct
}

func TestARelayCannotPassOnePeerOffAsAnother(t *testing.T) {
	t.Parallel()
	n, relay, named := start(t), start(t), start(t)
	relay.connect(t, n)
	// offer names a peer to n, and then runs the handshake with the key of the relay.
	offer := func(id peer.ID) error {
		c, err := relay.client.cfg.openCircuit(t.Context(), n.ID(), relay.client.cfg.FromRelay, id)
		if err != nil {
			t.Fatal(err)
		}
		err = relay.client.connect(t.Context(), c, network.DirOutbound, n.ID(), c.RemoteMultiaddr())
		<-n.served
		return err
	}

	_ = offer(named.ID()) // the relay's part of the handshake may end before n refuses it
	if len(n.Network().ConnsToPeer(named.ID())) != 0 || len(n.Network().ConnsToPeer(relay.ID())) != 1 {
		t.Error("the node accepted a handshake of another peer than the relay named")
	}

	if err := offer(relay.ID()); err != nil {
		t.Fatalf("the handshake of the peer that the relay named: %v", err)
	}
	<-n.relayed
	if got := len(n.Network().ConnsToPeer(relay.ID())); got != 2 {
		t.Errorf("the node has %d connections with the relay, want the direct one and one circuit", got)
	}
}
