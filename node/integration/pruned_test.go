package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// seesTrailing reports whether the status, the validators and the metrics of a node say that one of four trails.
func (network *testNet) seesTrailing(i int, address string) bool {
	var status api.Status
	var set api.Validators
	network.get(i, "status", &status)
	network.get(i, "validators", &set)

	quarter := status.TotalStake / 4
	inStatus := !status.FaultTolerant && status.OnlineStake == 3*quarter && status.TrailingStake == quarter
	inList := !slices.ContainsFunc(set.Validators, func(v api.Validator) bool {
		return v.Trailing != (v.Address.String() == address) || v.Online == v.Trailing
	})
	inMetrics := network.metric(i, "posnet_fault_tolerant") == 0 && network.metric(i, "posnet_validators_offline") == 1
	blamesPeers := slices.ContainsFunc(status.Warnings, func(w api.Warning) bool { return w.Reason == api.ReasonListening })
	return inStatus && inList && inMetrics && !blamesPeers
}

// A node that was offline while the others dropped the blocks it needs next reports that, and downloads a snapshot once it trusts a block; it
// keeps its keys, and what it has until then.
func TestANodeThatWasAwayForTooLongTakesOverAState(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := newTestNet(t, 4, func(p *chain.Params) { p.MaxIdle = 60 })
	network.tune = func(_ int, cfg *node.Config) { cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1<<20 } // which it always exceeds
	for i := range 4 {
		network.start(i)
	}
	network.eventually("the chain begins", func() bool { return network.height(3) > 2 })
	var was aNode
	network.get(3, "node", &was)
	network.stop(3)
	var other aNode
	network.eventually("the others have dropped blocks", func() bool {
		first := true
		for i := range 3 {
			network.get(i, "node", &other)
			first = first && other.FirstHeight > was.Height+20
		}
		return first
	})
	if other.Height < other.FirstHeight+node.MinKeepBlocks-1 {
		t.Errorf("only the blocks from %d to %d are kept", other.FirstHeight, other.Height)
	}

	network.start(3)
	var n aNode
	network.eventually("the node reports what it lacks", func() bool {
		network.get(3, "node", &n)
		return n.Reason == "HistoryMissing"
	})
	if n.Height < was.Height || n.FirstHeight != 1 {
		t.Errorf("it had the blocks up to %d, now it has those from %d to %d", was.Height, n.FirstHeight, n.Height)
	}
	for i := range 4 {
		network.eventually(fmt.Sprint("node ", i, " counts it as trailing, and as no spare"), func() bool {
			return network.seesTrailing(i, network.self(3).Address)
		})
	}
	network.stop(3)

	// The others keep only some seconds of this chain, and would drop the trusted block while the node waits for its missing one.
	tune := network.tune
	network.tune = nil
	for i := range 3 {
		network.stop(i)
		network.start(i)
	}

	var b aBlock
	network.get(0, "blocks/latest", &b)
	network.tune = func(i int, cfg *node.Config) {
		tune(i, cfg)
		cfg.TrustHeight, cfg.TrustHash = b.Height, b.Hash
	}
	network.start(3)
	network.eventually("it has taken over a state and follows", func() bool {
		resp, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/api/v1/node", network.nodes[3].ports.API))
		if err != nil {
			return false // it is about to start again
		}
		defer resp.Body.Close()
		if err := json.NewDecoder(resp.Body).Decode(&n); err != nil {
			return false
		}
		return n.FirstHeight > was.Height && n.Height > b.Height+2 && n.Reason == ""
	})
	network.eventually("another node has its last block", func() bool { return network.height(0) >= n.Height })
	var mine, theirs aBlock
	at := fmt.Sprint("blocks/", n.Height)
	network.get(3, at, &mine)
	if network.get(0, at, &theirs); mine != theirs || mine.Hash == "" {
		t.Errorf("its block is %+v, that of others %+v", mine, theirs)
	}
}
