package gossip

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
)

// The ends of a circuit ping each other when it is idle, and close it when nothing arrives: the relay may have vanished.
const circuitKeepAlive, circuitSilence = time.Second, 4 * time.Second

var (
	circuitAddr = ma.StringCast("/p2p-circuit")
	// unknownOrigin is the one client that the relayed handshakes of all peers that are not preferred count as.
	unknownOrigin = ma.StringCast("/ip4/0.0.0.0")
)

// circuit is a stream to or from a relay, as the network connection under a handshake. The stream begins with the 32 bytes of the node key
// at the far end.
type circuit struct{ network.Stream }

func (c circuit) Read(b []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(circuitSilence)); err != nil {
		return 0, err
	}
	return c.Stream.Read(b)
}

func (c circuit) Close() error                 { return c.Reset() }
func (circuit) LocalAddr() net.Addr            { return &net.TCPAddr{} }
func (circuit) RemoteAddr() net.Addr           { return &net.TCPAddr{} }
func (c circuit) LocalMultiaddr() ma.Multiaddr { return c.Conn().LocalMultiaddr() }
func (c circuit) RemoteMultiaddr() ma.Multiaddr {
	return ma.Join(c.Conn().RemoteMultiaddr(), ma.StringCast("/p2p/"+c.Conn().RemotePeer().String()), circuitAddr)
}

// openCircuit opens the stream of a circuit to a peer. A circuit never runs through another.
func (n *Network) openCircuit(ctx context.Context, id PeerID, proto protocol.ID, farEnd PeerID) (circuit, error) {
	key, err := KeyOf(farEnd)
	if err != nil {
		return circuit{}, err
	}
	s, err := n.openStream(ctx, id, proto)
	if err != nil {
		return circuit{}, err
	}
	if isRelayed(s.Conn().RemoteMultiaddr()) {
		return circuit{}, errors.Join(errors.New("no direct connection"), s.Reset())
	}
	if _, err := (deadlineWriter{s}).Write(key[:]); err != nil {
		return circuit{}, errors.Join(err, s.Reset())
	}
	return circuit{s}, nil
}

// readCircuitHead returns the peer that called openCircuit, and the far end that it names; nil if the stream is to be refused.
func (n *Network) readCircuitHead(s network.Stream) (*link, PeerID) {
	var key chain.PublicKey
	if _, err := io.ReadFull(circuit{s}, key[:]); err != nil || isRelayed(s.Conn().RemoteMultiaddr()) {
		return nil, ""
	}
	return n.ensureLink(s.Conn().RemotePeer()), IDOf(key)
}

// circuitTransport makes connections of circuits, with the same gater and limits as any other, and hands them to the host as a listener does.
// So it also hands over direct connections to relayed peers: the host dials no peer that is connected, see [Network.dial].
type circuitTransport struct {
	net      *Network
	upgrader transport.Upgrader
	ready    chan transport.CapableConn
	open     context.Context
	close    context.CancelFunc
}

func (n *Network) startCircuits() error {
	t, all := &circuitTransport{net: n, ready: make(chan transport.CapableConn)}, n.host.Network().(*swarm.Swarm)
	t.open, t.close = context.WithCancel(context.Background())
	muxers := []upgrader.StreamMuxer{{ID: yamux.ID, Muxer: newMuxer(circuitKeepAlive)}}
	security, err := noise.New(noise.ID, n.host.Peerstore().PrivKey(n.id), muxers)
	if err == nil {
		t.upgrader, err = upgrader.New([]sec.SecureTransport{security}, muxers, nil, all.ResourceManager(), gater{n})
	}
	if err = errors.Join(err, all.AddTransport(t), all.Listen(circuitAddr)); err != nil {
		return fmt.Errorf("accept relayed connections: %w", err)
	}
	n.circuits = t
	n.handleStreams(n.protos.relay, n.relay.serve)
	n.handleStreams(n.protos.relayed, t.accept)
	return nil
}

