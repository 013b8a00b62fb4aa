package relay

import (
	"context"
	"errors"
	"net"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	ma "github.com/multiformats/go-multiaddr"
)

// listener hands the connections of a [Client] to the host, which takes it for a transport that only listens.
type listener struct {
	ready chan transport.CapableConn
	open  context.Context
	close context.CancelFunc
}

func newListener() *listener {
	l := &listener{ready: make(chan transport.CapableConn)}
	l.open, l.close = context.WithCancel(context.Background())
	return l
}

func (l *listener) handOver(conn transport.CapableConn, dir network.Direction) error {
	select {
	case l.ready <- handedOver{conn, dir}:
		return nil
	case <-l.open.Done():
		return errors.Join(swarm.ErrSwarmClosed, conn.Close())
	}
}

// handedOver keeps the direction of a connection, which the host takes for inbound.
type handedOver struct {
	transport.CapableConn
	dir network.Direction
}

func (c handedOver) Stat() network.ConnStats {
	return network.ConnStats{Extra: map[any]any{handedOver{}: c.dir}}
}

// IsInbound reports whether the peer has dialled a connection. Unlike the host, it also knows that for the connections of
// a [Client].
func IsInbound(c network.Conn) bool {
	return c.Stat().Direction == network.DirInbound && c.Stat().Extra[handedOver{}] != network.DirOutbound
}

// The methods of transport.Transport.

func (*listener) Dial(context.Context, ma.Multiaddr, peer.ID) (transport.CapableConn, error) {
	return nil, errors.ErrUnsupported
}
func (*listener) CanDial(ma.Multiaddr) bool                         { return false }
func (*listener) Protocols() []int                                  { return []int{ma.P_CIRCUIT} }
func (*listener) Proxy() bool                                       { return true }
func (l *listener) Listen(ma.Multiaddr) (transport.Listener, error) { return l, nil }

// The methods of transport.Listener.

func (*listener) Addr() net.Addr          { return &net.TCPAddr{} }
func (*listener) Multiaddr() ma.Multiaddr { return circuitAddr }

func (l *listener) Accept() (transport.CapableConn, error) {
	select {
	case conn := <-l.ready:
		return conn, nil
	case <-l.open.Done():
		return nil, transport.ErrListenerClosed
	}
}

func (l *listener) Close() error {
	l.close()
	return nil
}
