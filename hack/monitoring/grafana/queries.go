package grafana

import (
	"regexp"

	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
)

// Query is what one panel asks Prometheus, with the variables of the dashboard in it.
type Query struct {
	Dashboard string // its uid
	Panel     string // its title, or that of the mark in the charts
	Legend    string // empty in a table or a mark
	Expr      string
}

// Queries lists every query of the dashboards. It panics if a dashboard cannot be made, which the tests of this package rule
// out.
func Queries() []Query {
	boards, err := dashboards()
	if err != nil {
		panic(err)
	}
	var all []Query
	for _, d := range boards {
		for _, mark := range d.Annotations.List {
			all = append(all, Query{Dashboard: *d.Uid, Panel: mark.Name, Expr: *mark.Expr})
		}
		for _, p := range panelsOf(d) {
			for _, target := range p.Targets {
				q := target.(prometheus.Dataquery)
				query := Query{Dashboard: *d.Uid, Panel: *p.Title, Expr: q.Expr}
				if q.LegendFormat != nil {
					query.Legend = *q.LegendFormat
				}
				all = append(all, query)
			}
		}
	}
	return all
}

// variable is a variable as Grafana knows it: $name, ${name} or ${name:format}.
var variable = regexp.MustCompile(`\$(?:\{(\w+)(?::\w+)?\}|(\w+))`)

// ranges are what Grafana fills in by itself, for a dashboard of an hour and scrapes every 30 seconds.
var ranges = map[string]string{"__interval": "30s", "__rate_interval": "2m", "__range": "1h"}

// Expand replaces the variables of a query by the values in vars, and Grafana's own by those of a usual dashboard unless vars
// has them too. What has no value stays as it is, and no longer parses.
func Expand(expr string, vars map[string]string) string {
	return variable.ReplaceAllStringFunc(expr, func(found string) string {
		m := variable.FindStringSubmatch(found)
		name := m[1] + m[2]
		if v, ok := vars[name]; ok {
			return v
		}
		if v, ok := ranges[name]; ok {
			return v
		}
		return found
	})
}
