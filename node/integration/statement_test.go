package integration

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/statement"
)

func TestCheckpointsChangeNoStatementAfterARecoveryACatchUpOrASnapshot(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	const lost, fetcher, joiner = 2, 3, 4
	survivors := []int{0, 1}
	network := newPrivateNet(t, 3, 2, func(p *chain.Params) { p.MaxIdle, p.BlockReward = 2000, 1007 })
	network.list(0, fetcher, joiner)
	for i := range lost + 1 {
		network.run(i, func(cfg *node.Config) { cfg.Upgrade = "3@1" })
	}
	network.commit(0, network.faucet, network.oneUnit()) // deals need the version that its block begins
	network.payUntilCheckpoint()

	network.stop(lost)
	network.restartAll(survivors)
	list, adopt := network.planFrom(recovery.Request{Drop: []chain.Address{network.address(lost)}}, survivors...)
	recordHeight := list.Newest().BlockHeight()
	network.restartAll(survivors, adopt)
	network.reaches(0, recordHeight)
	network.payUntilCheckpoint()

	network.run(fetcher, adopt)
	network.run(joiner, adopt, network.trustingBlock(0, 1))
	network.commit(0, network.faucet, network.oneUnit())
	network.reaches(joiner, network.info(0).Height)
	if first := network.info(joiner).FirstHeight; first <= recordHeight {
		t.Fatalf("the node has blocks from %d on: it was to join by snapshot", first)
	}
	network.payUntilCheckpoint()

	tip := network.info(0).Height
	for _, i := range []int{0, fetcher, joiner} {
		network.reaches(i, tip)
		network.compareStatements(i, tip)
	}
}

// payUntilCheckpoint has the faucet send large deals, until it has a checkpoint that is not older than the first of them.
func (network *privateNet) payUntilCheckpoint() {
	network.t.Helper()
	ctx, c, faucet := network.t.Context(), network.ask(0), chain.Address(network.faucet.Public())
	part := chain.Part{From: faucet, To: network.address(0), Amount: 3, Memo: make([]byte, chain.MaxPartMemoBytes)}
	deal := chain.Tx{Kind: chain.TxDeal, Payload: chain.DealPayload(slices.Repeat([]chain.Part{part}, chain.MaxParts))}
	network.commit(0, network.faucet, deal)

	q := api.BalanceQuery{Accounts: []chain.Address{faucet}}
	first, err := c.Balances(ctx, q)
	network.must(err)
	q.NotBefore = first.Time.Time

	network.eventually("the faucet has a checkpoint", func() bool {
		network.commit(0, network.faucet, deal)
		tip := network.info(0).Height
		earlier, err := c.Balances(ctx, q)
		network.must(err)
		return earlier.Height < tip
	})
}

// compareStatements checks that the faucet's statement of each block below tip is the same without checkpoints.
func (network *privateNet) compareStatements(i int, tip uint64) {
	t := network.t
	t.Helper()
	at := &checkpointNode{Client: network.ask(i), tip: tip}
	reader := statement.Reader{Node: at, Genesis: network.genesis, BlockTime: blockTimes(at.Client), OmitOtherAssets: true}
	reader.Moment = at.NewestMoment
	read := func(period statement.Period, withCheckpoints bool) (*statement.Statement, error) {
		at.refuses = !withCheckpoints
		s, err := reader.Read(t.Context(), network.faucet.Public(), api.AssetPOS, period)
		if s != nil {
			s.Height = 0 // the chain continues
		}
		return s, err
	}

	timeOf := blockTimes(network.ask(0))
	var period statement.Period
	var fromCheckpoints int
	for height := uint64(1); height <= tip; height++ {
		until, err := timeOf(t.Context(), height)
		network.must(err)
		period = statement.Period{Since: period.Until, Until: until}

		want, wantErr := read(period, false)
		got, err := read(period, true)
		_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
		if err != nil && !unknownPeriod || !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Fatalf("node %d, block %d: got %+v, %v; want %+v, %v", i, height-1, got, err, want, wantErr)
		}
		if err == nil && at.gaveCheckpoint {
			fromCheckpoints++
		}
	}
	if fromCheckpoints == 0 {
		t.Errorf("no statement of node %d has begun with a checkpoint", i)
	}
}

func blockTimes(c *client.Client) statement.BlockTime {
	return func(ctx context.Context, height uint64) (time.Time, error) {
		block, err := c.Block(ctx, strconv.FormatUint(height, 10))
		if err != nil {
			return time.Time{}, err
		}
		return block.Time.Time, nil
	}
}

// checkpointNode is a node that has at least the blocks up to tip.
type checkpointNode struct {
	*client.Client
	tip uint64

	refuses        bool // to tell earlier balances, so that the reader starts from the current one
	gaveCheckpoint bool // in its last page of balances
}

func (n *checkpointNode) Balances(ctx context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	if n.refuses && !q.NotBefore.IsZero() {
		return nil, errors.New("notBefore: unknown parameter")
	}
	page, err := n.Client.Balances(ctx, q)
	n.gaveCheckpoint = err == nil && page.Height < n.tip
	return page, err
}
