package httpapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/store"
)

// books is a chain with entries of every kind, and its balances after each block.
type books struct {
	*world
	faucet, validator chain.Address
	balances          []map[chain.Address]api.SignedUnits // by height
}

func newBooks(t *testing.T) *books {
	t.Helper()
	solo := httpapitest.New(t, func(g *chain.Genesis) {
		g.Params.BlockReward = 1007
		g.Params.EvidenceMaxAge = 1
		g.Params.Staking.Unbonding = 1
	})
	b := &books{world: &world{Solo: solo, t: t}, faucet: solo.Faucet.Public(), validator: solo.Validator.Public()}
	b.serve(httpapi.Options{})
	b.recordBalances()

	pay := func(to chain.Address) chain.Tx { return chain.Tx{Kind: chain.TxTransfer, To: to, Amount: 5} }
	adjust := func(most, target uint64) chain.Tx {
		return chain.Tx{Kind: chain.TxAdjust, To: b.validator, Amount: most, Payload: chain.TargetPayload(target)}
	}
	nonce := uint64(0)
	for _, txs := range [][]chain.Tx{
		{pay(b.Spare), pay(b.faucet), pay(b.validator)},
		{{Kind: chain.TxStake, To: b.validator, Amount: 5_000_000}},
		{},
		{adjust(9_000_000, 6_000_000), pay(b.Spare)},
		{adjust(0, 0)},
		{}, {}, {}, {}, {}, {},
		{pay(b.Spare), pay(b.Spare)},
	} {
		for _, tx := range txs {
			nonce++
			tx.Nonce, tx.Fee, tx.ValidUntil = nonce, 1000, 1000
			if _, err := b.Submit(t.Context(), b.Sign(b.Faucet, tx)); err != nil {
				t.Fatal(err)
			}
		}
		b.Forge()
		b.recordBalances()
	}
	return b
}

func (b *books) recordBalances() {
	balances := map[chain.Address]api.SignedUnits{}
	for _, address := range []chain.Address{b.faucet, b.validator, b.Spare} {
		account, err := b.Account(b.t.Context(), address, false)
		if err != nil {
			b.t.Fatal(err)
		}
		balances[address] = api.SignedUnits(account.Balance)
	}
	b.balances = append(b.balances, balances)
}

// entries returns one page, which is checked against the specification.
func (w *world) entries(query string) (page api.EntryPage) {
	w.t.Helper()
	w.get("/entries?"+query).is(http.StatusOK, &page)
	return page
}

// client returns a client of the API.
func (w *world) client() *client.Client {
	w.t.Helper()
	web := httptest.NewServer(w.server.Handler())
	w.t.Cleanup(web.Close)
	c, err := client.New(web.URL, web.Client())
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}

// readPages returns the entries of all pages, and checks what each page says about itself.
func (w *world) readPages(c *client.Client, q api.EntryQuery) (all []api.Entry) {
	w.t.Helper()
	for {
		page, err := c.Entries(w.t.Context(), q)
		if err != nil {
			w.t.Fatalf("%+v: %v", q, err)
		}
		if len(all) > 0 && len(page.Entries) > 0 && all[len(all)-1].Position == page.Entries[0].Position {
			w.t.Errorf("%+v: position %s is split", q, page.Entries[0].Position)
		}
		if want := w.hashAt(page.Height); page.BlockHash != want {
			w.t.Errorf("%+v: block %d has the hash %s, and the page says %s", q, page.Height, want, page.BlockHash)
		}

		all = append(all, page.Entries...)
		if !page.More {
			return all
		}
		q = q.After(page)
	}
}

func (w *world) hashAt(height uint64) chain.Hash {
	w.t.Helper()
	if height == 0 {
		return w.GenesisHash()
	}
	block, err := w.BlockAt(w.t.Context(), height)
	if err != nil {
		w.t.Fatal(err)
	}
	return block.Hash
}

func ids(entries []api.Entry) (list []string) {
	for _, entry := range entries {
		list = append(list, entry.ID)
	}
	return list
}

func where(entries []api.Entry, keep func(api.Entry) bool) []api.Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e api.Entry) bool { return !keep(e) })
}

