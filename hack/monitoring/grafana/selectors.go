package grafana

import "strings"

// What the queries of each dashboard choose from: one network, some of its nodes, some networks as the operator sees them, and
// the operator itself.
const (
	oneNetwork   = `namespace="$namespace", network="$network"`
	someNodes    = oneNetwork + `, ` + onlyNodes + `, pod=~"$pod"`
	someNetworks = `namespace=~"$namespace", name=~"$network"`
	theOperator  = `job="posnet-operator"`
)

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

// fine is the colour rule of what should be zero.
var fine = []step{{1, "red"}}

// counted leaves out of a chart by label what never happened in the chosen range: the one that did is not found among twenty zeros.
func counted(metric, label string) string {
	return `
and on (` + label + `) sum by (` + label + `) (increase(` + metric + `{$S}[$__range] @ end())) > 0
or on () label_replace(vector(0), "` + label + `", "none", "", "")`
}
