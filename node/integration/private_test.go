package integration

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/signer"
)

func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs several nodes for many blocks")
	}
}

func warnsOfOpenPeer(warnings []api.Warning) bool {
	return slices.ContainsFunc(warnings, func(w api.Warning) bool { return w.Reason == api.WarningPeerNotPrivate })
}

func TestANodeStaysPrivateUntilItIsExplicitlyOpened(t *testing.T) {
	t.Parallel()
	network := newPrivateNet(t, 1, 0, nil)
	for _, run := range []struct {
		name                  string
		flag, forget, private bool
	}{
		{name: "at first"},
		{name: "with the flag", flag: true, private: true},
		{name: "without the flag", private: true},
		{name: "with false", forget: true},
		{name: "after false"},
	} {
		network.run(0, func(cfg *node.Config) {
			cfg.PrivateChain, cfg.ForgetPrivacy, cfg.API.TokenFile = run.flag, run.forget, ""
		})
		needsToken := network.get(0, "status", new(struct{})) == http.StatusUnauthorized
		if private := network.info(0).Private; private != run.private || needsToken != run.private {
			t.Errorf("%s: private is %t, and the need of a token %t", run.name, private, needsToken)
		}
		network.stop(0)
	}
}

func TestANodeFollowsAnAwaitedFileOfAPrivateChain(t *testing.T) {
	t.Parallel()
	for name, marshal := range map[string]func(chain.Genesis) ([]byte, error){
		"invitation": func(g chain.Genesis) ([]byte, error) {
			return (&invitation.Invitation{Name: "trade", Genesis: &g, Private: true}).Marshal()
		},
		"genesis": func(g chain.Genesis) ([]byte, error) {
			g.Private = true
			return g.MarshalNewFile()
		},
	} {
		network := newPrivateNet(t, 1, 0, nil)
		file, err := marshal(*network.genesis)
		network.must(err)
		cfg := alone(t, network.dirs[0])
		cfg.Genesis, cfg.AwaitGenesis = filepath.Join(t.TempDir(), name), true
		network.must(os.WriteFile(cfg.Genesis, file, 0o600))

		ctx, cancel := context.WithCancel(t.Context())
		cfg.Started = func(ports node.Ports) {
			defer cancel()
			stranger, err := client.New(fmt.Sprint("127.0.0.1:", ports.API), nil)
			network.must(err)
			defer stranger.Close()
			if _, err := stranger.Status(ctx); client.Code(err) != api.CodeUnauthorized {
				t.Errorf("with the %s, a caller without a token gets %v", name, err)
			}
		}
		network.must(node.Run(ctx, cfg))
		cancel()

		stored, err := os.ReadFile(filepath.Join(cfg.DataDir, "genesis.json"))
		if err != nil || strings.Contains(string(stored), "private") || !cfg.IsPrivate() {
			t.Errorf("with the %s, the directory is private: %t, and has the genesis %s (%v)", name, cfg.IsPrivate(), stored, err)
		}
	}
}

func TestOneOwnerAdmitsAGuestAndAllSeeThat(t *testing.T) {
	t.Parallel()
	const host, other, guest, stranger = 0, 1, 2, 3
	network := newPrivateNet(t, 2, 2, func(p *chain.Params) { p.MaxIdle = 1000 })
	network.run(host, func(cfg *node.Config) { cfg.Guests = []string{network.owners[guest].peerID} })
	network.run(other)
	network.run(stranger)
	network.run(guest)

	network.follows(guest, host)
	network.eventually("the guest is ready", func() bool { return network.ready(guest).status == http.StatusOK })
	network.eventually("the other owner sees who admits whom", func() bool {
		g, h := network.peer(other, guest), network.peer(other, host)
		return g.Admission == api.AdmissionGuest && g.Private && g.GuestOf != nil && (*g.GuestOf)[0] == h.PeerID &&
			h.Admission == api.AdmissionMember && h.Guests != nil && (*h.Guests)[0] == g.PeerID
	})
	network.eventually("the status counts them", func() bool {
		return *network.status(other).Privacy == api.Privacy{Members: 1, Guests: 1}
	})

	network.eventually("the stranger says how it is admitted", func() bool {
		return strings.Contains(network.info(stranger).Message, "list "+network.owners[stranger].peerID+" as a guest")
	})
	if height := network.info(stranger).Height; height != 0 {
		t.Errorf("the stranger has block %d", height)
	}
}

