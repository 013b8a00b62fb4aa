package statement_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

const (
	euro         = "EURB.812.3"
	firstBalance = 1000 * chain.UnitsPerPOS // of alice
)

var (
	alice, bob  = chain.Address{1}, chain.Address{2}
	genesisTime = time.Date(2026, 1, 30, 12, 0, 0, 0, time.UTC)
)

// node has the entries of alice, of any kind and asset. Each of its pages is one block.
type node struct {
	times   []time.Time // of the genesis and of each block
	entries []api.Entry // oldest first
	first   uint64      // the first block whose entries it has

	beforePage func() // runs when entries are asked for
	missing    string // the id of an entry that it leaves out
}

func newNode() *node { return &node{times: []time.Time{genesisTime}, first: 1} }

func entry(kind string, amount api.SignedUnits) api.Entry {
	return api.Entry{Account: alice, Asset: api.AssetPOS, Kind: kind, Amount: amount}
}

func (n *node) height() uint64 { return uint64(len(n.times) - 1) }

// forge adds a block, some time after the last one.
func (n *node) forge(after time.Duration, entries ...api.Entry) {
	at := n.times[n.height()].Add(after)
	n.times = append(n.times, at)
	for i, e := range entries {
		e.ID = fmt.Sprintf("%d-%d-0-c1571854", n.height(), i)
		e.Height = n.height()
		e.Time = api.TimeOf(at)
		n.entries = append(n.entries, e)
	}
}

// balanceBefore adds up forwards from the genesis, unlike a statement.
func (n *node) balanceBefore(asset string, t time.Time) api.SignedUnits {
	var sum api.SignedUnits
	if asset == api.AssetPOS {
		sum = api.SignedUnits(firstBalance)
	}
	for _, e := range n.entries {
		if e.Asset == asset && e.Time.Before(t) {
			sum += e.Amount
		}
	}
	return sum
}

func (n *node) Asset(_ context.Context, name string, _ bool) (*api.Asset, error) {
	if name != euro {
		return nil, errors.New("no such asset")
	}
	return &api.Asset{Asset: euro, Decimals: 2}, nil
}

func (n *node) Balances(_ context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	page := &api.BalancePage{Height: n.height(), Time: api.TimeOf(n.times[n.height()])}
	asset := q.Assets[0]
	switch {
	case asset == api.AllAssets && q.Cursor == "":
		asset, page.Next = api.AssetPOS, euro
	case asset == api.AllAssets:
		asset = q.Cursor
	}

	if amount := n.balanceBefore(asset, page.Time.Add(time.Hour)); amount != 0 {
		page.Balances = []api.Balance{{Account: alice, Asset: asset, Amount: amount}}
	}
	return page, nil
}

func (n *node) Entries(_ context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	if n.beforePage != nil {
		n.beforePage()
	}
	digits, _, _ := strings.Cut(q.Cursor, ".")
	above, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || !q.Descending {
		return nil, fmt.Errorf("unexpected query %+v", q)
	}

	page := &api.EntryPage{FirstHeight: n.first, Height: above - 1}
	if page.Height < n.first || n.times[page.Height].Before(q.Since) {
		return page, nil
	}
	for _, e := range slices.Backward(n.entries) {
		if e.Height == page.Height && slices.Contains(q.Assets, e.Asset) && e.ID != n.missing {
			page.Entries = append(page.Entries, e)
		}
	}
	page.More = true
	page.Next = api.CursorAt(chain.Hash{}, page.Height)
	return page, nil
}

// currentAt is what the node reports at a time if it hears all validators.
func (n *node) currentAt(now time.Time) *client.Moment {
	return &client.Moment{Time: now, Synced: true, Height: n.height(), OnlineStake: 3, TotalStake: 3}
}

func (n *node) reader() *statement.Reader {
	return &statement.Reader{
		Node: n,
		Genesis: &chain.Genesis{
			Time:     uint64(genesisTime.UnixMilli()),
			Params:   chain.DefaultParams(),
			Accounts: []chain.GenesisAccount{{Address: alice, Balance: firstBalance}, {Address: bob, Balance: 5}},
		},
		Moment: func(context.Context) (*client.Moment, error) { return n.currentAt(n.times[n.height()]), nil },
		BlockTime: func(_ context.Context, height uint64) (time.Time, error) {
			if height < min(n.first, n.height()) || height > n.height() {
				return time.Time{}, errors.New("no such block")
			}
			return n.times[height], nil
		},
	}
}

func (n *node) read(period statement.Period) (*statement.Statement, error) {
	return n.reader().Read(context.Background(), alice, "", period)
}