func timeOfBlock(height int64) time.Time { return time.UnixMilli(httpapitest.Time + 1000*height) }

func TestEntriesSumToTheChangeOfABalance(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	all := b.entries("").Entries

	for _, kind := range []string{"sent", "received", "staked", "fee", "earned", "returned", "forged"} {
		if !slices.ContainsFunc(all, func(e api.Entry) bool { return e.Kind == kind }) {
			t.Errorf("no entry has the kind %s", kind)
		}
	}
	for height, balances := range b.balances {
		for account, want := range balances {
			got := b.balances[0][account]
			for _, e := range all {
				if e.Account == account && e.Height <= uint64(height) {
					got += e.Amount
				}
			}
			if got != want {
				t.Errorf("after block %d, %s has %d, and the genesis and its entries sum to %d", height, account, want, got)
			}
		}
	}
}

func TestEveryWayToPageGivesTheSameEntries(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	c := b.client()
	all := b.readPages(c, api.EntryQuery{})

	selections := [][]chain.Address{nil, {b.faucet}, {b.Spare}, {b.validator, b.Spare, b.faucet, b.Spare}, {{9}}}
	for _, accounts := range selections {
		for _, period := range []struct{ since, until int64 }{{0, 99}, {2, 5}, {5, 2}, {99, 100}} {
			want := where(all, func(e api.Entry) bool {
				inPeriod := int64(e.Height) >= period.since && int64(e.Height) < period.until
				return inPeriod && (accounts == nil || slices.Contains(accounts, e.Account))
			})
			for _, descending := range []bool{false, true} {
				for _, limit := range []int{1, 4, api.MaxEntries} {
					q := api.EntryQuery{
						Accounts: accounts, Since: timeOfBlock(period.since), Until: timeOfBlock(period.until),
						Descending: descending, Limit: limit,
					}
					got := b.readPages(c, q)
					if descending {
						slices.Reverse(got)
					}
					if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
						t.Errorf("%+v:\ngot  %v\nwant %v", q, ids(got), ids(want))
					}
				}
			}
		}
	}
}

func TestAPageSaysHowFarItHasLooked(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	for _, c := range []struct {
		query, next      string
		height, complete uint64
		more             bool
	}{
		{"", w.position(4, 0), 3, 3, false},
		{"cursor=now", w.position(4, 0), 3, 3, false},
		{"limit=1", w.position(1, 1), 1, 0, true},
		{"limit=4", w.position(2, 0), 1, 1, true},
		{"limit=1&cursor=" + api.CursorAt(w.GenesisHash(), 0), w.position(1, 1), 1, 0, true},
		{"limit=1&cursor=" + api.CursorAt(w.GenesisHash(), 3), w.position(3, 1), 3, 2, true},
		{"accounts=" + chain.Address{9}.String(), w.position(4, 0), 3, 3, false},
	} {
		p := w.entries(c.query)
		if p.Next != c.next || p.Height != c.height || p.CompleteHeight() != c.complete || p.More != c.more {
			t.Errorf("got next %s, height %d, complete %d, more %t; want %+v", p.Next, p.Height, p.CompleteHeight(), p.More, c)
		}
	}

	if p := w.entries("order=desc"); p.Next != "" || p.More || p.Height != 3 {
		t.Errorf("the last page of order=desc has next %q, height %d, more %t", p.Next, p.Height, p.More)
	}
}

