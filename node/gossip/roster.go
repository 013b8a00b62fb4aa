package gossip

import (
	"maps"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// roster decides who is a member, a guest or a stranger: from the state, and from the lists of guests. It caches no
// decision, so a change applies to the next frame or request.
type roster struct {
	self    chain.PublicKey
	privacy *Privacy // nil: the node is not private, and admits every peer
	live    func() Settings

	mu    sync.RWMutex
	lists map[chain.PublicKey]map[chain.PublicKey]bool // the guests of other nodes, by host
}

func newRoster(cfg Config) *roster {
	return &roster{
		self:    cfg.Key.Public(),
		privacy: cfg.Privacy,
		live:    cfg.Live,
		lists:   map[chain.PublicKey]map[chain.PublicKey]bool{},
	}
}

func (r *roster) isPrivate() bool { return r.privacy != nil }

// isSearching reports whether this node is private, and its state may be too old to know the members.
func (r *roster) isSearching() bool { return r.isPrivate() && r.privacy.Searching() }

func (r *roster) isMember(key chain.PublicKey) bool {
	return r.isPrivate() && r.privacy.Standing(key) == StandingMember
}

// admits reports whether the peer with a node key may receive anything of the chain.
func (r *roster) admits(key chain.PublicKey) bool {
	admission, _ := r.judge(key)
	return admission != Stranger
}

// admitsPeer is admits for a peer id.
func (r *roster) admitsPeer(id PeerID) bool {
	if !r.isPrivate() {
		return true
	}
	key, err := KeyOf(id)
	return err == nil && r.admits(key)
}

// judge returns the admission of a node key, and for a guest the nodes that admit it.
func (r *roster) judge(key chain.PublicKey) (_ Admission, hosts []chain.PublicKey) {
	if !r.isPrivate() {
		return "", nil
	}
	switch r.privacy.Standing(key) {
	case StandingMember:
		return Member, nil
	case StandingBarred:
		return Stranger, nil
	}

	hosts = slices.DeleteFunc(r.listedBy(key), func(host chain.PublicKey) bool { return !r.isMember(host) })
	if slices.Contains(r.ownGuests(), key) {
		hosts = append(hosts, r.self)
	}
	if len(hosts) == 0 {
		return Stranger, nil
	}
	return Guest, hosts
}

// ownGuests returns the list of this node. Peers would ban the sender of a longer one.
func (r *roster) ownGuests() []chain.PublicKey {
	guests := r.live().Guests
	return guests[:min(len(guests), MaxGuests)]
}

// listedBy returns the other nodes that list a key, whether or not they are members.
func (r *roster) listedBy(guest chain.PublicKey) (hosts []chain.PublicKey) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for host, guests := range r.lists {
		if guests[guest] {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// setList replaces the list of another node.
func (r *roster) setList(host chain.PublicKey, guests []chain.PublicKey) {
	list := make(map[chain.PublicKey]bool, len(guests))
	for _, guest := range guests {
		list[guest] = true
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.lists[host] = list
}

// prune deletes the lists of nodes that are neither members nor connected. The list of a member stays while that member
// is away, so that its guests do not depend on it.
func (r *roster) prune(isConnected func(PeerID) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.lists, func(host chain.PublicKey, _ map[chain.PublicKey]bool) bool {
		return !r.isMember(host) && !isConnected(IDOf(host))
	})
}
