package datadog_test

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// between is the range in which a value must lie. The zero value wants 0.
type between struct{ low, high float64 }

var (
	empty      = between{math.NaN(), math.NaN()}
	one        = between{1, 1}
	tenASecond = between{9.5, 10.5} // the recorded load
)

func (b between) has(value float64) bool {
	return (value >= b.low && value <= b.high) || (math.IsNaN(b.low) && math.IsNaN(value))
}

func TestTheFirstScreenShowsEachStateWithinAMinute(t *testing.T) {
	t.Parallel()
	all := allShown(t)
	states := []string{"healthy", "overloaded", "one-down", "halted"}
	want := map[string][]between{
		"Chain status: Stake online (%)":   {{100, 100}, {100, 100}, {75, 75}, {50, 50}},
		"Chain status: Validators offline": {{}, {}, one, {2, 2}},
		"Chain status: Fault tolerant":     {one, one, {}, {}},
		"Transactions: Finalized (tx/s)":   {tenASecond, {11, 2000}, tenASecond, {}},
		"Transactions: Finality p99 (s)":   {{0, 1}, {10, 60}, {0, 1}, empty},
		"Transactions: Rejected tx":        {{}, {1000, math.Inf(1)}, {}, {}},
		"Nodes: Signing":                   {one, one, empty, empty}, // of web-3
	}
	podsUp := []string{"web-0 web-1 web-2 web-3", "web-0 web-1 web-2 web-3", "web-0 web-1 web-2", "web-0 web-1"}

	for i, state := range states {
		for second := 0; second < minute; second += 7 { // intervals are aligned to Unix time, and failures are not
			a := replay(t, period{"healthy", 10*minute + second}, period{state, minute})
			for name, values := range want {
				if got := a.draw(all[name], week, "web-3").reduce(all[name].aggregator); !values[i].has(got) {
					t.Errorf("%s from second %d: %s is %v, want %v", state, second, name, got, values[i])
				}
			}
			for pod := range phases {
				isUp := a.draw(all["Validators up: up"], week, pod).reduce("last") == 1
				if isUp != strings.Contains(podsUp[i], pod) {
					t.Errorf("%s from second %d: %s is shown as up: %t", state, second, pod, isUp)
				}
			}
		}
	}
}

func TestASteadyLoadIsASteadyLineInEveryRange(t *testing.T) {
	t.Parallel()
	all := allShown(t)
	a := replay(t, period{"healthy", 2*hour + 100}, period{"one-down", hour + 7})
	for span := range steps {
		points := a.draw(all["Throughput (tx/s): finalized"], span, "")
		if low, high := points.reduce("min"), points.reduce("max"); !tenASecond.has(low) || !tenASecond.has(high) {
			t.Errorf("for %d s, 10 tx/s are drawn as %v to %v", span, low, high)
		}
	}
}

func TestAShortIncidentIsVisibleInEveryRange(t *testing.T) {
	t.Parallel()
	all := allShown(t)
	for _, c := range []struct {
		state, name, extreme string
		longest              int
		want                 between
	}{
		{"halted", "Stake online (%): best view", "min", 4 * hour, between{50, 50}},
		{"halted", "Stake online (%): worst view", "min", week, between{50, 50}},
		{"halted", "New blocks: blocks", "min", 4 * hour, between{}},
		{"overloaded", "Mempool usage (%): usage", "max", week, between{49, 51}},
	} {
		a := replay(t, period{"healthy", hour + 607}, period{c.state, 150}, period{"healthy", 20})
		for span := range steps {
			if got := a.draw(all[c.name], span, "web-0").reduce(c.extreme); span <= c.longest && !c.want.has(got) {
				t.Errorf("%s: for %d s, the %s of %s is %v, want %v", c.state, span, c.extreme, c.name, got, c.want)
			}
		}
	}
}

func TestEachStateRaisesItsMonitorsAMinuteAfterTheirWindow(t *testing.T) {
	t.Parallel()
	for state, want := range map[period][]string{
		{"healthy", 20 * minute}:  nil,
		{"overloaded", minute}:    {"A mempool is full"},
		{"one-down", 9 * minute}:  nil,
		{"one-down", 11 * minute}: {"One more failure halts the chain"},
		{"halted", 170}:           {"The chain has no quorum"},
		{"halted", 4 * minute}:    {"The chain has no quorum", "The chain has halted"},
	} {
		if got := replay(t, period{"healthy", 20 * minute}, state).firing(); !slices.Equal(got, want) {
			t.Errorf("%v raises %q, want %q", state, got, want)
		}
	}
}

// Without this, the tests above could pass because the model is too kind.
func TestTheModelShowsADeadPodsViewUnlessAQueryLimitsItsFill(t *testing.T) {
	t.Parallel()
	online := allShown(t)["Chain status: Stake online (%)"]
	online.expression = strings.ReplaceAll(online.expression, ".fill(last,30)", "")
	a := replay(t, period{"healthy", hour}, period{"halted", 4 * minute})
	if got := a.draw(online, hour, "").reduce("last"); got != 100 {
		t.Errorf("it shows %v, want 100", got)
	}
}

func TestEveryLineHasARollupAndNoMonitorHasOne(t *testing.T) {
	t.Parallel()
	for name, s := range allShown(t) {
		if s.aggregator == "" && strings.Count(s.expression, ".rollup(") != strings.Count(s.expression, "posnet.") {
			t.Errorf("%s lacks a rollup: %s", name, s.expression)
		}
	}
	for _, m := range allMonitors(t) {
		if strings.Contains(m.Query, ".rollup(") {
			t.Errorf("%s has a rollup: %s", m.Name, m.Query)
		}
		// Datadog allows these only together.
		if strings.Contains(m.Query, ".as_count()") != strings.HasPrefix(m.Query, "sum(") ||
			strings.Contains(m.Query, "):p9") != strings.HasPrefix(m.Query, "percentile(") {
			t.Errorf("%s has the wrong kind of window: %s", m.Name, m.Query)
		}
	}
}