func TestAChainWithoutBlocksHasNoEntries(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})

	want := api.EntryPage{Entries: []api.Entry{}, Next: w.Start(), FirstHeight: 1, BlockHash: w.GenesisHash()}
	if got := w.entries("cursor=" + w.Start() + "&blockHash=" + w.GenesisHash().String()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNoClientGetsAnAssetThatItDidNotName(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	for asset, wantPOS := range map[string]bool{"POS": true, "*": true, "EURB.812.3,POS": true, "EURB.812.3": false} {
		if got := w.entries("asset=" + asset).Entries; len(got) > 0 != wantPOS {
			t.Errorf("asset=%s has the entries %v", asset, ids(got))
		}

		var page api.BalancePage
		w.get("/balances?asset="+asset).is(http.StatusOK, &page)
		if len(page.Balances) > 0 != wantPOS {
			t.Errorf("asset=%s has the balances %v", asset, page.Balances)
		}
	}
}

func TestAPrunedNodeReturnsTheSameEntriesOrSaysThatItLacksThem(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	archive := b.entries("").Entries
	resume := "&cursor=" + b.position(4, 0) + "&blockHash=" + b.hashAt(3).String()
	b.Prune(4)

	for _, accounts := range []string{"*", b.faucet.String()} {
		query := "accounts=" + accounts
		want := where(archive, func(e api.Entry) bool { return e.Height >= 4 && (accounts == "*" || e.Account == b.faucet) })
		for _, start := range []string{"", resume, "&since=2000-01-01T00:00:00Z"} {
			if got := b.entries(query + start); got.FirstHeight != 4 || !reflect.DeepEqual(got.Entries, want) {
				t.Errorf("%s: got %v from height %d, want %v", query+start, ids(got.Entries), got.FirstHeight, ids(want))
			}
		}
		for _, cursor := range []string{b.position(0, 0), b.Start(), b.position(3, 0), b.position(3, 0) + "&order=desc"} {
			if e := b.get("/entries?" + query + "&cursor=" + cursor).fails(api.CodePruned); e.Details["firstHeight"] != 4.0 {
				t.Errorf("cursor %s: the details are %v", cursor, e.Details)
			}
		}
	}
}

// interrupted is a context that lets something happen when a reader checks it for the second time.
type interrupted struct {
	context.Context
	checks int
	happen func()
}

func (c *interrupted) Err() error {
	c.checks++
	if c.checks == 2 {
		c.happen()
	}
	return nil
}

func TestPruningDuringAReadLeavesNoGapInEntries(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	ctx := &interrupted{Context: t.Context(), happen: func() { w.Prune(3) }}

	page, err := w.Entries(ctx, api.EntryQuery{Accounts: []chain.Address{w.Spare}, Cursor: w.Start()})
	if !errors.Is(err, httpapi.ErrPruned) {
		t.Errorf("got %+v, %v; want an error, because two payments are gone", page, err)
	}
}

func TestADamagedBlockIsAnErrorAndNeverAGap(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.Damage = true
	w.forgePayment()
	w.Damage = false
	w.forgePayment()

	for _, query := range []string{"accounts=*", "accounts=" + w.Spare.String()} {
		w.get("/entries?" + query).fails(api.CodeInternal)
		w.get("/entries?order=desc&" + query).fails(api.CodeInternal)

		if got := w.entries(query + "&cursor=" + w.position(3, 0)); len(got.Entries) == 0 {
			t.Errorf("%s: there are no entries after the damaged block", query)
		}
	}

	_, err := w.Entries(t.Context(), api.EntryQuery{Accounts: []chain.Address{w.Spare}})
	if !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want %v", err, store.ErrCorrupt)
	}

	_, err = w.Entries(t.Context(), api.EntryQuery{Cursor: w.position(2, 1)})
	if err == nil || !strings.Contains(err.Error(), "block 2") {
		t.Errorf("a cursor within the damaged block: got %v, want an error that names the block", err)
	}
}

func TestACursorOfARestoredChainIsRefused(t *testing.T) {
	t.Parallel()
	before := withPayments(t, 2)
	restored := withPayments(t, 1)
	restored.Pace++
	restored.forgePayment()
	restored.Forge()
	resume := func(p api.EntryPage) string {
		return "/entries?cursor=" + p.Next + "&blockHash=" + p.BlockHash.String()
	}

	restored.get(resume(before.entries("limit=4"))).is(http.StatusOK, nil) // both chains have block 1
	for _, query := range []string{"limit=5", ""} {                        // within block 2, and behind it
		e := restored.get(resume(before.entries(query))).fails(api.CodeCursorAhead)
		if e.Details["height"] != 2.0 || e.Details["blockHash"] != restored.hashAt(2).String() {
			t.Errorf("the details are %v", e.Details)
		}
	}

	restored.get("/entries?cursor=" + restored.position(2, 2)).fails(api.CodeCursorAhead)
	restored.get("/entries?cursor=" + restored.position(9, 0)).fails(api.CodeCursorAhead)
	restored.get("/entries?cursor=1.0.00000000").fails(api.CodeOtherChain)
}

