// Package listen holds what all ports of a node have in common: which addresses an IP means, how long an idle connection stays open,
// and how much of a limit one client may take.
package listen

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strconv"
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
