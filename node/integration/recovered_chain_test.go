package integration

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
)

// planFrom waits until the reports of some nodes give a plan, and returns it with a setting that adopts it.
func (network *privateNet) planFrom(request recovery.Request, nodes ...int) (list *recovery.List, adopt func(*node.Config)) {
	network.t.Helper()
	request.Reason = "lost"
	var refusal string
	network.eventually("a recovery can be planned", func() bool {
		var reports []*recovery.Report
		for _, i := range nodes {
			reports = append(reports, network.report(i))
		}

		var err error
		list, err = recovery.Plan(reports, request)
		if err != nil && err.Error() != refusal {
			refusal = err.Error()
			network.t.Log("no plan yet:", refusal)
		}
		return err == nil
	})

	path := filepath.Join(network.t.TempDir(), "recovery.json")
	network.must(os.WriteFile(path, list.MarshalFile(), 0o600))
	return list, func(cfg *node.Config) { cfg.Recovery = path }
}

func (network *privateNet) report(i int) *recovery.Report {
	network.t.Helper()
	c := network.ask(i)
	defer c.Close()
	report, err := c.Recovery(network.t.Context(), true)
	network.must(err)
	return report
}

// restartAll stops nodes and starts them again. They have then forgotten which validators were online.
func (network *privateNet) restartAll(nodes []int, changes ...func(*node.Config)) {
	network.t.Helper()
	for _, i := range nodes {
		network.stop(i)
	}
	for _, i := range nodes {
		network.run(i, changes...)
	}
}

func (network *privateNet) trustingBlock(at int, height uint64) func(*node.Config) {
	network.t.Helper()
	c := network.ask(at)
	defer c.Close()
	b, err := c.Block(network.t.Context(), strconv.FormatUint(height, 10))
	network.must(err)
	return func(cfg *node.Config) { cfg.TrustHeight, cfg.TrustHash = height, b.Hash.String() }
}

func (network *privateNet) reaches(i int, height uint64) {
	network.t.Helper()
	network.eventually("node "+strconv.Itoa(i)+" has block "+strconv.FormatUint(height, 10), func() bool {
		return network.info(i).Height >= height
	})
}

// provesWith checks that a node proves a new file and an account to a reader with the list, and not to one without.
func (network *privateNet) provesWith(i int, list *recovery.List) {
	network.t.Helper()
	ctx, c, genesis := network.t.Context(), network.ask(i), network.genesis.Hash()
	defer c.Close()

	file := chain.Sum([]byte("a file"))
	account, err := c.Account(ctx, network.faucet.Public(), false)
	network.must(err)
	tx := network.oneUnit()
	tx.From, tx.Nonce, tx.Memo = network.faucet.Public(), account.NextNonce, []byte(notary.Memo(file))
	raw := chain.SignTx(genesis, &tx, network.faucet.Sign)
	var p *notary.Proof
	_, err = c.Put(ctx, raw, 0)
	network.must(err)
	network.eventually("the file has a proof", func() bool {
		p, err = c.Proof(ctx, tx.ID())
		return err == nil
	})
	_, err = p.CheckWith(genesis, list, file)
	network.must(err)
	if _, err := p.Check(genesis, file); !errors.Is(err, notary.ErrUntrustedRecovery) {
		network.t.Errorf("the proof without the recovery: %v", err)
	}

	account, err = c.Account(ctx, network.faucet.Public(), true)
	network.must(err)
	verifier, err := client.NewVerifier(genesis, list.Records())
	network.must(err)
	set, err := verifier.TrustedSet(ctx, c, network.genesis, account.Proof.Height, account.Proof.Header.Set)
	network.must(err)
	_, err = verifier.VerifyAccount(set, account)
	network.must(err)
	if _, err := c.TrustedSet(ctx, network.genesis, account.Proof.Height, account.Proof.Header.Set); err == nil {
		network.t.Error("the validators follow from the genesis without the recovery")
	}
}

