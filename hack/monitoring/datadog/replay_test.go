package datadog_test

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	minute = 60
	hour   = 60 * minute
	week   = 7 * 24 * hour
)

// steps has Datadog's interval for each length of a time range, in seconds.
var steps = map[int]int{minute: 1, 5 * minute: 1, 15 * minute: 5, hour: 20, 4 * hour: minute, 24 * hour: 5 * minute, week: hour}

// phases has the second, of each 15, in which the agent checks a pod.
var phases = map[string]int{"web-0": 1, "web-1": 5, "web-2": 8, "web-3": 12}

// period is a time in which a network stays in a state that testdata/record.sh has recorded.
type period struct {
	state   string
	seconds int
}

// account is what Datadog has of a network.
type account struct {
	t      *testing.T
	series []*stored
	now    int
}

var scraped = regexp.MustCompile(`(?m)^(\S+) posnet_(\w+?)(_total|_bucket)?(?:\{\w+="(.*)"\})? (\S+) (\S+)$`)

// replay repeats recorded scrapes. Counters and the height continue to rise as they did between the two.
func replay(t *testing.T, periods ...period) account {
	t.Helper()
	now, all, heights := 2*week, map[string]*stored{}, map[string]float64{}
	for _, p := range periods {
		text := read(t, "hack/monitoring/datadog/testdata/"+p.state+".scrapes")
		for _, m := range scraped.FindAllStringSubmatch(string(text), -1) {
			pod, name, suffix, label, before, value := m[1], m[2], m[3], m[4], number(m[5]), number(m[6])
			s := all[pod+name+label]
			if s == nil {
				s = &stored{metric: "posnet." + name, pod: pod, samples: line{}}
				all[pod+name+label] = s
			}
			rise := value - before
			switch suffix {
			case "_total":
				s.metric, value = "posnet."+name+".count", rise
			case "_bucket":
				s.bound, value = number(label), rise
			}

			for at := now; at < now+p.seconds; at++ {
				if at%15 != phases[pod] {
					continue
				}
				if name == "chain_height" {
					heights[pod] += rise
					value = heights[pod]
				}
				s.samples[at] = value
			}
		}
		now += p.seconds
	}
	return account{t, slices.Collect(maps.Values(all)), now}
}

type widget struct {
	Definition struct {
		Title   string
		Widgets []widget
		Time    struct {
			Span string `json:"live_span"`
		}
		Requests []struct {
			Queries  []struct{ Name, Query, Aggregator string }
			Formulas []struct{ Alias, Formula string }
		}
	}
}

// shown is a line of a graph, or a column of a table.
type shown struct {
	expression string
	aggregator string // of a column
	span       int    // the widget's own time range, or 0
}

// allShown returns the dashboard's lines and columns by "title: name".
func allShown(t *testing.T) map[string]shown {
	t.Helper()
	var dashboard struct{ Widgets []widget }
	if err := json.Unmarshal(files(t)["dashboard.json"], &dashboard); err != nil {
		t.Fatal(err)
	}

	all := map[string]shown{}
	for rest := dashboard.Widgets; len(rest) > 0; rest = append(rest[1:], rest[0].Definition.Widgets...) {
		w := rest[0].Definition
		for _, r := range w.Requests {
			for _, f := range r.Formulas {
				s := shown{expression: f.Formula, span: map[string]int{"1m": minute, "1h": hour}[w.Time.Span]}
				for _, q := range slices.Backward(r.Queries) { // q10 before q1
					if strings.Contains(s.expression, q.Name) {
						s.expression, s.aggregator = strings.Replace(s.expression, q.Name, q.Query, 1), q.Aggregator
					}
				}
				all[w.Title+": "+f.Alias] = s
			}
		}
	}
	return all
}

// draw returns the points of a line or a column, for a time range of the dashboard.
func (a account) draw(s shown, span int, pod string) line {
	if s.span != 0 {
		span = s.span
	}
	return view{a.series, a.now - span, a.now, steps[span], pod}.evaluate(s.expression)
}

var monitorForm = regexp.MustCompile(`^(\w+)\(last_(\d+)m\):(.*) ([<>]=?) (\S+)$`)

// firing returns the monitors that alert, of those whose metrics are recorded.
func (a account) firing() (names []string) {
	for _, m := range allMonitors(a.t) {
		isRecorded := !slices.ContainsFunc(query.FindAllStringSubmatch(m.Query, -1), func(q []string) bool {
			return !slices.ContainsFunc(a.series, func(s *stored) bool { return s.metric == q[2]+q[3] })
		})
		if !isRecorded {
			continue
		}

		parts := monitorForm.FindStringSubmatch(m.Query)
		window := view{a.series, a.now - int(number(parts[2]))*minute, a.now, 5, "web-0"}
		value, limit := window.evaluate(parts[3]).reduce(parts[1]), number(parts[5])
		if map[string]bool{"<": value < limit, "<=": value <= limit, ">": value > limit, ">=": value >= limit}[parts[4]] {
			names = append(names, strings.TrimPrefix(m.Name, "posnet: "))
		}
	}
	return names
}
