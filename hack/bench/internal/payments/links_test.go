package payments

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/bench/internal/wan"
)

func TestEachSystemRunsItsTrialsWithTheirCongestionControl(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		system     string
		congestion wan.Congestion
		want       string
	}{
		{systemThis, wan.BBR, "bbr/100 bbr/1000"},
		{systemOther, wan.CUBIC, "40ms/batches 40ms/1000 40ms-10mbit/batches cubic/1000"},
		{systemComet, wan.CUBIC, "40ms/1 40ms/random 40ms/rolling 40ms/100 cubic/100"},
		{systemLibp2p, wan.BBR, "bbr/100"},
	} {
		var keys []string
		for _, trial := range (linksJob{System: c.system, Congestion: c.congestion}).trials() {
			keys = append(keys, trial.key)
		}
		if got := strings.Join(keys, " "); got != c.want {
			t.Errorf("%s with %s runs %s, want %s", c.system, c.congestion, got, c.want)
		}
	}
}

func TestATrialThatOneTransportFailsIsComparedWithTheOther(t *testing.T) {
	t.Parallel()
	rolling := func(s linkSample) linkFindings {
		return linkFindings{Trials: map[string]linkSample{"40ms/rolling": s}}
	}
	all := map[string]linkFindings{
		systemThis:   rolling(linkSample{sample: sample{PerSecond: 20, P50: 200, P99: 600}}),
		systemComet:  rolling(linkSample{sample: sample{PerSecond: 20, P50: 400, P99: 1200}}),
		systemLibp2p: rolling(linkSample{Failure: "failed: no peers"}),
	}

	b := twoBuilds()
	b.addLinks(systemLibp2p, "libp2p", all[systemLibp2p])
	b.addBetterLinks(all)
	expectRows(t, b, "40 ms",
		"40 ms, 20 a second, rolling restart - - - failed: no peers",
		"40 ms, 20 a second, rolling restart: p50 ms 200 400 - 400 0.50 its own",
		"40 ms, 20 a second, rolling restart: p99 ms 600 1,200 - 1,200 0.50 its own")
}
