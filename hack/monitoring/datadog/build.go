package datadog

import (
	"fmt"
	"slices"
	"strings"
)

// object is a JSON object of Datadog's API.
type object = map[string]any

// What a query has a line for.
var (
	eachNetwork = []string{"kube_namespace", "posnet_network"}
	eachOwner   = []string{"kube_namespace", "posnet_network", "posnet_owner"}
	eachPod     = []string{"kube_namespace", "posnet_network", "pod_name"}
	eachExport  = []string{"kube_namespace", "database", "schema"}
)

// series is one formula of a widget: a line, or a column of a table.
type series struct {
	name       string
	expression string
	by         []string
	tags       string // that its metrics must have, besides the choices at the top of the dashboard
	lowIsBad   bool   // a point of a graph is the lowest value of its interval, and not the highest
	formats    []object
}

// request writes series as Datadog does: named queries, and formulas of these names.
func request(where place, wanted ...series) object {
	var queries, formulas []object
	for _, s := range wanted {
		formula := object{"alias": s.name}
		formula["formula"] = replaceTerms(s.expression, func(t term) string {
			name := fmt.Sprintf("q%d", len(queries))
			scope := strings.TrimSuffix(t.choices()+","+s.tags, ",")
			q := object{"data_source": "metrics", "name": name, "query": t.query(where, scope, s)}
			if where == inTable {
				q["aggregator"] = t.overTime()
			}
			queries = append(queries, q)
			return name
		})
		if len(s.formats) > 0 {
			formula["conditional_formats"] = s.formats
		}
		formulas = append(formulas, formula)
	}
	return object{"response_format": where, "queries": queries, "formulas": formulas}
}

// Colours of a cell. Datadog takes the first that fits.
func red(comparator string, value float64) object { return colour("white_on_red", comparator, value) }
func yellow(comparator string, value float64) object {
	return colour("white_on_yellow", comparator, value)
}
func green(comparator string, value float64) object {
	return colour("white_on_green", comparator, value)
}

func colour(palette, comparator string, value float64) object {
	return object{"palette": palette, "comparator": comparator, "value": value}
}

// widget is a definition and its size: the width of a dashboard is 12.
type widget struct {
	width, height int
	definition    object
}

// table has a row for each group and a column for each series. It covers one minute, the shortest span that Datadog
// offers, because a program that has ended keeps its last value and its colour for that long.
func table(width, height int, title, about string, columns ...series) widget {
	r := request(inTable, columns...)
	r["sort"] = object{"count": 100, "order_by": []object{{"type": "formula", "index": 0, "order": "asc"}}}
	return widget{width, height, object{
		"type": "query_table", "title": title, "description": about, "requests": []object{r}, "has_search_bar": "never",
		"time": object{"live_span": "1m"},
	}}
}

// graph has time on its x axis; display is line, bars or area.
func graph(title, about, display string, lines ...series) widget {
	r := request(inGraph, lines...)
	r["display_type"] = display
	return widget{4, 3, object{
		"type": "timeseries", "title": title, "description": about, "requests": []object{r},
		"show_legend": true, "legend_layout": "auto", "legend_columns": []string{"value", "max"},
	}}
}

// with adds to a widget's definition.
func (w widget) with(key string, value any) widget {
	w.definition[key] = value
	return w
}

// logs is a stream of log lines.
func logs(height int, title, filter string, fields []string) widget {
	var columns []object
	for _, field := range slices.Concat([]string{"status_line", "timestamp"}, fields, []string{"content"}) {
		columns = append(columns, object{"field": field, "width": "auto"})
	}
	return widget{12, height, object{"type": "list_stream", "title": title, "requests": []object{{
		"response_format": "event_list", "columns": columns,
		"query": object{"data_source": "logs_stream", "query_string": filter, "indexes": []string{}},
	}}}}
}

// group sets widgets in rows below a title.
func group(title string, widgets ...widget) widget {
	placed, height := rows(widgets)
	return widget{12, height + 1, object{"type": "group", "layout_type": "ordered", "title": title, "widgets": placed}}
}

// rows places widgets from left to right, and says how high they are together.
func rows(widgets []widget) (placed []object, height int) {
	x, y := 0, 0
	for _, w := range widgets {
		if x+w.width > 12 {
			x, y = 0, height
		}
		placed = append(placed, object{
			"definition": w.definition, "layout": object{"x": x, "y": y, "width": w.width, "height": w.height},
		})
		x += w.width
		height = max(height, y+w.height)
	}
	return placed, height
}
