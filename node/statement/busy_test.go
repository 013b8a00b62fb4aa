package statement_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

// busy is a real chain on which the bank pays the worker with every part of many deals. It counts what a reader takes.
type busy struct {
	*httpapitest.Solo
	*httpapitest.Market
	t *testing.T

	refuses        bool // to tell earlier balances, so that the reader starts from the current one
	entries, pages int
}

func newBusy(t *testing.T) *busy {
	t.Helper()
	b := &busy{Solo: httpapitest.New(t), t: t}
	b.Market = b.Trade()
	return b
}

// pay forges blocks with one deal each.
func (b *busy) pay(blocks, parts int, asset chain.AssetID) {
	for range blocks {
		deal := httpapitest.Deal(slices.Repeat([]chain.Part{b.Bank.Gives(b.Worker, 3, asset, "")}, parts)...)
		b.Commit(b.Approve(deal, b.Bank.Own()))
	}
}

func (b *busy) Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	page, err := b.Solo.Entries(ctx, q)
	if err == nil {
		b.pages++
		b.entries += len(page.Entries)
	}
	return page, err
}

func (b *busy) Balances(ctx context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	if b.refuses && !q.NotBefore.IsZero() {
		return nil, errors.New("notBefore: unknown parameter")
	}
	return b.Solo.Balances(ctx, q)
}

func (b *busy) timeOf(height uint64) time.Time {
	return time.UnixMilli(int64(httpapitest.Time + height*b.Pace))
}

// read returns the statement of the blocks from one height to before another.
func (b *busy) read(account chain.Address, asset string, from, to uint64) (*statement.Statement, error) {
	b.t.Helper()
	genesis, err := chain.ParseGenesis(b.Genesis())
	if err != nil {
		b.t.Fatal(err)
	}
	b.entries, b.pages = 0, 0
	r := statement.Reader{Node: b, Genesis: genesis, BlockTime: func(_ context.Context, height uint64) (time.Time, error) {
		return b.timeOf(height), nil
	}}
	r.Now = func() time.Time { return b.timeOf(b.View().Height) }
	r.Moment = func(context.Context) (*client.Moment, error) { return &client.Moment{Time: r.Now()}, nil }
	return r.Read(b.t.Context(), account, asset, statement.Period{Since: b.timeOf(from), Until: b.timeOf(to)})
}

func TestAnOldStatementReadsFewLaterEntries(t *testing.T) {
	t.Parallel()
	b := newBusy(t)
	b.pay(60, chain.MaxParts, b.EuroID)

	for _, account := range []chain.Address{b.Bank.Address, b.Worker.Address} {
		for from := uint64(0); from < b.Tip(); from += 7 {
			s, err := b.read(account, httpapitest.Euro, from, from+2)
			if err != nil {
				t.Fatal(err)
			}
			if later := b.entries - len(s.Rows); later > 1000 {
				t.Errorf("the statement from block %d reads %d later entries, of about 6,000", from, later)
			}
		}
	}
}

func TestCheckpointsChangeNoStatement(t *testing.T) {
	t.Parallel()
	b := newBusy(t)
	for range 4 {
		b.pay(3, chain.MaxParts, b.EuroID)
		b.pay(2, chain.MaxParts, chain.POS)
	}

	accounts := []chain.Address{b.Bank.Address, b.Worker.Address, b.Mill.Address, b.Validator.Public()}
	for _, first := range []uint64{1, 18} {
		b.Prune(first)
		for _, account := range accounts {
			for _, asset := range []string{api.AssetPOS, httpapitest.Euro} {
				for to := uint64(2); to < b.Tip()+3; to += 3 {
					b.checkWithoutCheckpoints(account, asset, to/3, to)
				}
			}
		}
	}
}

func (b *busy) checkWithoutCheckpoints(account chain.Address, asset string, from, to uint64) {
	b.t.Helper()
	b.refuses = true
	want, wantErr := b.read(account, asset, from, to)
	b.refuses = false
	got, err := b.read(account, asset, from, to)

	_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
	if err != nil && !unknownPeriod || !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
		b.t.Fatalf("%s of %s, blocks %d to %d: got %+v, %v; want %+v, %v", asset, account, from, to, got, err, want, wantErr)
	}
}

func TestTheSearchForOneAssetSkipsTheAccountsOtherAssets(t *testing.T) {
	t.Parallel()
	b := newBusy(t)
	b.pay(30, 1, b.EuroID)

	for _, descending := range []bool{true, false} {
		q := api.EntryQuery{
			Accounts: []chain.Address{b.Worker.Address}, Assets: []string{httpapitest.Lookalike},
			Descending: descending, Limit: 4,
		}
		b.entries, b.pages = 0, 0
		for more := true; more; {
			page, err := b.Entries(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			q, more = q.After(page), page.More
		}
		if b.entries != 1 || b.pages > 2 {
			t.Errorf("descending %t: got %d entries in %d pages, want 1 in at most 2", descending, b.entries, b.pages)
		}
	}
}
