package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/invitation"
)

// announceInterval is the time between two lookups of an announced name, which may get another address at any time.
const announceInterval = 30 * time.Second

// announced is where peers reach a node, when that is not where it listens: behind published ports, NAT or a load balancer.
type announced struct {
	live  func() Settings
	found atomic.Pointer[resolvedName] // nil before a name was found
}

type resolvedName struct {
	name string
	ips  []netip.Addr
}

// ParseAnnounced reads what [Settings.Announce] may be.
func ParseAnnounced(text string) (host string, port int, err error) {
	host, portText, err := net.SplitHostPort(text)
	if err != nil {
		return "", 0, errors.New("write HOST:PORT, where others reach this node's port for peers, such as node.example.org:8010 or [2001:db8::7]:8010")
	}
	number, err := strconv.ParseUint(portText, 10, 16)
	if err != nil || number == 0 {
		return "", 0, fmt.Errorf("%q is not a port: use 1 to 65535", portText)
	}
	port = int(number)

	ip, err := netip.ParseAddr(host)
	switch {
	case err == nil && (ip.Zone() != "" || !address.Dialable(address.TCP(ip.Unmap(), port), true)):
		return "", 0, fmt.Errorf("others cannot connect to %s: give the one address, or the name, under which they reach this node", host)
	case err != nil && !invitation.IsHostName(host):
		return "", 0, fmt.Errorf("%q is neither an IP address nor the name of a host", host)
	}
	return host, port, nil
}

// addrs puts the announced addresses before those at which a host listens. It reports them all to its peers.
func (a *announced) addrs(listens []ma.Multiaddr) []ma.Multiaddr {
	host, port, _ := net.SplitHostPort(a.live().Announce) // empty without one
	number, _ := strconv.Atoi(port)
	var ips []netip.Addr
	if ip, err := netip.ParseAddr(host); err == nil {
		ips = []netip.Addr{ip}
	} else if found := a.found.Load(); found != nil && found.name == host {
		ips = found.ips
	}
	var out []ma.Multiaddr
	for _, ip := range ips {
		out = append(out, address.TCP(ip.Unmap(), number), address.QUIC(ip.Unmap(), number))
	}
	return append(out, listens...)
}

// follow looks the announced name up until ctx ends. What was found last stays while DNS does not answer.
func (a *announced) follow(ctx context.Context, resolve resolver, log *slog.Logger) {
	var logged string  // the current failure, if it was logged
	var next time.Time // of the next lookup of the name that was found
	for running := true; running; running = pauseAbout(ctx, discoveryInterval) {
		host, _, _ := net.SplitHostPort(a.live().Announce)
		found := a.found.Load()
		fresh := found != nil && found.name == host && time.Now().Before(next)
		if fresh || !invitation.IsHostName(host) {
			continue
		}

		lookupCtx, cancel := context.WithTimeout(ctx, LookupTimeout)
		ips, err := resolve(lookupCtx, "ip", host)
		cancel()
		next = time.Now().Add(announceInterval)
		if err == nil {
			a.found.Store(&resolvedName{host, ips})
			logged = ""
			continue
		}

		detail := "--announce " + host + " " + reasonOf(err)
		if detail != logged && ctx.Err() == nil {
			logged = detail
			log.Warn("failed to resolve the announced address", slog.String("detail", detail))
		}
	}
}

// ownAddrs are the addresses at which peers reach this node, the announced ones first; none before Start. Loopback addresses are left out,
// unless they are announced or there is nothing else.
func (n *Network) ownAddrs() []ma.Multiaddr {
	h := n.startedHost()
	if h == nil {
		return nil
	}
	listens := slices.Clone(h.Addrs())
	listens = slices.DeleteFunc(listens, func(a ma.Multiaddr) bool { return !address.Dialable(a, n.onLoopback) })
	announced := n.announced.addrs(nil)
	return append(announced, slices.DeleteFunc(listens, func(a ma.Multiaddr) bool { return ma.Contains(announced, a) })...)
}

// IPs are those at which peers reach this node: first those that it announces, then those that it listens on, or instead of the latter
// the given ones.
func (n *Network) IPs(instead []netip.Addr) []netip.Addr {
	addrs := n.ownAddrs()
	if len(instead) > 0 {
		addrs = n.announced.addrs(nil)
	}
	var out []netip.Addr
	for _, a := range addrs {
		if ip := address.IP(a); !slices.Contains(out, ip) && !slices.Contains(instead, ip) {
			out = append(out, ip)
		}
	}
	return append(out, instead...)
}