func TestAChainBecomesPrivateWithoutAHalt(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const validators, follower = 4, 4
	network := newPrivateNet(t, validators, 1, nil)
	for i := range validators + 1 {
		network.run(i, notPrivate)
	}

	for i := range validators {
		network.stop(i)
		network.commit((i+1)%validators, network.faucet, network.oneUnit())
		network.run(i)
		network.eventually("it is ready", func() bool { return network.ready(i).status == http.StatusOK })
		network.commit(i, network.faucet, network.oneUnit())
		if i > 0 {
			continue
		}

		network.eventually("the open owners are reported", func() bool {
			s := network.status(0)
			return warnsOfOpenPeer(s.Warnings) && s.Privacy.NotPrivate == validators-1 && network.peer(0, 1).NotPrivate
		})
		network.eventually("they are counted", func() bool {
			return network.metric(0, "posnet_peers_not_private") == validators-1
		})
		if warnsOfOpenPeer(network.info(0).Warnings) {
			t.Error("the public /node tells strangers which peers are open")
		}
	}

	network.eventually("the warning ends", func() bool { return !warnsOfOpenPeer(network.status(0).Warnings) })
	network.isCutOff(follower, validators-1)
}

func TestBarringAnOwnerCutsOffItsFollower(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const remaining, barred, follower = 0, 1, 2
	network := newPrivateNet(t, 2, 1, nil)
	network.list(remaining, barred) // which must not help it
	network.list(barred, follower)
	for i := range 3 {
		network.run(i)
	}
	network.follows(follower, remaining)

	network.bar(remaining, barred, true)
	network.isCutOff(barred, remaining)
	network.isCutOff(follower, remaining)
	network.saysNotAdmitted(barred, "barred")
}

func TestAnOwnerThatHasLeftIsToldSo(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const remaining, leaver = 0, 1
	network := newPrivateNet(t, 2, 0, nil)
	network.run(remaining)
	network.run(leaver)
	network.follows(leaver, remaining)

	network.stake(remaining, leaver, 0)
	network.isCutOff(leaver, remaining)
	network.saysNotAdmitted(leaver, "minimum stake")
}

// saysNotAdmitted waits until that is a node's only warning.
func (network *privateNet) saysNotAdmitted(i int, why string) {
	network.eventually("the node says that it is not admitted", func() bool {
		found := network.status(i).Warnings
		return len(found) == 1 && found[0].Reason == api.WarningNotAdmitted && strings.Contains(found[0].Message, why)
	})
}

func TestAHaltedChainResumesWithAValidatorThatKnowsNoMemberAndHasNoSeeds(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const founder, successor, absent = 0, 1, 2
	network := newPrivateNet(t, 1, 2, nil)
	network.list(founder, successor)
	network.run(founder)
	network.run(successor)

	// The successor replaces the founder, which receives its last block and then nothing.
	network.register(founder, successor)
	network.stake(founder, successor, 100)
	network.eventually("the successor votes", func() bool { return network.info(successor).Validator })
	network.stake(successor, founder, 0)
	network.eventually("the founder knows that it has left", func() bool { return !network.info(founder).Validator })
	network.isCutOff(founder, successor)
	network.stop(founder)

	// A validator that has never run gets half of the stake.
	network.register(successor, absent)
	network.stake(successor, absent, 100)
	network.commit(successor, network.owners[absent].account, chain.Tx{Kind: chain.TxEnter, To: network.address(absent)})
	network.eventually("the chain halts", func() bool { return network.status(successor).Validators == 2 })
	waitForPayment := network.offer(successor, network.faucet, network.oneUnit())

	network.run(absent, func(cfg *node.Config) { cfg.Peers = nil })
	network.setLive(successor, "peers", network.apiAddress(absent))
	waitForPayment()
}

