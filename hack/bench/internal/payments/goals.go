package payments

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

// goal is a ratio that a build should reach. It is not a number if its part has not run.
type goal struct {
	key, title string
	atLeast    bool // false: at most
	limit      float64
	of         func(*side) float64
	// isCount marks a goal that holds on a machine of any speed. Only such a goal fails the run if it is missed.
	isCount bool
}

func (g goal) isMet(value float64) bool {
	if g.atLeast {
		return value >= g.limit
	}
	return value <= g.limit
}

func (g goal) verdict(value float64) string {
	if g.atLeast {
		return "at least, " + figure.Verdict(g.isMet(value))
	}
	return "at most, " + figure.Verdict(g.isMet(value))
}

// addGoals adds the goals that were measured for this build.
func (b *benchmark) addGoals() {
	table := b.sheet.Table("goals", "goal",
		figure.Column("other", cmp.Or(b.other.Name, "other")), figure.Column("this", b.this.Name), figure.Column("goal", "goal"))
	for _, g := range slices.Concat(b.rateGoals(), b.costGoals()) {
		if value := g.of(b.this); figure.Measured(value) {
			table.Add(g.key, g.title, g.of(b.other), value, g.limit).Remark = g.verdict(value)
		}
	}
}

// checkCounts fails if this build has missed a goal that is a count.
func (b *benchmark) checkCounts() error {
	var missed []error
	for _, g := range b.costGoals() {
		if value := g.of(b.this); g.isCount && figure.Measured(value) && !g.isMet(value) {
			missed = append(missed, fmt.Errorf("missed a goal: %s: %.2f, and the goal is %g", g.title, value, g.limit))
		}
	}
	return errors.Join(missed...)
}

// rateGoals compare the Go client with PostgreSQL, and the other clients with those of the other build.
func (b *benchmark) rateGoals() []goal {
	goals := []goal{rateGoal(headline, b.bestOfPostgres(), "PostgreSQL's best", 0.6)}
	for _, library := range libraries {
		for _, outbox := range []bool{false, true} {
			c := calling{client: library.Key, callers: manyCallers, outbox: outbox}
			base, against, limit := figure.Median(b.other.calls[c], perSecond), b.other.Name, 5.0
			if c.client == clientGo {
				base, against, limit = b.bestOfPostgres(), "PostgreSQL's best", 1.5
			}
			goals = append(goals, rateGoal(c, base, against, limit))
		}
	}
	return goals
}

// rateGoal asks for a multiple of a base rate, which is called against.
func rateGoal(c calling, base float64, against string, limit float64) goal {
	return goal{
		key: c.key(), title: fmt.Sprintf("%s, times %s", c, against), atLeast: true, limit: limit,
		of: func(s *side) float64 { return figure.Ratio(figure.Median(s.calls[c], perSecond), base) },
	}
}

func (b *benchmark) costGoals() []goal {
	return []goal{
		{
			key: "requests", title: "requests for a payment, 100 at once, the most of any client", limit: 1.5,
			isCount: true, of: func(s *side) float64 { return mostRequests(s, manyCallers) },
		},
		{
			// The mean includes the connection's first payment, so it is a little above 2.
			key: "loneRequests", title: "requests for a lone payment, the most of any client", limit: 2.1,
			of: func(s *side) float64 { return mostRequests(s, 1) },
		},
		{key: "cost", title: "node's CPU time for a named payment, times a transfer's", limit: 1.7, of: func(s *side) float64 {
			return figure.Ratio(figure.Median(s.payments, serverMicros), figure.Median(s.transfers, serverMicros))
		}},
		{
			key: "bytes", title: "bytes that four validators send, times the payment's size", limit: 5,
			isCount: true, of: func(s *side) float64 { return s.links.Trials[bytesTrial].copies() },
		},
		{key: "rounds", title: "failed rounds at 40 ms and 10 Mbit/s, %", limit: 10, of: func(s *side) float64 {
			return s.links.Trials[roundsTrial].failedRoundsPercent()
		}},
		{key: "statement", title: "an old statement, times its first cost", limit: 3, of: func(s *side) float64 {
			return figure.Ratio(s.laterMillis, s.freshMillis)
		}},
		{key: "memory", title: "memory of four nodes at the peak, times " + b.other.Name, limit: 1, of: func(s *side) float64 {
			return figure.Ratio(s.peakMiB, b.other.peakMiB)
		}},
	}
}

// bestOfPostgres is its highest rate with any number of callers, or 0.
func (b *benchmark) bestOfPostgres() float64 {
	best := 0.0
	for _, rounds := range b.postgres {
		best = max(best, figure.Median(rounds, perSecond))
	}
	return best
}

func mostRequests(s *side, callers int) float64 {
	var all []float64
	for c, rounds := range s.calls {
		if c.callers == callers {
			all = append(all, figure.Median(rounds, requests))
		}
	}
	if len(all) == 0 {
		return math.NaN()
	}
	return slices.Max(all)
}