// accept takes a circuit from a relay. The handshake must prove the peer that the relay names, and counts against the relay's address only
// if that peer is preferred: others cannot keep the relay or validators out.
func (t *circuitTransport) accept(s network.Stream) {
	c := circuit{s}
	relay, id := t.net.readCircuitHead(s)
	origin := unknownOrigin
	if t.net.prefers(id) {
		origin = c.RemoteMultiaddr()
	}
	ctx, cancel := context.WithTimeout(t.net.ctx, dialTimeout)
	defer cancel()
	if relay == nil || id == t.net.id || !(gater{t.net}).admits(id, c.RemoteMultiaddr()) || t.connect(ctx, c, network.DirInbound, id, origin) != nil {
		_ = s.Reset()
	}
}

// dialThrough connects to a peer through a relay.
func (t *circuitTransport) dialThrough(ctx context.Context, relay, id PeerID) error {
	c, err := t.net.openCircuit(ctx, relay, t.net.protos.relay, id)
	if err != nil {
		return err
	}
	if err := t.connect(ctx, c, network.DirOutbound, id, c.RemoteMultiaddr()); err != nil {
		return errors.Join(err, c.Reset())
	}
	return nil
}

func (t *circuitTransport) connect(ctx context.Context, c circuit, dir network.Direction, id PeerID, origin ma.Multiaddr) error {
	scope, err := t.net.host.Network().ResourceManager().OpenConnection(dir, false, origin)
	if err != nil {
		return err
	}
	conn, err := t.upgrader.Upgrade(ctx, t, c, dir, id, scope)
	if err != nil {
		return err
	}
	return t.handOver(conn, dir)
}

// dialDirect connects to a peer at an address, although it may be connected through a relay.
func (t *circuitTransport) dialDirect(ctx context.Context, at ma.Multiaddr, id PeerID) error {
	direct := t.net.host.Network().(*swarm.Swarm).TransportForDialing(at)
	if direct == nil {
		return swarm.ErrSwarmClosed
	}
	conn, err := direct.Dial(ctx, at, id)
	if err != nil {
		return err
	}
	return t.handOver(conn, network.DirOutbound)
}

func (t *circuitTransport) handOver(conn transport.CapableConn, dir network.Direction) error {
	select {
	case t.ready <- handedOver{conn, dir}:
		return nil
	case <-t.open.Done():
		return errors.Join(swarm.ErrSwarmClosed, conn.Close())
	}
}

// handedOver keeps the direction of a connection, which the host takes for inbound.
type handedOver struct {
	transport.CapableConn
	dir network.Direction
}

func (c handedOver) Stat() network.ConnStats {
	return network.ConnStats{Stats: network.Stats{Extra: map[any]any{handedOver{}: c.dir}}}
}

func isInbound(c network.Conn) bool {
	return c.Stat().Direction == network.DirInbound && c.Stat().Extra[handedOver{}] != network.DirOutbound
}

// The methods of transport.Transport and transport.Listener.

func (*circuitTransport) Dial(context.Context, ma.Multiaddr, PeerID) (transport.CapableConn, error) {
	return nil, errors.ErrUnsupported
}
func (*circuitTransport) CanDial(ma.Multiaddr) bool                         { return false }
func (*circuitTransport) Protocols() []int                                  { return []int{ma.P_CIRCUIT} }
func (*circuitTransport) Proxy() bool                                       { return true }
func (t *circuitTransport) Listen(ma.Multiaddr) (transport.Listener, error) { return t, nil }
func (*circuitTransport) Addr() net.Addr                                    { return &net.TCPAddr{} }
func (*circuitTransport) Multiaddr() ma.Multiaddr                           { return circuitAddr }
func (t *circuitTransport) Close() error                                    { t.close(); return nil }

func (t *circuitTransport) Accept() (transport.CapableConn, error) {
	select {
	case conn := <-t.ready:
		return conn, nil
	case <-t.open.Done():
		return nil, transport.ErrListenerClosed
	}
}
