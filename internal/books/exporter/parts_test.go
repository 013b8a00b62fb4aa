package exporter

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	registry := newMetrics(database.Target{Database: "books", Schema: "posnet"}).registry
	families, err := registry.Gather()
	must(t, err)

	var list strings.Builder
	var names []string
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "posnet_") {
			continue
		}
		var labels []string
		for _, label := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, label.GetName())
		}
		names = append(names, f.GetName())
		fmt.Fprintf(&list, "%s{%s} %s\n    %s\n",
			f.GetName(), strings.Join(labels, ","), strings.ToLower(f.GetType().String()), f.GetHelp())
	}
	golden.Check(t, "testdata/metrics.golden", list.String())

	if problems, err := testutil.GatherAndLint(registry, names...); err != nil || len(problems) > 0 {
		t.Errorf("the metrics break conventions: %v %v", problems, err)
	}
}

func key(account byte) database.Key {
	return database.Key{Account: chain.Address{account}, Asset: api.AssetPOS}
}

func TestEveryBalanceThatIsNotTheSumOfItsRowsDiffers(t *testing.T) {
	t.Parallel()
	balances := units{key(1): 5, key(2): 5, key(3): 5, key(6): 0}
	sums := units{key(1): 3, key(2): 4, key(4): 1, key(5): -2}
	openings := units{key(1): 2, key(5): 2, key(7): 9}

	got := map[database.Key][2]int64{}
	for _, d := range differences(balances, sums, openings) {
		got[d.Key] = [2]int64{d.Chain, d.Books}
	}
	want := map[database.Key][2]int64{key(2): {5, 4}, key(3): {5, 0}, key(4): {0, 1}, key(7): {0, 9}}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestThePagesOfAPassCoverEachBalanceOnce(t *testing.T) {
	t.Parallel()
	pages := []*api.BalancePage{
		{Balances: []api.Balance{{Account: chain.Address{2}, Asset: api.AssetPOS}}, Next: "2"},
		{Next: "3"},
		{Balances: []api.Balance{{Account: chain.Address{4}, Asset: "EURB.1.0"}}, Next: "4"},
		{Balances: []api.Balance{{Account: chain.Address{5}, Asset: api.AssetPOS}}},
	}

	var covered [7]int
	var after database.Key
	for _, page := range pages {
		span := spanOf(page, after)
		for account := range covered {
			if span.Contains(key(byte(account))) {
				covered[account]++
			}
		}
		if span.Last != nil {
			after = *span.Last
		}
	}
	if covered != [7]int{1, 1, 1, 1, 1, 1, 1} {
		t.Errorf("the accounts are covered %v times, want once each", covered)
	}
}

// The exporter takes a balance that no page lists for 0.
func TestAnAccountCreatedBetweenTwoPagesOfBalancesIsOnTheSecond(t *testing.T) {
	t.Parallel()
	n := newNode(t, httpapi.Options{})
	first, err := n.Balances(t.Context(), api.BalanceQuery{Limit: 1})
	must(t, err)

	for i := range byte(40) {
		n.pay(addressOf(i), 1, "")
	}
	n.Forge()
	all, err := n.Balances(t.Context(), api.BalanceQuery{})
	must(t, err)
	second, err := n.Balances(t.Context(), api.BalanceQuery{Cursor: first.Next})
	must(t, err)

	listed := slices.IndexFunc(all.Balances, func(b api.Balance) bool { return b.Account == first.Balances[0].Account })
	want := all.Balances[listed+1:]
	if !slices.Equal(second.Balances, want) {
		t.Errorf("the second page has %d balances, want all %d after the first page", len(second.Balances), len(want))
	}
}

func TestANodeThatMayLackBlocksDoesNotMakeTheExportSynced(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status api.Status
		want   bool
	}{
		"it hears a quorum": {api.Status{OnlineStake: 3, TotalStake: 4}, true},
		"others are behind": {api.Status{OnlineStake: 2, TrailingStake: 1, TotalStake: 4}, true},
		"it is cut off":     {api.Status{OnlineStake: 2, TotalStake: 3}, false},
		"it is catching up": {api.Status{OnlineStake: 4, TotalStake: 4, CatchingUp: true}, false},
	} {
		if got := knowsNewestBlock(&c.status); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// sessionAt is a session without a database.
func sessionAt(t *testing.T, url string) *session {
	c, err := client.NewFailover(nil, url)
	must(t, err)
	t.Cleanup(c.Close)
	return &session{exporter: &exporter{}, node: c}
}

func TestAnotherBlockAtTheCursorNeedsAPerson(t *testing.T) {
	t.Parallel()
	n := newNode(t, httpapi.Options{})
	n.Forge()

	s := sessionAt(t, n.url)
	_, err := s.fetch(t.Context(), s.entriesFrom(api.CursorAt(n.GenesisHash(), 2), chain.Hash{1}))
	if client.Code(err) != api.CodeCursorAhead || !isPermanent(err) {
		t.Errorf("got %v, want a permanent cursor_ahead", err)
	}
	if silence := nodeFailure(client.ErrCallTimeout); isPermanent(silence) {
		t.Error("a node that does not answer ends the export")
	}
}

// That is the state of a node after a snapshot join, or after an update from a release without payouts.
func TestANewExportNamesTheFirstBlockWithEntries(t *testing.T) {
	t.Parallel()
	n := newNode(t, httpapi.Options{})
	n.Forge()
	n.Forge()
	n.Prune(2)
	n.editEntries = func(page *api.EntryPage) { page.FirstHeight = 3 }

	s := sessionAt(t, n.url)
	s.scope.Genesis = n.GenesisHash()
	_, err := s.firstBlock(t.Context())
	if !isPermanent(err) || !strings.HasSuffix(err.Error(), "--from 3") {
		t.Errorf("got %v, want a permanent error that names block 3", err)
	}
}

func TestANewSessionKeepsTheTokenAndAcceptsAShorterChain(t *testing.T) {
	n := newNode(t, httpapi.Options{})
	remote := &cli.Remote{Nodes: []string{n.url}, Timeout: testTimeout}
	cmd := &cobra.Command{Annotations: map[string]string{cli.TimeoutPerRequest: "true"}}
	cfg := &Config{
		Dial: func() (*client.Client, error) {
			c, _, _, err := remote.Dial(cmd)
			return c, err
		},
		Scope: database.Scope{Genesis: n.GenesisHash()},
		Log:   telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard}),
	}
	dial := cfg.dialer(health.NewMonitor(cfg.Log.Logger))

	t.Setenv("POSNET_API_TOKEN", "first")
	first, err := dial()
	must(t, err)
	first.AtLeast(9)

	t.Setenv("POSNET_API_TOKEN", "second")
	second, err := dial()
	must(t, err)
	defer second.Close()
	if second.Token != "first" {
		t.Error("the token was read again, which blocks if it comes from a named pipe")
	}
	_, err = second.Status(t.Context())
	must(t, err)
}

