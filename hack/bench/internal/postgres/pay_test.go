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
		r, err := parseResult(text, log)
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
		if r, err := parseResult(c[0], c[1]); err == nil {
			t.Errorf("%s gives %+v", name, r)
		}
	}
}

func TestStatementsCountsThoseOfAPayment(t *testing.T) {
	t.Parallel()
	if got := strings.Count(payment, ";"); got != Statements {
		t.Errorf("a payment has %d statements, and Statements is %d", got, Statements)
	}
}
