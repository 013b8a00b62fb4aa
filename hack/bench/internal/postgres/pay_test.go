package postgres

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	summary = "latency average = 0.8 ms\ntps = 1234.5 (without initial connection time)\n"
	log     = "0 1 900 0 1767000000 100\n1 1 2500 0 1767000000 200\n"
)

func TestTheRateAndTheLatenciesOfPgbenchAreRead(t *testing.T) {
	t.Parallel()
	older := "tps = 1200.0 (including connections establishing)\ntps = 1234.5 (excluding connections establishing)\n"
	for _, text := range []string{summary, older} {
		r, err := OneByOne(2).parseResult(text, log)
		want := []time.Duration{900 * time.Microsecond, 2500 * time.Microsecond}
		if err != nil || r.PerSecond != 1234.5 || !slices.Equal(r.Latencies, want) {
			t.Errorf("%q gives %+v (%v)", text, r, err)
		}
	}
}

func TestAnIncompleteResultIsNoMeasurement(t *testing.T) {
	t.Parallel()
	for name, c := range map[string][2]string{
		"no rate": {"", log}, "no payment": {summary, ""}, "a failed payment": {summary, log + "0 2 failed 0 1767000000 300\n"},
	} {
		if r, err := OneByOne(2).parseResult(c[0], c[1]); err == nil {
			t.Errorf("%s gives %+v", name, r)
		}
	}
}

func TestABatchCountsAsAllItsPayments(t *testing.T) {
	t.Parallel()
	r, err := Batched(100).parseResult(summary, log)
	if err != nil || r.Paid != 200 || r.Requests != 2 || r.PerSecond != 123_450 {
		t.Errorf("got %+v (%v), want 200 payments in 2 requests, at 123,450 a second", r, err)
	}
}

func TestEachStatementCountsAsARequest(t *testing.T) {
	t.Parallel()
	for _, l := range []Load{OneByOne(8), Batched(8)} {
		if got := strings.Count(l.script, ";"); got != l.requests {
			t.Errorf("%d statements count as %d requests:\n%s", got, l.requests, l.script)
		}
	}
}