func TestWrongParametersOfEntriesAndBalancesAreRefused(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	hash := w.GenesisHash().String()
	shared := []string{
		"account=" + w.Spare.String(), "accounts=mum", "accounts=" + strings.Repeat(w.Spare.String()+",", 100) + w.Spare.String(),
		"asset=pos", "asset=EURB", "asset=POS,", "asset=" + strings.Repeat("POS,", 100) + "POS", "cursor=x", "limit=0", "limit=5001",
		"accounts=",
	}
	ofEntries := []string{
		"order=up", "since=today", "until=2026-12-01", "wait=final&order=desc", "timeout=1s", "blockHash=x&cursor=" + w.Start(),
		"blockHash=" + hash, "cursor=now&blockHash=" + hash, fmt.Sprintf("order=desc&cursor=%s&blockHash=%s", w.Start(), hash),
	}

	for _, query := range shared {
		w.ask(http.MethodGet, httpapi.BasePath+"/balances?"+query, "", false).fails(api.CodeBadParameter)
	}
	for _, query := range slices.Concat(shared, ofEntries) {
		w.ask(http.MethodGet, httpapi.BasePath+"/entries?"+query, "", false).fails(api.CodeBadParameter)
	}
}

func TestBalancesComeInPagesEachWithItsHeight(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	c := b.client()
	unused := chain.Address{9}

	for _, accounts := range [][]chain.Address{nil, {b.Spare, unused, b.faucet, b.validator, b.Spare}} {
		var listed []chain.Address
		q := api.BalanceQuery{Accounts: accounts, Limit: 2}
		for more := true; more; more = q.Cursor != "" {
			page, err := c.Balances(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			if page.Height != b.Tip() || page.BlockHash != b.hashAt(b.Tip()) || !page.Time.Equal(timeOfBlock(int64(b.Tip()))) {
				t.Errorf("at height %d, the page is %+v", b.Tip(), page)
			}
			for _, balance := range page.Balances {
				if want := b.balances[page.Height][balance.Account]; balance.Amount != want || balance.Asset != api.AssetPOS {
					t.Errorf("got %+v, want %d of POS", balance, want)
				}
				listed = append(listed, balance.Account)
			}

			q.Cursor = page.Next
			b.Forge()
			b.recordBalances()
		}

		want := []chain.Address{b.faucet, b.validator, b.Spare}
		if accounts != nil {
			want = append(want, unused)
		}
		slices.SortFunc(want, func(x, y chain.Address) int { return slices.Compare(x[:], y[:]) })
		if !slices.Equal(listed, want) {
			t.Errorf("got the accounts %v, want %v", listed, want)
		}
	}
}

// BenchmarkEntries reads the largest page of transfers: from the store, as JSON, and through the client.
func BenchmarkEntries(b *testing.B) {
	w := newWorld(b, httpapi.Options{Limits: httpapi.Limits{Rate: -1}})
	for nonce := uint64(1); nonce <= 1700; nonce++ {
		if _, err := w.Submit(b.Context(), w.Transfer(nonce, 5)); err != nil {
			b.Fatal(err)
		}
		if nonce%100 == 0 {
			w.Forge()
		}
	}
	c := w.client()
	q := api.EntryQuery{Limit: api.MaxEntries}

	run := func(name string, read func() error) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := read(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.N*api.MaxEntries)/b.Elapsed().Seconds(), "entries/s")
		})
	}
	run("store", func() error {
		_, err := w.Entries(b.Context(), q)
		return err
	})
	run("json", func() error {
		if answer := w.plain(http.MethodGet, httpapi.BasePath+"/entries?limit=5000"); answer.Code != http.StatusOK {
			return errors.New(answer.Body.String())
		}
		return nil
	})
	run("client", func() error {
		_, err := c.Entries(b.Context(), q)
		return err
	})
}
