// Package listen holds what all ports of a node have in common: which addresses an IP means, how long an idle connection stays open,
// and how much of a limit one client may take.
package listen

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"
)

// IdleTimeout is how long an HTTP server keeps a connection without a request. A load balancer whose own timeout is longer would
// send a request on a connection that is being closed, and answer 502: AWS allows 4000 s, Envoy takes an hour.
const IdleTimeout = 75 * time.Minute

// TCP listens on a port of an IP; port 0 takes a free one. 0.0.0.0 and :: both mean all addresses, IPv4 and IPv6.
func TCP(ctx context.Context, ip string, port int) (net.Listener, error) {
	var lc net.ListenConfig
	return lc.Listen(ctx, "tcp", net.JoinHostPort(ip, strconv.Itoa(port))) // for both of them Go opens one socket of both families
}

// IPs are the addresses that mean the same as ip does in [TCP], for libraries that open a socket for each address family. A
// family that this machine lacks is left out.
func IPs(ctx context.Context, ip netip.Addr) ([]netip.Addr, error) {
	if !ip.Unmap().IsUnspecified() {
		return []netip.Addr{ip}, nil
	}
	var (
		lc   net.ListenConfig
		out  []netip.Addr
		last error
	)
	for _, all := range []struct{ network, ip string }{{"udp4", "0.0.0.0"}, {"udp6", "::"}} {
		c, err := lc.ListenPacket(ctx, all.network, net.JoinHostPort(all.ip, "0"))
		if err != nil {
			last = err
			continue
		}
		_ = c.Close() // it has sent and received nothing
		out = append(out, netip.MustParseAddr(all.ip))
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("this machine has neither IPv4 nor IPv6: %w", last)
	}
	return out, nil
}

// Client is what limits count as one client: an IPv4 address, or the /64 that one customer has of IPv6. Without an address, as on
// a Unix socket, it is the zero value.
func Client(ip netip.Addr) netip.Prefix {
	ip = ip.Unmap().WithZone("")
	bits := 32
	if ip.Is6() {
		bits = 64
	}
	p, _ := ip.Prefix(bits) // fails only without an address
	return p
}

// ClientOf is the [Client] behind the address of a connection.
func ClientOf(remote string) netip.Prefix {
	a, _ := netip.ParseAddrPort(remote) // without one, the zero value
	return Client(a.Addr())
}

// Slots are places of a limited number. One client has a part of them at most, so that it does not keep others out. They are safe
// for concurrent use.
type Slots struct {
	all, one int

	mu    sync.Mutex
	taken int
	by    map[netip.Prefix]int
}

// NewSlots makes so many for all clients together, and lets one have up to another number of them.
func NewSlots(all, one int) *Slots { return &Slots{all: all, one: one, by: map[netip.Prefix]int{}} }

// MaxPerClient is what one client usually has: three quarters of what there is for all.
func MaxPerClient(all int) int { return all - all/4 }

// TryAcquire takes a slot for a client, if there is one for it.
func (s *Slots) TryAcquire(client netip.Prefix) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken >= s.all || s.by[client] >= s.one {
		return false
	}
	s.taken++
	s.by[client]++
	return true
}

// Release gives back a slot that [Slots.TryAcquire] took for a client.
func (s *Slots) Release(client netip.Prefix) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken--
	if s.by[client]--; s.by[client] == 0 {
		delete(s.by, client)
	}
}

// Full reports whether all are taken.
func (s *Slots) Full() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.taken >= s.all
}
