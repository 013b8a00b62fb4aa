package namespaces

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/machines"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
)

type machine = machines.Machine

// world is the machines of one test. Its public addresses exist only here.
type world struct {
	t        *testing.T
	internet *machines.Switch
}

func newWorld(t *testing.T) *world {
	t.Helper()
	if unavailable != nil {
		require.Unavailable(t, unavailable.Error())
	}
	t.Parallel()
	return &world{t: t, internet: machines.NewSwitch(t, "internet")}
}

// machine makes a machine with an address on a network.
func (w *world) machine(name string, network *machines.Switch, address string) *machine {
	w.t.Helper()
	m := machines.New(w.t, os.Getenv("POSNET"), name)
	network.Connect(m.Host, address)
	return m
}

// beginTogether gives each machine the identities of all. Each computes trade.yaml, listing the owners in an order of its own, and all must
// get the same fingerprint.
func (w *world) beginTogether(all []*machine, flags ...string) {
	w.t.Helper()
	var fingerprints []string
	for i, m := range all {
		args := append([]string{"genesis", "create", "--time", "2026-01-05T09:00:00Z", "--invitation", "trade.yaml", "--private-chain=false"}, flags...)
		for _, other := range slices.Concat(all[i:], all[:i]) {
			file := other.Name + ".json"
			m.Write(file, other.Read(machines.IdentityFile))
			args = append(args, "--validator", file+"=1000", "--account", file+"=1000")
		}
		_, fingerprint := m.Fingerprint(args...)
		fingerprints = append(fingerprints, fingerprint)
	}
	if len(slices.Compact(fingerprints)) != 1 {
		w.t.Fatalf("the owners computed different fingerprints: %q", fingerprints)
	}
}

// invite gives a guest a new invitation as trade.yaml. Both sides must see the same fingerprint.
func (w *world) invite(inviter, guest *machine) {
	w.t.Helper()
	file, sent := inviter.Fingerprint("invite")
	guest.Write("trade.yaml", file)
	if _, received := guest.Fingerprint("genesis", "show", "trade.yaml"); received != sent {
		w.t.Fatalf("%s sent the fingerprint %s, and %s sees %s", inviter.Name, sent, guest.Name, received)
	}
}

func peerID(m *machine) string { return m.Reaches(0).PeerID }

// connected waits until a node has a connection to another that meets a condition, and returns it.
func connected(from, to *machine, how string, wanted func(api.Peer) bool) (found api.Peer) {
	id := peerID(to)
	from.Until(fmt.Sprintf("is connected to %s %s", to.Name, how), func(ctx context.Context) error {
		list, err := from.Client.Peers(ctx)
		if err != nil {
			return err
		}
		for _, found = range list.Peers {
			if found.PeerID == id && wanted(found) {
				return nil
			}
		}
		return fmt.Errorf("%s is %s, and the peers are %+v", to.Name, id, list.Peers)
	})
	return found
}

func direct(p api.Peer) bool { return !p.Relayed }

func relayed(p api.Peer) bool { return p.Relayed }

// through is the condition that a connection passes through a relay.
func through(relay *machine) func(api.Peer) bool {
	id := peerID(relay)
	return func(p api.Peer) bool { return p.Relayed && strings.Contains(p.Address, id) }
}

// sameChain checks that all nodes reach the newest block of the first, and have the same one.
func (w *world) sameChain(all ...*machine) {
	w.t.Helper()
	want, err := all[0].Client.Block(w.t.Context(), "latest")
	if err != nil {
		w.t.Fatal(err)
	}
	for _, m := range all[1:] {
		m.Reaches(want.Height)
		if got, err := m.Client.Block(w.t.Context(), fmt.Sprint(want.Height)); err != nil || got.Hash != want.Hash {
			w.t.Fatalf("block %d is %s on %s, and %+v on %s (%v)", want.Height, want.Hash, all[0].Name, got, m.Name, err)
		}
	}
}
