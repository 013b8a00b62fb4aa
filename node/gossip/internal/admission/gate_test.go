package admission

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/peerid"
)

var (
	oneClient   = ma.StringCast("/ip4/192.0.2.1/tcp/1")
	otherClient = ma.StringCast("/ip4/192.0.2.2/tcp/1")
	relayed     = ma.StringCast("/ip4/192.0.2.3/tcp/1/p2p-circuit")

	validator = peerid.Of(chain.PublicKey{1, 255})
	follower  = peerid.Of(chain.PublicKey{0, 255})
)

// gateWith returns a gate to which followers are connected from an address. Of its 8 places for followers, 6 are for
// those that dial, and 5 of these for one client.
func gateWith(followers int, from ma.Multiaddr) *Gate {
	connected := map[peer.ID]ma.Multiaddr{}
	for i := range followers {
		connected[peerid.Of(chain.PublicKey{0, byte(i)})] = from
	}
	return &Gate{
		Allows:    func(peer.ID) bool { return true },
		MaxPeers:  8,
		Prefer:    func(key chain.PublicKey) bool { return key[0] == 1 },
		Bans:      NewBans(time.Now),
		HasPlace:  func(id peer.ID) bool { return connected[id] != nil },
		Connected: func() []peer.ID { return slices.Collect(maps.Keys(connected)) },
		AddrOf:    func(id peer.ID) ma.Multiaddr { return connected[id] },
	}
}

func TestTheGateSharesOutItsPlaces(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		othersFrom  ma.Multiaddr
		id          peer.ID
		from        ma.Multiaddr
		refusedFrom int // connected followers
	}{
		{"a follower from the same client", oneClient, follower, oneClient, 5},
		{"a follower from another client", oneClient, follower, otherClient, 6},
		{"a relayed follower", oneClient, follower, relayed, 5},
		{"a direct follower after relayed ones", relayed, follower, oneClient, 6},
		{"a follower that this node dials", oneClient, follower, nil, 8},
		{"a validator", oneClient, validator, oneClient, 16},
		{"a relayed validator", oneClient, validator, relayed, 16},
	} {
		if !gateWith(c.refusedFrom-1, c.othersFrom).Admits(c.id, c.from) {
			t.Errorf("%s is refused with %d followers", c.name, c.refusedFrom-1)
		}
		if gateWith(c.refusedFrom, c.othersFrom).Admits(c.id, c.from) {
			t.Errorf("%s is admitted with %d followers", c.name, c.refusedFrom)
		}
	}
}

func TestAConnectedPeerKeepsItsPlaceUntilItIsBanned(t *testing.T) {
	t.Parallel()
	g := gateWith(16, oneClient)
	id := g.Connected()[0]
	if !g.Admits(id, oneClient) {
		t.Error("the second connection of a peer is refused")
	}
	g.Bans.Report(id, OffenceOversized)
	if g.Admits(id, oneClient) {
		t.Error("a banned peer is admitted")
	}
}

func TestFollowersLeaveRoomToDialValidators(t *testing.T) {
	t.Parallel()
	for id, places := range map[peer.ID]int{follower: 8, validator: 16} {
		if !gateWith(places-1, oneClient).Wants(id) || gateWith(places, oneClient).Wants(id) {
			t.Errorf("%s must be dialled with fewer than %d peers, and only then", id, places)
		}
	}
}
