package gossip

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
)

const (
	// MaxKnownPeersBytes bounds [Config.KnownPeers].
	MaxKnownPeersBytes = 256 << 10

	knownVersion     = 1
	maxKnownPeers    = 256
	maxKnownFailures = 10 // failed dials after which a node that has peers gives up on one that is not preferred
	// saveInterval is the time between two writes while peers keep changing; a burst of them is written at once.
	saveInterval, saveBurst = 10 * time.Second, 10
)

// knownFile is the format in which the peers that were connected outlast a restart.
type knownFile struct {
	Version int                            `json:"version"`
	Peers   map[chain.PublicKey]*knownPeer `json:"peers"`
}

type knownPeer struct {
	attempts
	Addresses []netip.AddrPort `json:"addresses,omitempty"` // for TCP: a dial of QUIC does not fail before its timeout
	Owner     string           `json:"owner,omitempty"`
}

// readKnown decodes a knownFile, or returns no peers and what is wrong.
func readKnown(b []byte) (map[chain.PublicKey]*knownPeer, error) {
	var file knownFile
	if err := chain.CheckJSON(b); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b, &file); err != nil {
		return nil, err
	}
	if file.Version != knownVersion || len(file.Peers) > maxKnownPeers {
		return nil, fmt.Errorf("it has version %d and %d peers, and this node reads version %d with up to %d", file.Version, len(file.Peers), knownVersion, maxKnownPeers)
	}
	for key, k := range file.Peers {
		if k == nil || CheckOwner(k.Owner) != nil || len(k.Addresses) > maxKnownAddrs || slices.Contains(k.Addresses, netip.AddrPort{}) {
			return nil, fmt.Errorf("the entry of peer %s is damaged", key)
		}
	}
	return file.Peers, nil
}

// remember updates the entry of a connected peer. When there are too many, one that is neither connected nor preferred makes room.
func (d *discovery) remember(l *link) {
	n, claimed := d.net, l.claims.Load()
	addrs := l.claimed().addrs
	if claimed == nil { // a node of an older version, or one that has just connected
		addrs = slices.SortedFunc(slices.Values(n.host.Peerstore().Addrs(l.id)), ma.Multiaddr.Compare)
	}
	if !l.inbound() { // this address works, whatever the peer knows of itself
		addrs = append([]ma.Multiaddr{n.addrOf(l.id)}, addrs...)
	}
	var found []netip.AddrPort
	for _, a := range addrs {
		if at := tcpEndpoint(a); at.IsValid() && dialable(a, n.isLocal(l.id)) && len(found) < maxKnownAddrs && !slices.Contains(found, at) {
			found = append(found, at)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	k := d.known[l.key]
	if k == nil {
		for key := range d.known {
			if len(d.known) >= maxKnownPeers && !n.cfg.Prefer(key) && !n.isConnected(IDOf(key)) {
				delete(d.known, key)
			}
		}
		if k = new(knownPeer); len(d.known) < maxKnownPeers {
			d.known[l.key] = k
		}
	}
	if k.failures = 0; len(found) > 0 {
		k.Addresses = found
	}
	if claimed != nil {
		k.Owner = claimed.owner
	}
}

// dialKnown starts a round of dials of known peers that no peer has reported lately.
func (d *discovery) dialKnown() {
	n, now, alone := d.net, time.Now(), d.net.linkCount() == 0
	d.mu.Lock()
	defer d.mu.Unlock()
	var ready []pendingDial
	for key, k := range d.known {
		id := IDOf(key)
		if !k.due(now) || d.candidates[id] != nil || !n.missing(id) || k.failures >= maxKnownFailures && !n.cfg.Prefer(key) && !alone {
			continue
		}
		p := pendingDial{&k.attempts, peer.AddrInfo{ID: id}}
		for _, at := range k.Addresses {
			p.info.Addrs = append(p.info.Addrs, tcpAddr(at.Addr(), int(at.Port())))
		}
		ready = append(ready, p)
	}
	d.startRound(d.knownDials, ready)
}

// saveKnown writes the known peers whenever they have changed, until the network closes.
func (d *discovery) saveKnown() {
	n, writes := d.net, rate.NewLimiter(rate.Every(saveInterval), saveBurst)
	saved, failed := n.cfg.KnownPeers, false
	for running := true; running; {
		running = pause(n.ctx, discoveryInterval)
		d.mu.Lock()
		b, _ := json.Marshal(knownFile{knownVersion, d.known}) // cannot fail
		none := len(d.known) == 0
		d.mu.Unlock()
		if none && saved == nil || bytes.Equal(b, saved) || running && !writes.Allow() {
			continue
		}
		err := n.cfg.SaveKnownPeers(b)
		if err == nil {
			saved = b
		} else if !failed {
			n.log.Warn("known peers not saved", slog.Any("error", err))
		}
		failed = err != nil
	}
}
