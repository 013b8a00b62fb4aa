package integration

import (
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// A new node needs the fee and stake, and no manual step: it registers, enters the set and votes.
func TestANodeJoinsTheSetByItself(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 3, func(p *chain.Params) { p.MinFee, p.MaxIdle, p.SetDelay = 10, 200, 2 })
	for i := range 3 {
		network.start(i)
	}
	network.dirs, network.nodes = append(network.dirs, t.TempDir()), append(network.nodes, nil)
	network.tune = func(_ int, cfg *node.Config) { cfg.Register = true }
	network.start(3)
	var n struct {
		Address   chain.Address
		Validator bool
		Signed    uint64
	}
	network.get(3, "node", &n)
	network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: n.Address, Amount: 10, Fee: 10}, "?wait=final")
	var all struct {
		Validators []struct{ Address chain.Address }
	}
	network.eventually("it is registered", func() bool {
		network.get(0, "validators", &all)
		return len(all.Validators) == 4
	})
	network.sign(0, chain.Tx{Kind: chain.TxStake, Nonce: 2, To: n.Address, Amount: 100, Fee: 10}, "?wait=final")
	network.eventually("it votes", func() bool {
		network.get(3, "node", &n)
		return n.Validator && n.Signed > 0
	})
}
