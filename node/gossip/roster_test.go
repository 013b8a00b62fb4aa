package gossip

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func newTestRoster(t *testing.T) (*roster, *privateState) {
	t.Helper()
	state := new(privateState)
	cfg := idleConfig(t)
	state.configure(&cfg)
	return newRoster(cfg), state
}

func TestTheFirstMatchingRuleDecidesAnAdmission(t *testing.T) {
	t.Parallel()
	key, host := chain.PublicKey{1}, chain.PublicKey{2}
	for _, c := range []struct {
		name                   string
		standing, hostStanding Standing
		listedHere, hostLists  bool
		want                   Admission
		wantHosts              int
	}{
		{name: "an unknown key is a stranger", hostStanding: StandingMember, want: Stranger},
		{name: "a member needs no list", standing: StandingMember, want: Member},
		{name: "a listed member is a member", standing: StandingMember, listedHere: true, want: Member},
		{name: "this node admits a guest", listedHere: true, want: Guest, wantHosts: 1},
		{name: "a member admits a guest", hostStanding: StandingMember, hostLists: true, want: Guest, wantHosts: 1},
		{name: "both admit a guest", hostStanding: StandingMember, hostLists: true, listedHere: true, want: Guest, wantHosts: 2},
		{name: "the list of a guest does not count", hostLists: true, want: Stranger},
		{name: "the list of a barred validator does not count", hostStanding: StandingBarred, hostLists: true, want: Stranger},
		{
			name:     "no list admits a barred validator",
			standing: StandingBarred, hostStanding: StandingMember, hostLists: true, listedHere: true, want: Stranger,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r, state := newTestRoster(t)
			state.set(c.standing, IDOf(key))
			state.set(c.hostStanding, IDOf(host))
			state.list(IDOf(host))
			if c.listedHere {
				state.list(IDOf(host), IDOf(key))
			}
			if c.hostLists {
				r.setList(host, []chain.PublicKey{key})
			}

			got, hosts := r.judge(key)
			if got != c.want || len(hosts) != c.wantHosts || r.admits(key) != (c.want != Stranger) {
				t.Errorf("got a %s with %d hosts, want a %s with %d", got, len(hosts), c.want, c.wantHosts)
			}
		})
	}
}

func TestOnlyTheListsOfMembersAndOfConnectedPeersAreKept(t *testing.T) {
	t.Parallel()
	r, state := newTestRoster(t)
	guest, member, connected, gone := chain.PublicKey{1}, chain.PublicKey{2}, chain.PublicKey{3}, chain.PublicKey{4}
	state.set(StandingMember, IDOf(member))
	for _, host := range []chain.PublicKey{member, connected, gone} {
		r.setList(host, []chain.PublicKey{guest})
	}

	r.prune(func(id PeerID) bool { return id == IDOf(connected) })

	if hosts := r.listedBy(guest); len(hosts) != 2 || slices.Contains(hosts, gone) {
		t.Errorf("the lists of %v are kept, want those of %s and %s", hosts, member, connected)
	}
}

func TestAnOpenNodeAdmitsEveryPeer(t *testing.T) {
	t.Parallel()
	r := newRoster(idleConfig(t))
	if got, _ := r.judge(chain.PublicKey{1}); got != "" || !r.admits(chain.PublicKey{1}) || r.isSearching() {
		t.Errorf("an open node judges a peer as %q, refuses it, or is searching", got)
	}
}
