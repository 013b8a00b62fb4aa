package gossip

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// A node sends the transactions of its clients to all its peers. In a clique, where every node hears every other, that
// reaches the whole network, and relaying would only repeat them.
//
// To find out, each node tells its peers a fingerprint of itself and all its peers, provided that it hears them all.
// A node to which every peer has told its own fingerprint is in a clique: none of them has a further peer, or lacks one.
// A missing or silent link changes a fingerprint, and nodes then relay.

const (
	// maxSilence is how long a peer counts as heard after its last message. An idle node sends its vote state every second.
	maxSilence = 2500 * time.Millisecond
	// cliqueInterval is the time between two checks for silent peers.
	cliqueInterval = 250 * time.Millisecond
)

// fingerprint holds the hash of a set of nodes. It is zero at first, and while a node does not hear all its peers.
type fingerprint struct{ hash atomic.Pointer[chain.Hash] }

func (f *fingerprint) load() chain.Hash {
	if h := f.hash.Load(); h != nil {
		return *h
	}
	return chain.Hash{}
}

func (f *fingerprint) store(h chain.Hash) { f.hash.Store(&h) }

// followClique keeps the fingerprint of this node current, and has it sent to the peers when it changes.
func (n *Network) followClique() {
	tick := time.NewTicker(cliqueInterval)
	defer tick.Stop()
	for {
		select {
		case <-n.ctx.Done():
			return
		case <-n.peersChanged:
		case <-tick.C:
		}

		current := n.cliqueFingerprint()
		if current == n.clique.load() {
			continue
		}
		n.clique.store(current)
		for _, l := range n.peerLinks() {
			notify(l.out.ready)
		}
	}
}

// cliqueFingerprint is the hash of the keys of this node and its admitted peers, in ascending order. It is zero if one of
// these peers is silent, or would not get the transactions that this node publishes.
func (n *Network) cliqueFingerprint() chain.Hash {
	subscribed := n.mesh.topic.ListPeers()
	self := n.cfg.Key.Public()
	members := []string{string(self[:])}
	for _, l := range n.admittedLinks(n.roster) {
		if !n.hears(l) || !slices.Contains(subscribed, l.id) {
			return chain.Hash{}
		}
		members = append(members, string(l.key[:]))
	}

	slices.Sort(members)
	var all []byte
	for _, key := range members {
		all = append(all, key...)
	}
	return chain.Sum(all)
}

func (n *Network) hears(l *link) bool { return l.heard.age() < n.cfg.maxSilence }

// reachesAllPeers reports whether a peer sends its transactions to all peers of this node itself.
func (n *Network) reachesAllPeers(origin PeerID) bool {
	own := n.clique.load()
	if own.IsZero() {
		return false
	}
	links := n.admittedLinks(n.roster)
	isMember := slices.ContainsFunc(links, func(l *link) bool { return l.id == origin })
	disagree := slices.ContainsFunc(links, func(l *link) bool { return l.clique.load() != own })
	return isMember && !disagree
}
