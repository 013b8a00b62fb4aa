package integration

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/store"
)

// A file is proven from the genesis hash alone, by a node that has removed the blocks in which the validators changed, twice.
func TestAPrunedNodeProvesAFileAfterTheValidatorsChanged(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := newTestNet(t, 2, func(p *chain.Params) { p.MaxIdle, p.SetDelay = 40, 2 })
	network.tune = func(_ int, cfg *node.Config) { cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1<<20 } // which it always exceeds
	for i := range 2 {
		network.start(i)
	}
	// First one of the two has nearly all stake, then the other one.
	for i, amount := range []uint64{1 << 20, 1 << 40} {
		network.sign(0, chain.Tx{Kind: chain.TxStake, Nonce: uint64(i) + 1, To: network.genesis.Validators[i].Address, Amount: amount}, "?wait=final")
	}
	changed := network.height(0) + network.genesis.Params.SetDelay
	var n aNode
	network.eventually("these blocks are gone", func() bool {
		network.get(0, "node", &n)
		return n.FirstHeight > changed
	})
	file := chain.Sum([]byte("a file"))
	id := network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: 3, To: network.faucet.Public(), Amount: 1, Memo: []byte(notary.Memo(file))}, "?wait=final")
	p := new(notary.Proof)
	if code := network.get(0, "transactions/"+id+"/proof", p); code != http.StatusOK {
		t.Fatalf("the proof: %d", code)
	}
	fact, err := p.Check(network.genesis.Hash(), file)
	if err != nil || fact.Total < 1<<40 {
		t.Errorf("%+v, %v", fact, err)
	}
}

// provesLatest reports whether a node proves its last block from the genesis.
func (network *testNet) provesLatest(i int) bool {
	var proof api.BlockProof
	if network.get(i, "blocks/latest/proof", &proof) != http.StatusOK {
		return false
	}
	_, err := (&notary.Path{Blocks: proof.Blocks}).Check(network.genesis, nil)
	require.NoError(network.t, err)
	return true
}

func TestANodeThatJoinsBySnapshotGetsTheProofOfItsValidators(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 2, func(p *chain.Params) { p.MaxIdle, p.SetDelay = 200, 2 })
	network.start(0)
	network.start(1)

	// Node 0 gets nearly all stake, and then signs alone: with half of the stake of the genesis.
	var survivor struct{ Address chain.Address }
	network.get(0, "node", &survivor)
	network.sign(0, chain.Tx{Kind: chain.TxStake, Nonce: 1, To: survivor.Address, Amount: 1 << 40}, "?wait=final")
	awaitBlocks := func() {
		height := network.height(0) + network.genesis.Params.SetDelay + 1
		network.eventually("the chain continues", func() bool { return network.height(0) > height })
	}
	awaitBlocks()
	network.stop(1)
	awaitBlocks()

	const heir = 2
	network.dirs, network.nodes = append(network.dirs, t.TempDir()), append(network.nodes, nil)
	network.trusting(network.height(0))
	network.start(heir)
	network.eventually("the node that joined proves its blocks", func() bool { return network.provesLatest(heir) })

	network.stop(0)
	network.stop(heir)
	network.start(heir)
	if !network.provesLatest(heir) {
		t.Fatal("it has no proof after a restart without peers")
	}

	// A node that joined under 0.5.0 lacks this record.
	network.stop(heir)
	db, err := store.Open(vfs.Default, filepath.Join(network.dirs[heir], "db"), store.Options{Logger: quiet().Logger})
	require.NoError(t, err)
	require.NoError(t, db.SetLocal(store.KV{Key: []byte("|")}))
	require.NoError(t, db.Close())
	network.start(heir)
	if network.provesLatest(heir) {
		t.Fatal("it has a proof without the record")
	}
	network.start(0)
	network.eventually("a peer has brought the proof", func() bool { return network.provesLatest(heir) })
}
