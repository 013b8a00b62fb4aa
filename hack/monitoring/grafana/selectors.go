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

// onlyNodes leaves out the pods beside the nodes. They have the labels of their network, and metrics such as "up".
const onlyNodes = `job!~"posnet-(backup|export|webhook)"`

// from writes a query for what is chosen: $S stands for the selector, $N for its nodes only, $R for the range of a rate.
func from(selector string) func(string) string {
	full := strings.NewReplacer("$S", selector, "$N", selector+", "+onlyNodes, "$R", "$__rate_interval")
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
