package replica_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/sim/disk"
)

// fetch brings a machine some blocks in one batch.
func (m *machine) fetch(blocks []certified) error {
	var following []replica.Fetched
	for i := 1; i < len(blocks); i++ {
		following = append(following, replica.Fetched{Block: blocks[i].raw(), Certificate: blocks[i].rawCert()})
	}
	return m.replica.ApplyCertified(blocks[0].raw(), blocks[0].rawCert(), following...)
}

// bootFollower opens a node that does not vote, on a new disk.
func bootFollower(t *testing.T) (*machine, *disk.Disk) {
	t.Helper()
	d := disk.New()
	must(t, signer.Create(d, keep, consensusKey, vrfKey))
	m, err := boot(d, newRecorder(), false)
	must(t, err)
	return m, d
}

func TestFetchedBlocksShareOneSyncAndAreReportedAfterIt(t *testing.T) {
	t.Parallel()
	blocks := history(t, 4)
	m, d := bootFollower(t)

	syncs := 0
	d.Watch(disktest.BeforeEach(func(_ int, op disk.Op) error {
		if kindOf(op) != "database log: sync" {
			return nil
		}
		syncs++
		if tip, err := m.store.Tip(); err != nil || tip.Height != 0 || m.w.fork().decided != 0 {
			t.Errorf("a block is visible before its sync: tip %d, %v", tip.Height, err)
		}
		return nil
	}))
	must(t, m.fetch(blocks))
	d.Watch(nil)

	if syncs != 1 || m.height() != 4 || len(m.w.blocks) != 4 {
		t.Errorf("%d syncs, height %d, %d blocks reported; want 1, 4 and 4", syncs, m.height(), len(m.w.blocks))
	}
	for height := uint64(1); height <= 4; height++ {
		_, set, err := replica.ReadDraw(m.store, height)
		if err != nil || set.Hash() != blocks[height-1].block.Header.Set {
			t.Errorf("the draw of height %d is not recorded: %v", height, err)
		}
	}
	must(t, errors.Join(rooted(m), m.close()))
}

func TestAWrongBlockInABatchFailsOnlyWhenItComesFirst(t *testing.T) {
	t.Parallel()
	good := history(t, 4)
	for name, c := range map[string]struct {
		bend    func(*certified)
		hostile bool
	}{
		"a forged certificate": {func(c *certified) { c.cert.Signatures = []chain.Signature{{1}} }, true},
		"another body":         {func(c *certified) { c.block.Txs = nil }, true},
		"another state root":   {func(c *certified) { c.block.Header.State[0]++; c.sign(); c.certify() }, false},
		"an earlier time":      {func(c *certified) { c.block.Header.Time = 1; c.sign(); c.certify() }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			blocks := []certified{good[0], good[1], good[2], good[3]}
			c.bend(&blocks[2])
			m, _ := bootFollower(t)

			must(t, m.fetch(blocks))
			if m.height() != 2 {
				t.Fatalf("height %d, want 2", m.height())
			}
			if err := m.fetch(blocks[2:]); err == nil || errors.Is(err, replica.ErrHostile) != c.hostile {
				t.Errorf("the wrong block gave %v; want an error, hostile: %v", err, c.hostile)
			}
			must(t, errors.Join(rooted(m), m.close()))
		})
	}
}

func TestATransactionInALaterBlockOfABatchIsNotReportedAsDropped(t *testing.T) {
	t.Parallel()
	blocks := history(t, 3)
	m, _ := bootFollower(t)
	for i := range blocks {
		for _, raw := range blocks[i].block.Txs {
			_, err := m.replica.Pool().Add(raw)
			must(t, err)
		}
	}

	must(t, m.fetch(blocks))
	if left := m.replica.Pool().Stats().Transactions; left != 0 || len(m.drops) != 0 {
		t.Errorf("%d transactions wait, and these were dropped: %v", left, m.drops)
	}
	must(t, m.close())
}

