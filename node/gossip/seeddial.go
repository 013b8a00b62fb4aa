package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
)

// dialTarget dials the node at a target, and records which peer it is.
func (d *discovery) dialTarget(ctx context.Context, t target, state *seedState) (err error) {
	id := t.id
	if id == "" {
		id, err = d.dialByAPI(ctx, t)
	} else {
		err = d.dialByID(ctx, t)
	}
	if err != nil {
		d.log.Debug("seed not reached", slog.String("address", t.String()), slog.Any("error", err))
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	state.id = id
	state.identifiedAt = time.Now()
	return nil
}

// dialByID dials a target that is a port for peers.
func (d *discovery) dialByID(ctx context.Context, t target) error {
	if t.id == d.self {
		return nil
	}
	d.seedPeers.set(t, t.id)
	port, _ := strconv.Atoi(t.port) // checked by parseSeed
	err := d.dialer.dial(ctx, peer.AddrInfo{ID: t.id, Addrs: []ma.Multiaddr{address.TCP(t.ip, port)}})

	if other := d.otherRecoveryOf(t.id); err == nil && other != nil {
		return d.reportRecovery(t.id, other)
	}

	// A node that refuses this one after the handshake causes no error of the dial, but reports no protocols.
	protocols, _ := d.peers.host.Peerstore().GetProtocols(t.id)
	other, mismatch := errors.AsType[sec.ErrPeerIDMismatch](err)
	switch {
	case len(protocols) > 0 && !slices.Contains(protocols, d.consensusProtocol):
		return wrongNode("is on another chain")
	case mismatch:
		return wrongNode(fmt.Sprintf("is another node, %s: correct the peer id, or ask for a new invitation", other.Actual))
	case d.roster.isPrivate() && !d.isDirectPeer(t.id):
		return d.notAdmitted("does not accept this node")
	case err != nil || len(protocols) == 0:
		return wrongNode("does not accept this node: no node runs there, this is not its port for peers (8010 by default), " +
			"a firewall is in the way, it is on another chain, or it has peers enough")
	}
	return nil
}

// dialByAPI asks the API at a target for the node's peer id and port, and dials it.
func (d *discovery) dialByAPI(ctx context.Context, t target) (PeerID, error) {
	node, err := d.identify(ctx, seedClient, t.String())
	if err != nil {
		return "", err
	}

	d.seedPeers.set(t, node.id)
	err = d.dialIdentified(ctx, node, t.ip)
	refused := node.private && node.id != d.self && !d.isDirectPeer(node.id) // after the handshake, so err may be nil
	switch {
	case err == nil && !refused:
		return node.id, nil
	case node.starting:
		return "", wrongNode("is still starting")
	case refused:
		return "", d.notAdmitted("is private, and does not accept this node")
	}
	return "", wrongNode(fmt.Sprintf("answers, but does not accept this node at its port for peers, %d: "+
		"a firewall is in the way, or it has peers enough", node.port))
}

// notAdmitted explains the refusal by a seed on a private chain.
func (d *discovery) notAdmitted(refusal string) error {
	return wrongNode(fmt.Sprintf("%s: ask an owner to list %s as a guest; if this node is admitted already, "+
		"check that the seed runs and that no firewall blocks its port for peers", refusal, d.self))
}

// dialIdentified dials a node at the IP of its API, and then at the other addresses that it reports: behind a load
// balancer, its port for peers may have an address of its own.
func (d *discovery) dialIdentified(ctx context.Context, node identity, apiIP netip.Addr) error {
	node.ips = slices.DeleteFunc(node.ips, func(ip netip.Addr) bool { return ip == apiIP })
	elsewhere := node.addrs(apiIP.IsLoopback())
	timeout := discoveryTimeout
	if len(elsewhere) > 0 {
		timeout /= 2
	}

	firstCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := d.dialer.dial(firstCtx, peer.AddrInfo{ID: node.id, Addrs: node.addrsAt(apiIP)})
	if err == nil || len(elsewhere) == 0 {
		return err
	}
	return d.dialer.dial(ctx, peer.AddrInfo{ID: node.id, Addrs: elsewhere})
}