func TestAServerWithoutEntriesStopsTheExport(t *testing.T) {
	t.Parallel()
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":{"code":"not_found","message":"no such path"}}`, http.StatusNotFound)
	}))
	defer old.Close()

	_, err := sessionAt(t, old.URL).fetch(t.Context(), api.EntryQuery{})
	if client.Code(err) != api.CodeNotFound || !isPermanent(err) {
		t.Errorf("got %v, want a permanent not_found", err)
	}
}

func TestOnlyALongCatchUpShowsProgress(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: withoutTime}))
	pageAt := func(height uint64) *api.EntryPage {
		return &api.EntryPage{Height: height, Entries: make([]api.Entry, 50)}
	}
	began := time.Now()

	short := newProgress(log, 100, 102, began)
	short.add(pageAt(101), began.Add(time.Second))
	short.finish(pageAt(102))

	long := newProgress(log, 100, 200, began)
	long.add(pageAt(110), began.Add(4*time.Second))
	long.add(pageAt(125), began.Add(5*time.Second))
	long.add(pageAt(150), began.Add(9*time.Second))
	long.finish(pageAt(200))

	equalLines(t, strings.TrimSpace(out.String()),
		`level=INFO msg="catching up" height=125 chain_height=200 percent=25 entries_per_second=20 remaining=15s`,
		`level=INFO msg="caught up" height=200 entries=200`)
}