func TestAFeeThatRisesAndFallsWithinABatchDropsWhatPeersHaveDropped(t *testing.T) {
	t.Parallel()
	g := network(func(g *chain.Genesis) { g.Params.Authority = faucet.Public() })
	low, high := g.Params, g.Params
	high.MinFee = 2*low.MinFee + 1
	add := func(m *machine, tx chain.Tx) {
		t.Helper()
		tx.From, tx.ValidUntil = faucet.Public(), 1<<50
		_, err := m.replica.Pool().Add(chain.Encode(&chain.SignedTx{Tx: tx, Signature: faucet.Sign(chain.TxMessage(g.Hash(), &tx))}))
		must(t, err)
		m.replica.PoolChanged()
	}

	forger, err := bootInto(g, newDisk(t), newRecorder(), true)
	must(t, err)
	add(forger, chain.Tx{Kind: chain.TxDecide, Nonce: 1, Fee: high.MinFee, Payload: chain.ParamsPayload(&low, &high)})
	must(t, forger.reach(1))
	add(forger, chain.Tx{Kind: chain.TxDecide, Nonce: 2, Fee: high.MinFee, Payload: chain.ParamsPayload(&high, &low)})
	must(t, forger.reach(2))
	blocks := closeWithBlocks(t, forger, 2)

	follower, err := bootInto(g, newDisk(t), newRecorder(), false)
	must(t, err)
	add(follower, chain.Tx{Kind: chain.TxTransfer, Nonce: 4, To: account.Public(), Amount: 1, Fee: low.MinFee}) // after a gap
	for follower.height() < 2 {
		must(t, follower.fetch(blocks[follower.height():]))
	}
	if left := follower.replica.Pool().Stats().Transactions; left != 0 || len(follower.drops) != 1 {
		t.Errorf("%d transactions wait, and these were dropped: %v; want the transfer dropped", left, follower.drops)
	}
	must(t, follower.close())
}

func TestAFreezeThatIsLiftedWithinABatchDropsWhatPeersHaveDropped(t *testing.T) {
	t.Parallel()
	forger := newBank(t, 1, 0)
	before := forger.height()
	unfreeze := chain.Tx{Kind: chain.TxFreeze, To: customer.Public(), Payload: chain.FreezePayload(euro, false)}
	for _, tx := range []chain.Tx{freezeOfCustomer(), unfreeze} {
		forger.urgent(faucet, tx)
		must(t, forger.pay())
	}
	blocks := storedBlocks(t, forger.machine, before+2)

	m, err := bootInto(forger.genesis, newDisk(t), newRecorder(), false)
	must(t, err)
	follower := &bank{machine: m, t: t}
	must(t, follower.fetch(blocks[:before]))
	follower.customerPays()
	for follower.height() < before+2 {
		must(t, follower.fetch(blocks[follower.height():]))
	}

	if len(follower.drops) != 1 {
		t.Errorf("these were dropped: %v; want the payment", follower.drops)
	}
	for _, dropped := range follower.drops {
		if dropped.why != chain.RefusedFrozen {
			t.Errorf("the payment was dropped as %s, want %s", dropped.why, chain.RefusedFrozen)
		}
	}
	must(t, follower.close())
}

func TestAnUnknownOwnSignatureWithinABatchStopsTheValidatorBeforeItsBlockIsStored(t *testing.T) {
	t.Parallel()
	blocks := history(t, 3)

	// Its sign-state knows block 1, and it has lost its database.
	mem, w := newDisk(t), newRecorder()
	m, err := boot(mem, w, true)
	must(t, err)
	must(t, errors.Join(m.reach(1), m.close(), mem.RemoveAll("db"), mem.RemoveAll("wal")))
	m, err = boot(mem, w, true)
	must(t, err)

	must(t, m.fetch(blocks))
	if m.height() != 1 || m.halted != "" {
		t.Fatalf("height %d, halted %q; want 1, and not halted yet", m.height(), m.halted)
	}
	must(t, m.fetch(blocks[1:]))
	if m.halted != "DoubleIdentity" {
		t.Errorf("halted %q, want DoubleIdentity", m.halted)
	}
	must(t, m.close())
}

func TestACrashWhileCatchingUpLeavesWholeBatches(t *testing.T) {
	t.Parallel()
	const batch = 3
	blocks := history(t, 3*batch)
	m, d := bootFollower(t)

	continues := func(on *disk.Disk, w *recorder) error {
		reported := w.decided
		again, err := boot(on, w, false)
		if err != nil {
			return err
		}
		at := again.height()
		if at < reported || at%batch != 0 {
			err = fmt.Errorf("it is at height %d, and block %d was reported", at, reported)
		}
		if at < 3*batch {
			err = errors.Join(err, again.fetch(blocks[at:]))
		}
		if again.height() != 3*batch {
			err = errors.Join(err, fmt.Errorf("it stays at height %d", again.height()))
		}
		return errors.Join(err, rooted(again), again.close())
	}

	crashes := uint64(0)
	d.Watch(watchAll(func(at string, op disk.Op) {
		for _, loss := range disktest.Losses(crashes, 1) {
			crashes++
			if err := continues(d.Crash(loss), m.w.fork()); err != nil {
				t.Errorf("crash %s %v of %s, %v: %v", at, op.Kind, op.Path, disktest.Describe(loss), err)
			}
		}
	}))
	for from := 0; from < len(blocks); from += batch {
		must(t, m.fetch(blocks[from:from+batch]))
	}
	d.Watch(nil)

	must(t, m.close())
	if crashes < 20 {
		t.Errorf("only %d crashes were tried", crashes)
	}
}
