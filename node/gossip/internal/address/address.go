// Package address makes and reads the multiaddrs of nodes: an IP with a TCP port or with QUIC, or a circuit through a
// relay.
package address

import (
	"encoding/binary"
	"fmt"
	"net/netip"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/posnet/posnet/pkg/server/listen"
)

// TCP returns the address of a TCP port. It panics if the IP or the port is not valid.
func TCP(ip netip.Addr, port int) ma.Multiaddr {
	return ma.StringCast(fmt.Sprintf("/%s/%s/tcp/%d", family(ip), ip.WithZone(""), port))
}

// QUIC returns the address of a UDP port with QUIC. It panics if the IP or the port is not valid.
func QUIC(ip netip.Addr, port int) ma.Multiaddr {
	return ma.StringCast(fmt.Sprintf("/%s/%s/udp/%d/quic-v1", family(ip), ip.WithZone(""), port))
}

func family(ip netip.Addr) string {
	if ip.Is4() {
		return "ip4"
	}
	return "ip6"
}

// IP returns the IP at the beginning of an address, or the zero value. In a relayed address, that is the relay's.
func IP(a ma.Multiaddr) netip.Addr {
	raw, _ := manet.ToIP(a)
	ip, _ := netip.AddrFromSlice(raw)
	return ip.Unmap()
}

// Client returns the client that an address counts as in limits; see [listen.Client].
func Client(a ma.Multiaddr) netip.Prefix { return listen.Client(IP(a)) }

// IsTCP reports whether an address is a host with a TCP port, and nothing more.
func IsTCP(a ma.Multiaddr) bool { return len(a) == 2 && a[1].Code() == ma.P_TCP }

func isQUIC(a ma.Multiaddr) bool {
	return len(a) == 3 && a[1].Code() == ma.P_UDP && a[2].Code() == ma.P_QUIC_V1
}

// IsRelayed reports whether an address is that of a connection through another peer.
func IsRelayed(a ma.Multiaddr) bool { return len(a) > 0 && a[len(a)-1].Code() == ma.P_CIRCUIT }

// Relay returns the peer through which a relayed connection runs, and "" for any other address.
func Relay(a ma.Multiaddr) peer.ID {
	if !IsRelayed(a) {
		return ""
	}
	_, id := peer.SplitAddr(a[:len(a)-1])
	return id
}

// TCPEndpoint returns the IP and port of an address with TCP, and the zero value for any other.
func TCPEndpoint(a ma.Multiaddr) netip.AddrPort {
	if !IsTCP(a) {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(IP(a), binary.BigEndian.Uint16(a[1].RawValue()))
}

// Dialable reports whether an address may be that of a node: an IP with a TCP port or with QUIC, and nothing more. A
// loopback address is dialable only if local is set, which means that it was reported from this machine.
func Dialable(a ma.Multiaddr, local bool) bool {
	if !IsTCP(a) && !isQUIC(a) {
		return false
	}
	ip := IP(a)
	if ip.IsLoopback() {
		return local
	}
	return ip.IsValid() && !ip.IsUnspecified() && !ip.IsMulticast() && !ip.IsLinkLocalUnicast()
}