func TestAPrivateChainKeepsItsGuestsAndShutsOutRemovedValidatorsAfterARecovery(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes ten seconds")
	}
	const lost, guest, newcomer = 2, 3, 4
	survivors := []int{0, 1}
	network := newPrivateNet(t, 3, 2, nil)
	network.list(0, guest, newcomer)
	for i := range guest + 1 {
		network.run(i)
	}
	network.reaches(guest, 3)
	network.stop(lost)
	network.stop(guest)
	network.restartAll(survivors)

	list, adopt := network.planFrom(recovery.Request{Drop: []chain.Address{network.address(lost)}}, survivors...)
	recordHeight := list.Newest().BlockHeight()
	network.restartAll(survivors, adopt)
	network.reaches(0, recordHeight+1)
	network.provesWith(0, list)

	network.run(guest, func(cfg *node.Config) { cfg.InvitedRecoveries = list })
	if adopted := network.info(guest).Recovery; adopted != nil {
		t.Errorf("a node with blocks has adopted %+v from an invitation", adopted)
	}
	network.restartAll([]int{guest}, adopt, func(cfg *node.Config) {
		cfg.TrustHeight, cfg.TrustHash = recordHeight, chain.Hash{1}.String()
	})
	if err := <-network.nodes[guest].done; err == nil || !strings.Contains(err.Error(), "this node trusts only") {
		t.Errorf("a node that trusts another block than the record's has ended with %v", err)
	}
	network.nodes[guest] = nil
	network.run(guest)
	network.follows(guest, 0)

	network.setLive(newcomer, invitation.RecoveryKey, string(list.MarshalFile()))
	network.run(newcomer, network.trustingBlock(0, 1))
	network.follows(newcomer, 0)
	if first := network.info(newcomer).FirstHeight; first <= recordHeight {
		t.Errorf("the newcomer has blocks from %d on: it was to join by snapshot", first)
	}
	network.provesWith(newcomer, list)

	network.stop(guest)
	network.stop(newcomer)
	network.run(lost, adopt)
	network.isCutOff(lost, 0)
	if got := network.info(lost).Height; got >= recordHeight {
		t.Errorf("the removed validator has block %d, and the record is in block %d", got, recordHeight)
	}
}

func TestANodeWithoutBlocksAdoptsTheRecoveryOfANewerInvitation(t *testing.T) {
	t.Parallel()
	const newcomer = 1
	network := newPrivateNet(t, 1, 1, nil)
	v := network.genesis.Validators[0]
	list, err := recovery.NewList([]chain.Recovery{{
		Genesis: network.genesis.Hash(), Height: 5, Parent: chain.Hash{1}, Round: 2, EmptyUntil: 5, Reason: "lost",
		Members: []chain.RecoveryValidator{{Address: v.Address, Keys: v.Keys, Stake: 100}},
	}})
	network.must(err)

	network.run(newcomer)
	network.setLive(newcomer, invitation.RecoveryKey, string(list.MarshalFile()))
	network.nodes[newcomer].ports = <-network.nodes[newcomer].started
	if got := network.info(newcomer).Recovery; got == nil || got.Fingerprint != list.Fingerprint() {
		t.Errorf("it has adopted %+v, want %s", got, list.Fingerprint())
	}
}

func TestAnHeirJoinsAPrivateChainBySnapshotWhileItsRecoveryIsPending(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes ten seconds")
	}
	const lost, guest, heir = 0, 1, 2
	network := newPrivateNet(t, 1, 2, func(p *chain.Params) { p.MaxIdle = 20 })
	prune := func(cfg *node.Config) { cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1<<20 } // which it always exceeds
	network.list(lost, guest)
	network.run(lost)
	network.run(guest)
	network.reaches(guest, 3)
	network.stop(lost)
	network.restartAll([]int{guest})

	replacement := recovery.Replacement{
		Lost: network.address(lost), Address: network.address(heir), Keys: network.owners[heir].registration.Keys,
	}
	list, adopt := network.planFrom(recovery.Request{Replace: []recovery.Replacement{replacement}, AcceptLoss: true}, guest)
	record := list.Newest()
	network.restartAll([]int{guest}, adopt)
	network.list(heir, guest)
	network.run(heir, prune, network.trustingBlock(guest, 1), func(cfg *node.Config) { cfg.InvitedRecoveries = list })
	network.reaches(guest, record.Height+1)

	network.eventually("the record's block is removed", func() bool { return network.info(heir).FirstHeight > record.Height })
	network.restartAll([]int{heir})
	network.provesWith(heir, list)
}

func TestAMemberThatIsTooFarBehindReplacesItsStateWhileTheRecoveryIsPending(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes half a minute")
	}
	const lagging = 4
	network := newPrivateNet(t, 5, 0, func(p *chain.Params) { p.MaxIdle = 20 })
	prune := func(cfg *node.Config) { cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1<<20 } // which it always exceeds
	for i := range 5 {
		network.run(i, prune)
	}
	network.follows(lagging, 0)
	// A node that has only caught up looks like one that has lost its volume.
	network.eventually("the last node has voted", func() bool { return network.report(lagging).Lost == "" })
	left := network.info(lagging).Height
	network.stop(lagging)
	network.eventually("its next blocks are removed", func() bool {
		return min(network.info(0).FirstHeight, network.info(1).FirstHeight) > left+10
	})
	network.stop(2)
	network.stop(3)
	network.restartAll([]int{0, 1, lagging}, prune)

	request := recovery.Request{Drop: []chain.Address{network.address(2), network.address(3)}}
	list, adopt := network.planFrom(request, 0, 1, lagging)
	network.stop(lagging)
	network.restartAll([]int{0, 1}, prune, adopt)
	network.run(lagging, prune, adopt, network.trustingBlock(0, network.info(0).FirstHeight+1))

	network.reaches(0, list.Newest().BlockHeight()+1) // not without it
	network.nodes[lagging].ports = <-network.nodes[lagging].started
	network.provesWith(lagging, list)
}
