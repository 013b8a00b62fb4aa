// Package grafana holds the dashboards of a posnet network for Grafana 11 and later: the network, one or several of its nodes,
// and the operator. Each is written in a file of its own; page.go places the panels, panels.go and table.go make them.
//
// Three rules keep the numbers true. Every node counts every block and transaction, so these are never summed over nodes.
// An idle chain may make no blocks, and is healthy. A panel shows zero or green only while its source is up.
package grafana

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// schema is the version of the format that Grafana 11.0 writes; later ones bring it up to date when they read it.
const schema = 39

// tag is what the dashboards find each other by.
const tag = "posnet"

// source is the data source of every query: the one that the variable names.
var source = common.DataSourceRef{Type: cog.ToPtr("prometheus"), Uid: cog.ToPtr("${datasource}")}

// Files are the dashboards as Grafana reads them, by file name. The same program always gives the same bytes.
func Files() (map[string][]byte, error) {
	boards, err := dashboards()
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, d := range boards {
		text, err := encode(d)
		if err != nil {
			return nil, fmt.Errorf("dashboard %s: %w", *d.Uid, err)
		}
		files[*d.Uid+".json"] = text
	}
	return files, nil
}

func dashboards() ([]dashboard.Dashboard, error) {
	boards := make([]dashboard.Dashboard, 0, 3)
	for _, build := range []func() (dashboard.Dashboard, error){network, node, operator} {
		d, err := build()
		if err != nil {
			return nil, err
		}
		boards = append(boards, d)
	}
	return boards, nil
}

// encode sorts the keys and leaves < and > as they are, so that a person can read a query in a diff.
func encode(d dashboard.Dashboard) ([]byte, error) {
	raw, err := json.Marshal(d)
	if err != nil {
		return nil, err
	}
	var plain any
	numbers := json.NewDecoder(bytes.NewReader(raw))
	numbers.UseNumber()
	if err := numbers.Decode(&plain); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	text := json.NewEncoder(&out)
	text.SetEscapeHTML(false)
	text.SetIndent("", "  ")
	err = text.Encode(plain)
	return out.Bytes(), err
}

// board is what the dashboards have in common.
func board(uid, title, about string) *dashboard.DashboardBuilder {
	return dashboard.NewDashboardBuilder(title).Uid(uid).Description(about).Tags([]string{tag}).
		Refresh("30s").Time("now-1h", "now").Tooltip(dashboard.DashboardCursorSyncCrosshair)
}
