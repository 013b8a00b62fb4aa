package namespaces

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/machines"
	"github.com/posnet/posnet/node/httpapi/api"
)

// owner has four validators behind a router with NAT. The router maps a TCP port to each of the first two.
type owner struct {
	name     string
	router   *machines.Host
	machines []*machine
	flags    [][]string
}

func (w *world) owner(number int, name string) *owner {
	o := &owner{name: name, router: machines.NewHost(w.t, name)}
	private := machines.NewSwitch(w.t, "private")
	w.internet.Connect(o.router, fmt.Sprintf("11.0.0.%d/24", number))
	private.Connect(o.router, fmt.Sprintf("10.%d.0.1/24", number))
	o.router.Shell(`echo 1 >/proc/sys/net/ipv4/ip_forward
		iptables -w -t nat -A POSTROUTING -o internet -j MASQUERADE
		iptables -w -A FORWARD -i internet -m conntrack ! --ctstate ESTABLISHED,RELATED,DNAT -j DROP
		ip route add blackhole default`) // a dial of another owner's private address gets no answer
	for i := range 4 {
		inner := fmt.Sprintf("10.%d.0.%d", number, 10+i)
		m := w.machine(fmt.Sprintf("%s-%d", name, i), private, inner+"/24")
		m.Shell("ip route add default via 10.%d.0.1", number)
		var announce []string
		if i < 2 {
			o.router.Shell("iptables -w -t nat -A PREROUTING -i internet -p tcp --dport %d -j DNAT --to %s:8010", 30010+i, inner)
			announce = []string{"--announce", fmt.Sprintf("11.0.0.%d:%d", number, 30010+i)}
		}
		m.Posnet(append([]string{"init"}, announce...)...)
		o.machines = append(o.machines, m)
		o.flags = append(o.flags, append(announce, "--invitation", "trade.yaml", "--owner", name))
	}
	return o
}

func TestSixteenValidatorsBehindNATOutliveOneOfFourOwners(t *testing.T) {
	if os.Getenv("POSNET_TEST_OWNERS") == "" {
		t.Skip("runs 16 nodes: make owners-test")
	}
	if _, err := exec.LookPath("iptables"); err != nil {
		t.Skip("missing here: NAT needs iptables")
	}
	w := newWorld(t)
	var owners []*owner
	var all []*machine
	for i, name := range []string{"acme", "globex", "initech", "umbrella"} {
		owners = append(owners, w.owner(i+1, name))
		all = append(all, owners[i].machines...)
	}
	w.beginTogether(all, "--max-idle", "1s")
	for _, o := range owners {
		for i, m := range o.machines {
			m.Start(o.flags[i]...)
		}
	}
	for _, m := range all {
		m.Votes()
	}
	connectedToAll(all)
	payer := owners[0].machines[3]
	payer.TimeTransfers("all 16 run")

	restarted := owners[2].machines[3]
	restarted.Stop()
	restarted.Start()
	restarted.Votes()
	connectedToAll(all)

	// The link goes down first, so that no peer is notified.
	lost, others := owners[3], all[:12]
	lost.router.Shell("ip link set internet down")
	for _, m := range lost.machines {
		m.Kill()
	}
	payer.TimeTransfers(lost.name + " has vanished")
	connectedToAll(others)
	payer.TimeTransfers("the other 12 are connected")
	validators(payer, "shows who is away", func(set *api.Validators) bool {
		return !slices.ContainsFunc(set.Validators, func(v api.Validator) bool { return v.Owner == "" || v.Online == (v.Owner == lost.name) })
	})

	// A validator has one vote at a time, so they decide on one after the other.
	for _, gone := range lost.machines {
		for _, voter := range others {
			voter.Reaches(payer.Height())
			about, err := voter.Client.StakeOf(t.Context(), gone.Address())
			if err != nil {
				t.Fatal(err)
			}
			if about.Own.Barred {
				break
			}
			voter.Send("decide", "--bar", gone.Address().String())
			payer.Reaches(voter.Height())
		}
	}
	validators(payer, "has a set without "+lost.name, func(set *api.Validators) bool {
		return !slices.ContainsFunc(set.Validators, func(v api.Validator) bool { return v.Member == (v.Owner == lost.name) })
	})
	payer.TimeTransfers(lost.name + " is removed")
	w.sameChain(others...)
}

// connectedToAll waits until every two of these nodes have a connection.
func connectedToAll(all []*machine) {
	names := map[string]string{}
	for _, m := range all {
		names[peerID(m)] = m.Name
	}
	for _, m := range all {
		m.Until("is connected to all others", func(ctx context.Context) error {
			list, err := m.Client.Peers(ctx)
			if err != nil {
				return err
			}
			for id, name := range names {
				if name != m.Name && !slices.ContainsFunc(list.Peers, func(p api.Peer) bool { return p.PeerID == id }) {
					return fmt.Errorf("%s is missing", name)
				}
			}
			return nil
		})
	}
}

// validators waits until the validators that a node lists meet a condition.
func validators(m *machine, what string, wanted func(*api.Validators) bool) {
	m.Until(what, func(ctx context.Context) error {
		set, err := m.Client.Validators(ctx, 0)
		if err == nil && !wanted(set) {
			err = fmt.Errorf("%+v", set)
		}
		return err
	})
}
