package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func datasource() cog.Builder[dashboard.VariableModel] {
	return dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus")
}

// choice is a variable with the values of a label; the first is chosen.
func choice(name, label, query string) *dashboard.QueryVariableBuilder {
	return dashboard.NewQueryVariableBuilder(name).Label(label).Datasource(source).
		Query(dashboard.StringOrMap{String: &query}).Definition(query).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortNaturalAsc)
}

// several is a choice of any number of values; all are chosen.
func several(name, label, query string) *dashboard.QueryVariableBuilder {
	return choice(name, label, query).Multi(true).IncludeAll(true).AllValue(".*").
		Current(dashboard.VariableOption{
			Selected: cog.ToPtr(true),
			Text:     dashboard.StringOrArrayOfString{ArrayOfString: []string{"All"}},
			Value:    dashboard.StringOrArrayOfString{ArrayOfString: []string{"$__all"}},
		})
}

// cluster has no values, and is empty, if the series lack that label.
func cluster() cog.Builder[dashboard.VariableModel] {
	return choice("cluster", "Cluster", `label_values(up{job=~"posnet-.+"}, cluster)`)
}

// ofNodes choose one network, among those that had a pod in the time range. Google's managed Prometheus needs the exact
// name of one metric here. The operator's series would have the wrong namespace if they are scraped without honor_labels.
func ofNodes() []cog.Builder[dashboard.VariableModel] {
	const networks = `job="posnet-node", ` + oneCluster
	return []cog.Builder[dashboard.VariableModel]{
		datasource(),
		cluster(),
		choice("namespace", "Namespace", `label_values(up{`+networks+`}, namespace)`),
		choice("network", "Network", `label_values(up{`+networks+`, namespace="$namespace"}, network)`),
	}
}

// mark draws a vertical line in the charts wherever a query has a value.
func mark(name, colour, expr, title, text string) *dashboard.AnnotationQueryBuilder {
	return dashboard.NewAnnotationQueryBuilder().Name(name).Datasource(source).Enable(true).IconColor(colour).
		Expr(expr).Step("60s").TitleFormat(title).TextFormat(text)
}

// starts marks when processes began; the query gives the second for each.
func starts(expr string) cog.Builder[dashboard.AnnotationQuery] {
	return mark("Restarts", "blue", expr+" * 1000", "Started", "{{pod}}").UseValueForTime(true)
}

func alerts(selector string) cog.Builder[dashboard.AnnotationQuery] {
	return mark("Firing alerts", "red", `ALERTS{alertstate="firing", alertname=~"(?i)posnet.*", `+selector+`}`, "{{alertname}}", "{{severity}} {{pod}}")
}

// others links to all other dashboards of posnet. The network that is chosen stays chosen.
func others() cog.Builder[dashboard.DashboardLink] {
	return dashboard.NewDashboardLinkBuilder("posnet").Type(dashboard.DashboardLinkTypeDashboards).Tags([]string{tag}).
		IncludeVars(true).KeepTime(true)
}

// to links to one dashboard from where all networks may be chosen, which means nothing there: only the data
// source and the cluster are kept.
func to(title, uid string) cog.Builder[dashboard.DashboardLink] {
	return dashboard.NewDashboardLinkBuilder(title).Type(dashboard.DashboardLinkTypeLink).Icon("dashboard").
		Url("/d/" + uid + "?${datasource:queryparam}&${cluster:queryparam}").KeepTime(true)
}
