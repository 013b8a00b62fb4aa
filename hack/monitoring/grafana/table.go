package grafana

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

// column is a column of a table: the values of a query, or one of its labels if that is named.
type column struct {
	title string
	expr  string
	label string // show this label and not the value; without a query, that of an earlier column
	wide  int    // in pixels; 0: what is left
	look  []property
}

// property is one setting of a column, by the names that Grafana has for them.
type property = dashboard.DynamicConfigValue

func unit(name string, decimals int) []property {
	return []property{{Id: "unit", Value: name}, {Id: "decimals", Value: decimals}}
}

// limits colours one of the values of a number by a rule of its own.
func limits(first string, steps ...step) []property {
	made, err := colours(first, steps...).Build()
	if err != nil {
		panic(err) // the steps are constants
	}
	return []property{{Id: "thresholds", Value: made}}
}

// filled shows the words of a value on their colours. A cell without a value stays as it is.
func filled(all ...word) []property {
	return append(limits("transparent"),
		property{Id: "mappings", Value: words(all...)},
		property{Id: "custom.cellOptions", Value: map[string]any{"type": "color-background", "mode": "basic"}},
		property{Id: "custom.align", Value: "center"},
	)
}

// tinted colours the text from a value upwards.
func tinted(steps ...step) []property {
	return append(limits("text", steps...), property{Id: "custom.cellOptions", Value: map[string]any{"type": "color-text"}})
}

// leads makes the cells links; the address may name other columns of the line.
func leads(title, url string) []property {
	return []property{{Id: "links", Value: []map[string]any{{"title": title, "url": url, "targetBlank": false}}}}
}

// ascending sorts a table by the columns with these titles.
func ascending(titles ...string) (order []cog.Builder[common.TableSortByFieldState]) {
	for _, title := range titles {
		order = append(order, common.NewTableSortByFieldStateBuilder().DisplayName(title).Desc(false))
	}
	return order
}

// lines is a table that has one line for each value of the label key. Every query has to give one series for each.
func lines(title, about, key string, columns ...column) *table.PanelBuilder {
	b := table.NewPanelBuilder().Title(title).Description(about).Datasource(source).
		Unit("none").Thresholds(plain()).ColorScheme(byThreshold()).NoValue("–").
		CellHeight(common.TableCellHeightSm).ShowHeader(true).MinWidth(70).
		Footer(common.NewTableFooterOptionsBuilder().Show(false).Reducer([]string{"sum"})).
		SortBy(ascending(columns[0].title))

	hidden := map[string]bool{"Time": true, key: true}
	order, names := map[string]int{}, map[string]string{}
	queries := 0
	for i, c := range columns {
		field := c.label
		if c.expr != "" {
			value := "Value #" + ref(queries)
			b.WithTarget(prometheus.NewDataqueryBuilder().RefId(ref(queries)).Datasource(source).
				EditorMode(prometheus.QueryEditorModeCode).Expr(c.expr).Format(prometheus.PromQueryFormatTable).Instant())
			queries++
			hidden[fmt.Sprintf("Time %d", queries)] = true // joining numbers the columns that every query has
			if field == "" {
				field = value
			} else {
				hidden[value] = true
			}
		}
		delete(hidden, field)
		order[field], names[field] = i, c.title
		look := c.look
		if c.label != "" {
			look = append(look, property{Id: "unit", Value: "string"}) // or Grafana shows the name 007 as 7
		}
		if c.wide > 0 {
			look = append(look, property{Id: "custom.width", Value: c.wide})
		}
		if len(look) > 0 {
			b.OverrideByName(c.title, look)
		}
	}
	return b.
		WithTransformation(dashboard.DataTransformerConfig{Id: "joinByField", Options: map[string]any{"byField": key, "mode": "outer"}}).
		WithTransformation(dashboard.DataTransformerConfig{Id: "organize", Options: map[string]any{
			"excludeByName": hidden, "indexByName": order, "renameByName": names,
		}})
}
