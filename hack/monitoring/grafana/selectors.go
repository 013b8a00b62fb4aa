package grafana

import "strings"

// What the queries of each dashboard choose from: one network, some of its nodes, some networks as the operator sees them, and
// the operator itself.
const (
	oneNetwork   = oneCluster + `, namespace="$namespace", network="$network"`
	someNodes    = oneNetwork + `, ` + onlyNodes + `, pod=~"$pod"`
	someNetworks = oneCluster + `, namespace=~"$namespace", name=~"$network"`
	theOperator  = oneCluster + `, job="posnet-operator"`
)

// oneCluster also selects series without the label, which only a store of several clusters needs.
const oneCluster = `cluster=~"$cluster|"`

// onlyNodes is needed for metrics such as "up". Companions have them too, with the labels of their network.
const onlyNodes = `job="posnet-node"`

// from writes a query for what is chosen: $S stands for the selector, $N for its nodes only, $R for the range of a rate.
func from(selector string) func(string) string {
	nodes := selector
	if !strings.Contains(selector, onlyNodes) {
		nodes += ", " + onlyNodes
	}
	full := strings.NewReplacer("$S", selector, "$N", nodes, "$R", "$__rate_interval")
	return func(query string) string { return full.Replace(query) }
}

// whileUp ends a query of a time window as soon as no node is up. Its old samples would still look healthy.
const whileUp = `
and on () max(up{$N}) == 1`

// whilePodUp does the same for each pod.
const whilePodUp = `
and on (pod) up{$N} == 1`

// orNone gives an empty chart a line at zero, as long as one of the selected targets is up.
func orNone(label, selector string) string {
	return `
or on () label_replace(0 * max(up{` + selector + `} == 1), "` + label + `", "none", "", "")`
}

// counted omits the values of a label that were never counted in the time range, which would crowd the legend.
func counted(metric, label string) string {
	return `
and on (` + label + `) sum by (` + label + `) (increase(` + metric + `{$S}[$__range] @ end())) > 0` + orNone(label, "$N")
}

// quantile is one of a histogram, for each value of the labels. Without observations it is NaN: a gap in a chart.
func quantile(rank, histogram, window string, labels ...string) string {
	by := strings.Join(append(labels, "le"), ", ")
	return `histogram_quantile(` + rank + `, sum by (` + by + `) (rate(` + histogram + `_bucket{$S}[` + window + `])))`
}

// percentiles are the usual lines of a histogram's chart.
func percentiles(q func(string) string, histogram string) []series {
	return []series{
		{"p50", q(quantile("0.5", histogram, "$R"))},
		{"p95", q(quantile("0.95", histogram, "$R"))},
		{"p99", q(quantile("0.99", histogram, "$R"))},
	}
}
