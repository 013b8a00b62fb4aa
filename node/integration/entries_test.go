package integration

import (
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// entries returns what node i has up to a height, and the first height that it has.
func (network *testNet) entries(i int, accounts []chain.Address, upTo uint64) (all []api.Entry, first uint64) {
	network.t.Helper()
	q := api.EntryQuery{Accounts: accounts, Limit: api.MaxEntries}
	page, err := network.client(i).Entries(network.t.Context(), q)
	if err != nil {
		network.t.Fatalf("entries of node %d: %v", i, err)
	}
	if page.Height < upTo {
		network.t.Fatalf("the entries of node %d end at block %d, before %d", i, page.Height, upTo)
	}
	return slices.DeleteFunc(page.Entries, func(e api.Entry) bool { return e.Height > upTo }), page.FirstHeight
}

func TestArchivePrunedAndJoinedNodesReturnTheSameEntries(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs three nodes until one has removed blocks")
	}
	t.Parallel()
	const archive, pruned, joined = 0, 1, 2
	network := newTestNet(t, 2, func(p *chain.Params) { p.MaxIdle, p.BlockReward = 2000, 1007 })
	network.tune = func(i int, cfg *node.Config) {
		if i == pruned {
			cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1
		}
	}
	network.start(archive)
	network.start(pruned)

	nonce := uint64(0)
	pay := func() {
		nonce++
		network.transfer(archive, nonce)
	}
	network.eventually("a node has removed blocks", func() bool {
		pay()
		var n aNode
		network.get(pruned, "node", &n)
		return n.FirstHeight > 1
	})

	network.dirs, network.nodes = append(network.dirs, t.TempDir()), append(network.nodes, nil)
	network.trusting(5)
	network.start(joined)
	for range 3 {
		pay()
	}
	upTo := network.height(archive)
	network.eventually("all have the payments", func() bool { return min(network.height(pruned), network.height(joined)) >= upTo })

	for _, accounts := range [][]chain.Address{nil, {network.faucet.Public(), network.genesis.Validators[0].Address}} {
		complete, first := network.entries(archive, accounts, upTo)
		if first != 1 {
			t.Fatalf("the entries of the archive begin at block %d", first)
		}

		for _, i := range []int{pruned, joined} {
			got, first := network.entries(i, accounts, upTo)
			want := slices.DeleteFunc(slices.Clone(complete), func(e api.Entry) bool { return e.Height < first })
			if first == 1 || len(got) == 0 || !reflect.DeepEqual(got, want) {
				t.Errorf("node %d from block %d on:\ngot  %+v\nwant %+v", i, first, got, want)
			}

			earlier := api.EntryQuery{Accounts: accounts, Cursor: api.CursorAt(network.genesis.Hash(), first-1)}
			if page, err := network.client(i).Entries(t.Context(), earlier); client.Code(err) != api.CodePruned {
				t.Errorf("node %d before block %d: got %+v, %v; want %s", i, first, page, err, api.CodePruned)
			}
		}
	}
}

// entriesAddUp checks the faucet's entries on the data of a release that ends at a height. A release without payouts
// leaves no entries, and the node must say so.
func (network *testNet) entriesAddUp(released uint64) {
	t, c := network.t, network.client(0)
	t.Helper()
	faucet := []chain.Address{network.faucet.Public()}
	balances, err := c.Balances(t.Context(), api.BalanceQuery{Accounts: faucet})
	if err != nil {
		t.Fatal(err)
	}
	genesis, _, err := c.Genesis(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	all, first := network.entries(0, faucet, released)
	if first > released {
		_, err := c.Entries(t.Context(), api.EntryQuery{Cursor: api.CursorAt(genesis.Hash(), released)})
		if client.Code(err) != api.CodePruned {
			t.Errorf("the entries of a block without payouts: got %v, want %s", err, api.CodePruned)
		}
		return
	}

	opening := balances.Balances[0].Amount
	for _, entry := range all {
		opening -= entry.Amount
	}
	if !slices.Contains(genesis.Accounts, chain.GenesisAccount{Address: faucet[0], Balance: uint64(opening)}) {
		t.Errorf("the opening balance at block %d is %d, and the genesis has %v", first, opening, genesis.Accounts)
	}
}
