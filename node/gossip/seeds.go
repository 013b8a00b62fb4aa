package gossip

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/gossip/internal/address"
)

const (
	maxTargets = 256
	// identityTTL is how long the peer id found at an address is trusted while that peer is connected from another address.
	identityTTL = 15 * time.Second
)

// lookup is the result of the last lookup of a seed.
type lookup struct {
	targets []target
	err     error // of the last attempt; targets are then those before it
	running bool  // the next attempt has begun
}

// target is one address of a seed.
type target struct {
	ip   netip.Addr
	port string // of its API, or with id its port for peers
	id   PeerID // empty: the API reports it
}

// seedState is what is known about a target.
type seedState struct {
	attempts
	id           PeerID // that answered last, or empty
	identifiedAt time.Time
	lastResolved time.Time // when a host name last had this address
}

func (d *discovery) dialSeeds() {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	for t, state := range d.targets {
		if state.due(now) && !d.upToDate(t, state, now) {
			d.start(d.seedDials, &state.attempts, func(ctx context.Context) error { return d.dialTarget(ctx, t, state) })
		}
	}
}

// upToDate reports whether a target needs no dial: its peer is connected from there, or was identified there moments
// ago. Later the address may belong to another pod.
func (d *discovery) upToDate(t target, state *seedState, now time.Time) bool {
	switch {
	case state.id == "":
		return false
	case state.id == d.self:
		return now.Sub(state.identifiedAt) < identityTTL
	case !d.peers.isDirect(state.id):
		return false
	case t.id != "", now.Sub(state.identifiedAt) < identityTTL:
		return true
	}
	conns := d.peers.host.Network().ConnsToPeer(state.id)
	return slices.ContainsFunc(conns, func(c network.Conn) bool { return address.IP(c.RemoteMultiaddr()) == t.ip })
}

// resolveSeeds starts a lookup of each seed that has none running, and does not wait for them. An address that no lookup has
// returned for a minute is deleted.
func (d *discovery) resolveSeeds() {
	seeds := d.seeds()
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, text := range seeds {
		last := d.lookups[text]
		if last.running {
			continue
		}
		last.running = true
		d.lookups[text] = last
		d.background(LookupTimeout, func(ctx context.Context) { d.resolveSeed(ctx, text) })
	}

	for text := range d.lookups {
		if !slices.Contains(seeds, text) {
			delete(d.lookups, text)
			d.seedErrors.note(time.Now(), text, "", false)
		}
	}
	maps.DeleteFunc(d.targets, func(_ target, state *seedState) bool { return time.Since(state.lastResolved) > time.Minute })
	d.seedPeers.keepOnly(d.targets)
}

// resolveSeed looks a seed up. New addresses are dialled at once, and not in the next round.
func (d *discovery) resolveSeed(ctx context.Context, text string) {
	s, _ := parseSeed(text) // checked before
	ips, err := d.resolve(ctx, s.network, s.host)
	if err != nil {
		d.log.Debug("seed not resolved", slog.String("address", text), slog.Any("error", err))
	}

	added := d.updateTargets(text, s.target, ips, err)
	if added {
		d.dialSeeds()
	}
}

// updateTargets records the result of a lookup, and reports whether it has added a target.
func (d *discovery) updateTargets(seed string, t target, ips []netip.Addr, err error) (added bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	found := lookup{err: err}
	if err != nil {
		found.targets = d.lookups[seed].targets
	}
	for _, ip := range ips {
		t.ip = ip.Unmap()
		found.targets = append(found.targets, t)
		if d.targets[t] == nil && len(d.targets) < maxTargets {
			d.targets[t] = &seedState{}
			added = true
		}
		if state := d.targets[t]; state != nil {
			state.lastResolved = time.Now()
		}
	}
	d.lookups[seed] = found
	return added
}

// seedAddresses lists the targets that are other nodes.
func (d *discovery) seedAddresses() []target {
	d.mu.Lock()
	defer d.mu.Unlock()
	var out []target
	for t, state := range d.targets {
		if state.id != d.self {
			out = append(out, t)
		}
	}
	return out
}

func (t target) String() string { return net.JoinHostPort(t.ip.String(), t.port) }
