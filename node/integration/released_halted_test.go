package integration

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
)

// Release 0.4.0, which could not recover a chain, wrote this directory. It notarised [releasedContract] and staked 900 POS
// on a second validator that never ran. Its node was killed in the halt that followed, after it had voted. Never change it.
const releasedHaltedData = "testdata/halted-0.4.0.tar.gz"

func TestAChainThatHaltedUnderRelease040IsRecovered(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	unpackReleased(t, releasedHaltedData, dir)
	placeReleasedKeys(t, dir, false)
	network := &privateNet{testNet: &testNet{
		t: t, faucet: releasedKey("faucet"), genesis: new(chain.Genesis), dirs: []string{dir}, nodes: make([]*testNode, 1),
	}}
	network.start(0)
	network.get(0, "genesis", network.genesis)

	text, err := os.ReadFile(filepath.Join(dir, "contract.proof.json"))
	network.must(err)
	proof, err := notary.Parse(text)
	network.must(err)
	_, err = proof.Check(network.genesis.Hash(), chain.Sum([]byte(releasedContract)))
	network.must(err)

	lost := releasedKey("lost").Public()
	_, adopt := network.planFrom(recovery.Request{Drop: []chain.Address{lost}}, 0)
	network.stop(0)
	network.tune = func(_ int, cfg *node.Config) { adopt(cfg) }
	network.start(0)

	payee := chain.Address(releasedKey("mill").Public())
	network.commit(0, network.faucet, chain.Tx{Kind: chain.TxTransfer, To: payee, Amount: 1, Fee: 10_000})
	var account struct{ Balance string }
	network.get(0, "accounts/"+payee.String(), &account)
	if account.Balance != "1500001" {
		t.Errorf("the payee has %s, want the 1500000 from before the halt and 1 more", account.Balance)
	}
}
