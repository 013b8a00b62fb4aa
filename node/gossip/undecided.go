package gossip

import (
	"context"
	"errors"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// An undecided node is open only because nobody has said otherwise, and has no blocks yet. Owners list such a newcomer as
// a guest, and it would then serve their private chain to anyone. So it takes the chain only from peers that have said
// that they are open, in their list of guests. That is checked where data arrives:
//
//	frames                             Network.readFrames
//	blocks, snapshots, whole pools     Network.openStream
//	gossiped transactions              Network.admit
//
// The connections stay, so that the node can tell its owner why it waits, and continues at once with its first block.

const (
	// listTimeout is how long after connecting an undecided node holds back a peer's frames and its own requests, if that
	// peer's list has not arrived. Later they are dropped.
	listTimeout = 5 * time.Second
	// listPollInterval is how often it checks meanwhile.
	listPollInterval = 5 * time.Millisecond
)

var errMayBePrivate = errors.New("the peer has not said that it is open, and this node may not take a private chain")

// takesFrom reports whether this node takes anything of the chain from a peer now. l may be nil.
func (n *Network) takesFrom(l *link) bool {
	if !n.cfg.Undecided() {
		return true
	}
	if l == nil {
		return false
	}
	list := l.guests.received.Load()
	return list != nil && !list.private
}

// takesFromOnceKnown is takesFrom, but waits for the list of a new peer. Otherwise the first frames of an open peer would
// be lost, because they travel beside that list.
func (n *Network) takesFromOnceKnown(ctx context.Context, l *link) bool {
	for l != nil && n.awaitsList(l) && time.Since(l.since) < listTimeout {
		if !pauseAbout(ctx, listPollInterval) {
			break
		}
	}
	return n.takesFrom(l)
}

// awaitsList reports whether this node is undecided, and does not know yet whether a peer is private.
func (n *Network) awaitsList(l *link) bool {
	return l.guests.received.Load() == nil && n.cfg.Undecided()
}

// asksAsPrivate reports whether this node claims privacy to a peer until that has answered. An open node of release 0.11.0
// sends its list only to a private peer. Remove this when upgrades no longer start there.
func (n *Network) asksAsPrivate(l *link) bool {
	return n.awaitsList(l) && time.Since(l.since) > discoveryInterval
}

// openStream opens a stream to a connected peer, unless the answer would bring what this node may not take from it.
func (n *Network) openStream(ctx context.Context, id PeerID, proto protocol.ID) (network.Stream, error) {
	switch proto {
	case n.protos.blocks, n.protos.headers, n.protos.snapshot, n.protos.pool:
		if !n.takesFromOnceKnown(ctx, n.link(id)) {
			return nil, errMayBePrivate
		}
	}
	return n.peerTable.openStream(ctx, id, proto)
}

// forgetList is called when a peer has restarted and its link has survived. The list may be that of the earlier process,
// which may have been open. Only a new connection makes the peer send it again for certain.
func (n *Network) forgetList(l *link) {
	if n.cfg.Undecided() {
		l.guests.received.Store(nil)
		n.disconnect(l.id)
	}
}

// isIgnored reports whether this node takes nothing from a peer because that is private.
func (n *Network) isIgnored(l *link) bool {
	list := l.guests.received.Load()
	return list != nil && list.private && n.cfg.Undecided()
}

// reportIgnored calls [Config.OnIgnored].
func (n *Network) reportIgnored() {
	count := 0
	for _, l := range n.peerLinks() {
		if n.isIgnored(l) {
			count++
		}
	}
	n.cfg.OnIgnored(count)
}
