package gossip

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// privateState is what a private node knows: its state, and its live settings.
type privateState struct {
	searching atomic.Bool
	standings sync.Map // by node key

	settingsMu sync.Mutex
	settings   Settings
}

func (s *privateState) standing(key chain.PublicKey) Standing {
	standing, _ := s.standings.Load(key)
	if standing == nil {
		return StandingUnlisted
	}
	return standing.(Standing)
}

func (s *privateState) set(standing Standing, ids ...PeerID) {
	for _, id := range ids {
		s.standings.Store(must(KeyOf(id)), standing)
	}
}

func (s *privateState) live() Settings {
	s.settingsMu.Lock()
	defer s.settingsMu.Unlock()
	return s.settings
}

func (s *privateState) change(edit func(*Settings)) {
	s.settingsMu.Lock()
	defer s.settingsMu.Unlock()
	edit(&s.settings)
}

// list replaces the guests.
func (s *privateState) list(ids ...PeerID) {
	var guests []chain.PublicKey
	for _, id := range ids {
		guests = append(guests, must(KeyOf(id)))
	}
	s.change(func(live *Settings) { live.Guests = guests })
}

// configure makes a node private, with this state.
func (s *privateState) configure(c *Config) {
	c.Privacy = &Privacy{Standing: s.standing, Searching: s.searching.Load}
	c.Live = s.live
	c.Blocks = states{tip: 10, base: 5}
}

type privateNode struct {
	*node
	*privateState
}

// startPrivate runs a private node that knows no member, and is not searching.
func startPrivate(t *testing.T) privateNode {
	t.Helper()
	return startPrivateAs(t, newKey(t))
}

func startPrivateAs(t *testing.T, key keys.PrivateKey) privateNode {
	t.Helper()
	state := new(privateState)
	return privateNode{startAs(t, key, state.configure), state}
}

// startHost runs a private node that lists a guest, which does not run.
func startHost(t *testing.T) (host privateNode, guest PeerID) {
	t.Helper()
	host = startPrivate(t)
	guest = mustID(t)
	host.list(guest)
	return host, guest
}

func waitAdmitted(t *testing.T, n privateNode, guest PeerID) {
	t.Helper()
	eventually(t, "the guest is admitted", func() bool { return n.roster.admitsPeer(guest) })
}

// addSeed gives a running node one more seed.
func (n privateNode) addSeed(seed string) {
	n.change(func(live *Settings) { live.Seeds = append(slices.Clone(live.Seeds), seed) })
	notify(n.discovery.wake)
}

// join makes two nodes members in the state of each other, and connects them.
func join(t *testing.T, n, seed privateNode) {
	t.Helper()
	n.set(StandingMember, seed.ID())
	seed.set(StandingMember, n.ID())
	n.addSeed(seed.seed())
	waitConnected(t, n.node, seed.node)
}

// peer returns what n reports about a peer, or the zero value.
func (n *node) peer(id PeerID) Peer {
	for _, p := range n.Peers() {
		if p.ID == id {
			return p
		}
	}
	return Peer{}
}

// waitForBlocks waits until a node gets blocks from a server.
func waitForBlocks(t *testing.T, n *node, server PeerID) {
	t.Helper()
	eventually(t, "the node gets blocks", func() bool {
		if !n.hasLink(server) {
			return false
		}
		blocks, _ := n.FetchBlocks(t.Context(), server, 1, 1)
		if len(blocks) == 0 {
			pauseAbout(t.Context(), discoveryInterval/4) // below the limit on requests
		}
		return len(blocks) == 1
	})
}

// skipIfShort skips a test that takes several rounds of discovery.
func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes several rounds of discovery")
	}
}
