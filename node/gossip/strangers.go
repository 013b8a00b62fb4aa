package gossip

import (
	"errors"
	"io"
	"log/slog"
	"slices"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/gossip/internal/address"
)

var errStranger = errors.New("the peer is neither a member nor a guest")

// mayConnect reports whether a peer may have a connection with this node. A stranger may only if this node needs it: to
// catch up, or to reach others.
func (n *Network) mayConnect(id PeerID) bool {
	return n.roster.admitsPeer(id) || n.roster.isSearching() || n.seedPeers.has(id) || n.carriesCircuit(id)
}

// carriesCircuit reports whether a connection of this node runs through a peer.
func (t *peerTable) carriesCircuit(id PeerID) bool {
	return slices.ContainsFunc(t.host.Network().Conns(), func(c network.Conn) bool {
		return address.Relay(c.RemoteMultiaddr()) == id
	})
}

// reviewAdmissions closes the connections that do not fit the admission of their peers. Privacy does not depend on it:
// each frame, answer and message is checked when it is sent.
func (n *Network) reviewAdmissions() {
	for _, id := range n.linkIDs() {
		if l := n.link(id); l != nil {
			n.reviewAdmission(l)
		}
	}
	n.roster.prune(n.hasLink)
}

func (n *Network) reviewAdmission(l *link) {
	admitted := n.roster.admits(l.key)
	wasAdmitted := l.admitted.Swap(admitted)
	switch {
	case admitted && !wasAdmitted:
		// Gossipsub exchanges subscriptions only on connecting, and those of a stranger were dropped.
		n.log.Info("peer admitted", slog.String("peer", l.id.String()))
		n.disconnect(l.id)
	case !admitted && wasAdmitted:
		// The connection stays for one more round, so that a validator that leaves gets the queued votes for its last block.
		n.log.Info("peer no longer admitted", slog.String("peer", l.id.String()))
	case !n.mayConnect(l.id):
		n.disconnect(l.id)
	}
}

// admittedWriter writes an answer for as long as its receiver is admitted.
type admittedWriter struct {
	io.Writer
	roster *roster
	to     PeerID
}

func (w admittedWriter) Write(b []byte) (int, error) {
	if !w.roster.admitsPeer(w.to) {
		return 0, errStranger
	}
	return w.Writer.Write(b)
}
