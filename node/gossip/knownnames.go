package gossip

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/invitation"
)

// nameLookup is the state of the lookups of a known peer's host name.
type nameLookup struct {
	running   bool
	next      time.Time        // no lookup before
	endpoints []netip.AddrPort // of the last lookup that succeeded
}

// isNamed reports whether text is "host:port" with a host name, and not with an IP address.
func isNamed(text string) bool {
	host, _, err := ParseAnnounced(text)
	return err == nil && invitation.IsHostName(host)
}

// nameOf returns a "host:port" under which a connected peer can be found after its address has changed, or "". That is
// the name that it announces, or else that of the seed at which this node has dialled it. The caller holds mu.
func (d *discovery) nameOf(l *link, dialled netip.AddrPort) string {
	if announced := l.claimed().announced; isNamed(announced) {
		return announced
	}
	if !dialled.IsValid() {
		return ""
	}

	leadsToPeer := func(t target) bool { return t.ip == dialled.Addr() && (t.id == "" || t.id == l.id) }
	for _, text := range slices.Sorted(maps.Keys(d.lookups)) { // sorted, so that the file does not change at rest
		if !slices.ContainsFunc(d.lookups[text].targets, leadsToPeer) {
			continue
		}
		s, _ := parseSeed(text) // checked before
		if name := net.JoinHostPort(s.host, strconv.Itoa(int(dialled.Port()))); isNamed(name) {
			return name
		}
	}
	return ""
}

// startLookup looks up the name of a missing peer in the background, if that is due. Dials do not wait for it, since
// the saved addresses may still work while the name server does not. The caller holds mu.
func (d *discovery) startLookup(k *knownPeer, now time.Time) {
	if k.Name == "" || k.lookup.running || k.lookup.next.After(now) {
		return
	}
	k.lookup.running = true
	k.lookup.next = now.Add(backoff(k.failures))

	// A peer on another machine must not make this node dial its own.
	local := d.peers.onLoopback || slices.ContainsFunc(k.Addresses, func(at netip.AddrPort) bool { return at.Addr().IsLoopback() })
	name := k.Name
	d.background(LookupTimeout, func(ctx context.Context) {
		endpoints := d.resolveName(ctx, name, local)

		d.mu.Lock()
		defer d.mu.Unlock()
		k.lookup.running = false
		if len(endpoints) > 0 && !slices.Equal(endpoints, k.lookup.endpoints) {
			k.lookup.endpoints = endpoints
			k.next = time.Time{} // the new addresses are dialled in the next round
		}
	})
}

// resolveName returns the endpoints of a "host:port" that can be dialled, sorted.
func (d *discovery) resolveName(ctx context.Context, name string, local bool) (endpoints []netip.AddrPort) {
	host, port, _ := ParseAnnounced(name) // checked before
	ips, err := d.resolve(ctx, "ip", host)
	if err != nil {
		d.log.Debug("known peer not resolved", slog.String("address", name), slog.Any("error", err))
	}

	for _, ip := range ips {
		at := address.TCP(ip.Unmap(), port)
		if address.Dialable(at, local) && len(endpoints) < maxIdentityIPs {
			endpoints = append(endpoints, address.TCPEndpoint(at))
		}
	}
	slices.SortFunc(endpoints, netip.AddrPort.Compare)
	return endpoints
}
