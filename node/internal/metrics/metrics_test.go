package metrics_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/pkg/telemetry"
)

// touch makes one series of every metric, with the labels it is used with.
func touch(m *metrics.Metrics) {
	m.Peers.Message("vote", "in", 120)
	m.Peers.Dropped("vote", "out")
	m.SampleFrom(func() metrics.Sample {
		return metrics.Sample{
			Owners: []metrics.OwnerStake{{Name: "acme"}}, Admissions: &metrics.Admissions{},
			Accounts: []metrics.WatchedAccount{{Address: "pos1", MinFee: 1}},
		}
	})
	m.HTTP.Request("GET", "/api/v1/status", 200, time.Millisecond)
	m.WatchCertificate(time.Now)
}

func TestMetricNamesFollowTheConventions(t *testing.T) {
	t.Parallel()
	m := metrics.New()
	touch(m)
	problems, err := testutil.GatherAndLint(m.Registry)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		if strings.HasPrefix(p.Metric, "posnet_") {
			t.Errorf("%s: %s", p.Metric, p.Text)
		}
	}
}

// The list is what dashboards and alerts may rely on: a name that changes here breaks somebody's pager.
func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	m := metrics.New()
	touch(m)
	m.Registry.MustRegister(telemetry.NewMessageCounter())
	families, err := m.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "posnet_") {
			continue
		}
		var labels []string
		for _, p := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, p.GetName())
		}
		slices.Sort(labels)
		fmt.Fprintf(&b, "%s{%s} %s\n    %s\n", f.GetName(), strings.Join(labels, ","), strings.ToLower(f.GetType().String()), f.GetHelp())
	}
	golden.Check(t, "testdata/metrics.golden", b.String()) // a change needs a line in CHANGELOG.md
}

func TestNoLabelTakesAValueThatAStrangerChose(t *testing.T) {
	t.Parallel()
	m := metrics.New()
	touch(m)
	before := series(t, m)
	for i := range 100 {
		odd := fmt.Sprintf("odd-%d", i)
		m.Peers.Message(odd, "in", 1)
		m.Peers.Banned(odd)
		m.Peers.Dropped(odd, "in")
		m.Mempool.Rejected(odd)
		m.Mempool.Dropped(odd)
		m.Storage.Fsync(odd, time.Millisecond)
		m.HTTP.Request(odd, "", 404, time.Millisecond)
	}
	// One series each for: messages, bytes, drops of kind other; a route "none" in requests and duration; a file "other".
	if grown := series(t, m) - before; grown != 6 {
		t.Errorf("want 6 series for what is not known, got %d", grown)
	}
}

func TestTheSeriesOfAnOwnerEndWhenItIsGone(t *testing.T) {
	t.Parallel()
	m := metrics.New()
	before := series(t, m)
	for _, owners := range [][]metrics.OwnerStake{{{Name: "acme"}, {}}, {{Name: "globex"}}, nil} {
		m.SampleFrom(func() metrics.Sample { return metrics.Sample{Owners: owners} })
		if got := series(t, m) - before; got != 2*len(owners) {
			t.Errorf("%d series for the owners %v", got, owners)
		}
	}
}

func TestAWatchedAccountShowsItsFeesUnlessThereAreNone(t *testing.T) {
	t.Parallel()
	m := metrics.New()
	accounts := []metrics.WatchedAccount{{Address: "a", Balance: 2500, MinFee: 1000}, {Address: "b"}}
	m.SampleFrom(func() metrics.Sample { return metrics.Sample{Accounts: accounts} })

	if n, err := testutil.GatherAndCount(m.Registry, "posnet_account_balance", "posnet_account_fees_left"); n != 3 {
		t.Errorf("got %d series and %v, want two balances, and the fees of the first account", n, err)
	}
}

func TestANewNodeExportsItsBuildItsProcessAndEachRefusalCode(t *testing.T) {
	t.Parallel()
	m := metrics.New("bad_nonce")
	for _, name := range []string{"posnet_build_info", "go_goroutines", "process_open_fds"} {
		if n, err := testutil.GatherAndCount(m.Registry, name); n != 1 {
			t.Errorf("%s: got %d series and %v, want one", name, n, err)
		}
	}

	if added := series(t, m) - series(t, metrics.New()); added != 2 {
		t.Errorf("a refusal code adds %d series, want those of rejected and of dropped transactions", added)
	}
}

func series(t *testing.T, m *metrics.Metrics) int {
	t.Helper()
	n, err := testutil.GatherAndCount(m.Registry)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestTwoNodesInOneProcessDoNotMeet(t *testing.T) {
	t.Parallel()
	a, b := metrics.New(), metrics.New()
	a.Consensus.ChainHeight.Set(7)
	a.Peers.SetConnected(1, 2)
	if got := testutil.ToFloat64(b.Consensus.ChainHeight); got != 0 {
		t.Errorf("the other node's height is %v", got)
	}
	err := testutil.GatherAndCompare(a.Registry, strings.NewReader(`
# HELP posnet_peers Connected peers, by who dialled (inbound, outbound).
# TYPE posnet_peers gauge
posnet_peers{direction="inbound"} 1
posnet_peers{direction="outbound"} 2
`), "posnet_peers")
	if err != nil {
		t.Error(err)
	}
}
