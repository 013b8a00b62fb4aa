package gossip

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestOneMemberAdmitsAGuestToAllUntilItIsBarred(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	host, other, guest := startPrivate(t), startPrivate(t), startPrivate(t)
	join(t, host, other)
	guest.set(StandingMember, host.ID(), other.ID())
	guest.addSeed(other.seed())

	host.list(guest.ID())
	waitForBlocks(t, guest.node, other.ID())
	eventually(t, "the other member shows who admitted the guest", func() bool {
		p := other.peer(guest.ID())
		return p.Admission == Guest && slices.Equal(p.Hosts, []PeerID{host.ID()}) && p.Private && !p.Open
	})
	if p := other.peer(host.ID()); p.Admission != Member || !slices.Equal(p.Guests, []PeerID{guest.ID()}) {
		t.Errorf("the host is a %q that lists %v, want a member that lists the guest", p.Admission, p.Guests)
	}

	other.set(StandingBarred, host.ID())
	for _, n := range []privateNode{host, guest} {
		if blocks, _ := n.FetchBlocks(t.Context(), other.ID(), 1, 1); len(blocks) > 0 {
			t.Error("the barred host or its guest still gets blocks")
		}
	}
	eventually(t, "both are disconnected", func() bool { return other.linkCount() == 0 })
}

func TestAListCountsWhileItsSenderIsAwayAndUntilItIsWithdrawn(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	host, guest := startHost(t)
	other := startPrivate(t)
	join(t, host, other)
	waitAdmitted(t, other, guest)

	_ = host.Close()
	eventually(t, "the host is gone", func() bool { return !other.hasLink(host.ID()) })
	other.reviewAdmissions()
	if !other.roster.admitsPeer(guest) {
		t.Error("the guest lost its admission when its host went away")
	}

	startAs(t, host.key, func(c *Config) { c.Seeds = []string{other.seed()} }) // open, and without guests
	eventually(t, "the list is withdrawn", func() bool { return !other.roster.admitsPeer(guest) })
}

func TestARestartedNodeGetsTheListsAgain(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	host, guest := startHost(t)
	other := startPrivate(t)
	join(t, other, host)
	waitAdmitted(t, other, guest)

	_ = other.Close()
	restarted := startPrivateAs(t, other.key)
	join(t, restarted, host)
	waitAdmitted(t, restarted, guest)

	host.list()
	eventually(t, "the guest is removed", func() bool { return !restarted.roster.admitsPeer(guest) })
}

func TestTheLongestListOfAnOpenMemberCounts(t *testing.T) {
	t.Parallel()
	var guests []chain.PublicKey
	for i := range MaxGuests + 1 {
		guests = append(guests, chain.PublicKey{1, byte(i), byte(i >> 8)})
	}
	n, key := startPrivate(t), newKey(t)
	n.set(StandingMember, IDOf(key.Public()))

	host := startAs(t, key, func(c *Config) {
		c.Live = func() Settings { return Settings{Seeds: []string{n.seed()}, Guests: guests} }
	})

	eventually(t, "the list has arrived", func() bool { return len(n.peer(host.ID()).Guests) == MaxGuests })
	if !n.roster.admits(guests[MaxGuests-1]) || n.roster.admits(guests[MaxGuests]) {
		t.Errorf("want exactly the first %d guests admitted", MaxGuests)
	}
}

func TestAnInvalidListIsRefused(t *testing.T) {
	t.Parallel()
	n := startPrivate(t)
	member := newSpy(t, n)
	n.set(StandingMember, member.ID())
	member.connect(t, "TCP", nil)

	for _, size := range []int{keyBytes + 1, (MaxGuests + 1) * keyBytes} {
		member.request(t, n.protos.guests, chain.Encode(&guestsAsk{Guests: make([]byte, size)}))
	}

	eventually(t, "the sender is banned", func() bool { return n.gate.Bans.Banned(member.ID()) })
	if n.roster.admits(chain.PublicKey{}) {
		t.Error("an invalid list admitted a guest")
	}
}

func TestAnAdmittedPeerThatIsNotPrivateIsReported(t *testing.T) {
	t.Parallel()
	n, open := startPrivate(t), start(t, nil)
	n.list(open.ID())
	n.addSeed(open.seed())
	eventually(t, "the peer is reported as open", func() bool { return n.peer(open.ID()).Open })

	n.list()
	if n.peer(open.ID()).Open {
		t.Error("a stranger is reported as open, although it has nothing to pass on")
	}
}

func TestOpenNodesWithoutGuestsSendNoList(t *testing.T) {
	t.Parallel()
	a, b := pair(t, nil)
	l := a.ensureLink(b.ID())

	a.sendGuests(l)

	if p := a.peer(b.ID()); l.guests.sent.Load() != nil || p.Admission != "" || p.Open {
		t.Errorf("an open node sent a list, or judged its peer: %+v", p)
	}
}