func TestAValidatorThatWasRemovedAsAbsentReturnsToAPrivateChain(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const absent = 3
	network := newPrivateNet(t, 4, 0, func(p *chain.Params) { p.Staking.AbsentLimit = 2 })
	for i := range 4 {
		network.run(i)
	}
	network.follows(absent, 0)

	network.stop(absent)
	network.eventually("it leaves the set", func() bool {
		all, err := network.ask(0).Validators(t.Context(), 0)
		network.must(err)
		return !slices.ContainsFunc(all.Validators, func(v api.Validator) bool {
			return v.Address == network.address(absent) && v.Stake > 0
		})
	})
	network.follows(0, 0)

	network.must(os.RemoveAll(filepath.Join(network.dirs[absent], "peers.json")))
	network.run(absent, network.seed(0))
	network.follows(absent, 0)
	network.eventually("it votes again", func() bool { return network.info(absent).Validator })
}

func TestAGuestJoinsAPrivateChainBySnapshot(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const seed, host, guest = 0, 1, 2
	network := newPrivateNet(t, 2, 1, nil)
	network.list(host, guest)
	network.run(seed)
	network.run(host)
	network.eventually("there are some blocks", func() bool { return network.info(seed).Height > 8 })

	trusted := network.status(seed)
	network.run(guest, network.seed(seed), func(cfg *node.Config) {
		cfg.TrustHeight, cfg.TrustHash = trusted.Height, trusted.BlockHash.String()
	})
	network.follows(guest, seed)
	if first := network.info(guest).FirstHeight; first < trusted.Height {
		t.Errorf("the guest has blocks from %d on: it was to join by snapshot", first)
	}
}

func TestAStoppedValidatorGetsASnapshotOfAPrivateChain(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const seed, stopped = 0, 3
	network := newPrivateNet(t, 4, 0, nil)
	for i := range stopped {
		network.run(i)
	}
	network.eventually("there are some blocks", func() bool { return network.info(seed).Height > 8 })

	cfg := alone(t, network.dirs[stopped])
	id, err := node.OpenIdentity(&cfg, cfg.Log.Logger)
	network.must(err)
	network.must(id.Signer.Stop(api.ReasonDoubleIdentity, signer.Slot{Height: 1, Kind: signer.Precommit}))
	network.must(id.Close())

	trusted := network.status(seed)
	network.run(stopped, func(cfg *node.Config) {
		cfg.TrustHeight, cfg.TrustHash = trusted.Height, trusted.BlockHash.String()
	})
	network.follows(stopped, seed)
}

func TestAPrivateChainResumesAfterAllItsNodesRestart(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const host, guest = 1, 3
	network := newPrivateNet(t, 3, 1, nil)
	network.list(host, guest)
	for i := range guest + 1 {
		network.run(i)
	}
	network.follows(guest, host)

	for i := range guest + 1 {
		network.stop(i)
	}
	network.run(guest)
	for i := range guest {
		network.run(i)
	}
	network.eventually("the guest is ready", func() bool { return network.ready(guest).status == http.StatusOK })
	network.commit(guest, network.faucet, network.oneUnit())
}

func TestANewcomerJoinsAClosedPrivateChainOnceItIsAdmitted(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const founder, newcomer = 0, 1
	network := newPrivateNet(t, 1, 1, func(p *chain.Params) { p.Staking.Closed = 1 })
	network.list(founder, newcomer)
	network.run(founder)
	network.run(newcomer)
	network.follows(newcomer, founder)

	network.register(founder, newcomer)
	network.isCutOff(newcomer, founder)

	network.bar(founder, newcomer, false)
	network.stake(founder, newcomer, 100)
	network.list(founder) // its stake admits it now
	network.eventually("it votes", func() bool { return network.info(newcomer).Validator })
	network.commit(newcomer, network.faucet, network.oneUnit())
}
