package gossip

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/posnet/posnet/node/chain"
)

// Nodes with different recoveries have no protocol in common. They are not banned for that, because owners adopt a
// recovery minutes apart. What such a node says of its recovery is a claim, which never changes the chain.

const (
	// dissenterTTL is how long a node with another recovery is reported. Discovery asks it again much sooner.
	dissenterTTL  = 30 * time.Second
	maxDissenters = 64
	// identifyDelay is how long the connection to such a node stays open, so that it learns of the difference too.
	identifyDelay = 250 * time.Millisecond
)

// recoveryPrefix begins the id of a protocol without messages, which ends with the fingerprint of the adopted recovery.
func recoveryPrefix(genesis chain.Hash) string {
	return "/posnet/" + genesis.String()[:32] + "/recovery/"
}

func recoveryProtocol(genesis, fingerprint chain.Hash) protocol.ID {
	return protocol.ID(recoveryPrefix(genesis) + fingerprint.String())
}

// OtherRecovery is a node of this chain that has not adopted the same recovery as this one.
type OtherRecovery struct {
	Node         string     // the address of its API, or its peer id
	Theirs, Ours chain.Hash // fingerprints; zero: none is adopted
}

// String describes the difference for people.
func (o OtherRecovery) String() string { return o.Node + " " + o.reason() }

func (o OtherRecovery) reason() string {
	switch {
	case o.Theirs.IsZero():
		return fmt.Sprintf("has not adopted the recovery %s, and this node has", o.Ours.Short())
	case o.Ours.IsZero():
		return fmt.Sprintf("has adopted the recovery %s, and this node has not", o.Theirs.Short())
	}
	return fmt.Sprintf("has adopted the recovery %s, and this node has adopted %s", o.Theirs.Short(), o.Ours.Short())
}

// OtherRecoveries lists the seeds and validators that have lately reported another recovery than this node has. Those
// that have adopted one come first.
func (n *Network) OtherRecoveries() []OtherRecovery {
	return n.discovery.dissenters.current(time.Now())
}

// dissenters are the nodes with another recovery. The zero value is empty.
type dissenters struct {
	mu sync.Mutex
	of map[PeerID]dissenter
}

type dissenter struct {
	OtherRecovery
	seen time.Time
}

func (d *dissenters) note(now time.Time, id PeerID, other OtherRecovery) {
	d.mu.Lock()
	defer d.mu.Unlock()
	last, known := d.of[id]
	if !known && len(d.of) >= maxDissenters {
		return
	}
	if known && other.Node == id.String() {
		other.Node = last.Node // an address tells people more
	}

	if d.of == nil {
		d.of = map[PeerID]dissenter{}
	}
	d.of[id] = dissenter{other, now}
}

func (d *dissenters) forget(id PeerID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.of, id)
}

func (d *dissenters) current(now time.Time) (all []OtherRecovery) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.of, func(_ PeerID, other dissenter) bool { return now.Sub(other.seen) > dissenterTTL })
	for _, other := range d.of {
		all = append(all, other.OtherRecovery)
	}

	slices.SortFunc(all, func(a, b OtherRecovery) int {
		if order := b.Theirs.Compare(a.Theirs); order != 0 {
			return order
		}
		return strings.Compare(a.Node, b.Node)
	})
	return all
}

// otherRecoveryOf returns what the protocols of a peer show, or nil if it has the same recovery or is on another chain.
func (d *discovery) otherRecoveryOf(id PeerID) *OtherRecovery {
	protocols, _ := d.peers.host.Peerstore().GetProtocols(id) // none if it was not identified
	other := &OtherRecovery{Node: id.String(), Ours: d.recovery}
	onThisChain := slices.Contains(protocols, protocolsOf(d.genesis).consensus)
	for _, p := range protocols {
		fingerprint, found := strings.CutPrefix(string(p), recoveryPrefix(d.genesis))
		if found && other.Theirs.UnmarshalText([]byte(fingerprint)) == nil {
			onThisChain = true
		}
	}

	if !onThisChain || other.Theirs == other.Ours {
		return nil
	}
	return other
}

// reportRecovery notes that a seed or a known peer has another recovery, and returns that as the error of its dial.
func (d *discovery) reportRecovery(id PeerID, other *OtherRecovery) error {
	d.dissenters.note(time.Now(), id, *other)
	return wrongNode(other.reason())
}

// checkDialled returns an error if a peer that this node has dialled has another recovery, so that the dials
// back off. Any peer can become a known one, so only validators cause a warning of a recovery on a node that has peers.
func (d *discovery) checkDialled(id PeerID) error {
	other := d.otherRecoveryOf(id)
	switch {
	case other == nil:
		return nil
	case d.gate.Prefers(id) || d.isAlone():
		return d.reportRecovery(id, other)
	}
	return wrongNode(other.reason())
}

// dropUnsupported ends the connection to a peer that has no consensus protocol of this node.
func (n *Network) dropUnsupported(l *link) {
	other := n.discovery.otherRecoveryOf(l.id)
	switch {
	case other == nil:
		n.Misbehaved(l.id, OffenceWrongGenesis)
		return
	case n.gate.Prefers(l.id):
		n.discovery.dissenters.note(time.Now(), l.id, *other)
	}

	if pauseAbout(l.ctx, identifyDelay) {
		_ = n.host.Network().ClosePeer(l.id)
	}
}
