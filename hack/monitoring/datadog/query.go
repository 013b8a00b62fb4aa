package datadog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// checkInterval is the seconds between two samples: the agent's default, which our checks keep.
const checkInterval = 15

// place is where a query stands. For a widget, it is the format of the response.
type place string

const (
	inGraph   place = "timeseries"
	inTable   place = "scalar"
	inMonitor place = "monitor"
)

// The kinds of a term, which follow the name of its metric.
const (
	gauge        = ""
	count        = ".count"        // a counter: how many in each interval
	rate         = ".rate"         // a counter: how many a second
	distribution = ".distribution" // a histogram; a percentile implies it
)

// term is a metric in an expression, as in "max:online_stake / max:total_stake".
type term struct{ aggregation, metric, kind string }

var termForm = regexp.MustCompile(`\b(avg|max|min|sum|p\d\d):([a-z_]+)(\.count|\.rate|\.distribution)?`)

// replaceTerms replaces each term of an expression with a query, or with the name of one.
func replaceTerms(expression string, replace func(term) string) string {
	return termForm.ReplaceAllStringFunc(expression, func(text string) string {
		parts := termForm.FindStringSubmatch(text)
		t := term{aggregation: parts[1], metric: parts[2], kind: parts[3]}
		if t.isPercentile() {
			t.kind = distribution
		}
		if t.kind == rate {
			return fmt.Sprintf("(%s / %d)", replace(t), checkInterval)
		}
		return replace(t)
	})
}

func (t term) isPercentile() bool { return strings.HasPrefix(t.aggregation, "p") }

func (t term) isOfOperator() bool { return strings.HasPrefix(t.metric, "operator_") }

// choices returns the variables of the dashboard that apply to a term. The operator's series have its own env, and not
// that of the network.
func (t term) choices() string {
	switch {
	case strings.HasPrefix(t.metric, "operator_network_"), t.metric == "http_certificate_remaining_seconds":
		return "$namespace,$network"
	case t.isOfOperator():
		return "*"
	}
	return "$env,$namespace,$network"
}

// query writes a term of a series as Datadog does. All queries come from here, so none relies on Datadog's defaults for
// gaps and intervals.
func (t term) query(where place, scope string, s series) string {
	by := s.by
	if slices.Equal(by, eachOwner) && !strings.HasPrefix(t.metric, "owner_") {
		by = eachNetwork // Datadog applies the value of a network to each of its owners
	}

	q := t.aggregation + ":posnet." + t.metric
	if t.kind == count || t.kind == rate {
		q += ".count"
	}
	q += "{" + scope + "}"
	if len(by) > 0 {
		q += " by {" + strings.Join(by, ",") + "}"
	}
	return q + t.fill(where, by) + t.rollup(where, s.lowIsBad)
}

// fill says what stands between the samples of a series, and after its last one. By default Datadog continues a gauge
// for five minutes, so the last view of a dead pod would outweigh those of the others.
func (t term) fill(where place, by []string) string {
	hasOneSource := t.isOfOperator() || slices.Contains(by, "pod_name")
	switch {
	case t.kind == distribution: // its samples are merged, and need no alignment
		return ""
	case t.kind == count: // this turns interpolation off
		return ".as_count()"
	case t.kind == rate, where == inTable && hasOneSource:
		return ".fill(null)"
	}
	// Pods report in different seconds, so each value must last until the next, even if one check fails.
	return fmt.Sprintf(".fill(last,%d)", 2*checkInterval)
}

// rollup says how the samples of an interval become one point. Datadog lengthens the interval for a long time range.
func (t term) rollup(where place, lowIsBad bool) string {
	switch {
	case t.kind == rate:
		// The mean count of a check is right for any interval. as_rate divides the sum by the interval's length, and so is
		// wrong for one that is shorter than a check, or has not ended.
		return ".rollup(avg,60)"
	case where != inGraph:
		// Intervals are aligned to Unix time, and not to a monitor's window, so Datadog advises against a rollup there.
		return ""
	case t.kind == count: // a minute has the same number of samples from each pod
		return ".rollup(sum,60)"
	case t.kind == distribution:
		return ".rollup(60)"
	case lowIsBad: // the default, an average, would hide a short incident in a long range
		return ".rollup(min)"
	}
	return ".rollup(max)"
}

// overTime is how the points of a term become the value of a cell.
func (t term) overTime() string {
	switch {
	case t.isPercentile():
		return "percentile"
	case t.kind == gauge:
		return "last"
	case t.kind == count:
		return "sum"
	}
	return "avg"
}
