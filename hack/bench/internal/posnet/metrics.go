package posnet

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

// Metrics are the samples that a node exports to Prometheus.
type Metrics []metric

type metric struct {
	name   string
	labels string // as in the text: kind="vote",direction="out"
	value  float64
}

func parseMetrics(text string) (Metrics, error) {
	var all Metrics
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}

		series, number, _ := strings.CutLast(line, " ") // a label may have spaces
		value, err := strconv.ParseFloat(number, 64)
		if err != nil {
			return nil, fmt.Errorf("%q is no metric", line)
		}
		name, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
		all = append(all, metric{name, labels, value})
	}
	return all, nil
}

// Sum adds up the samples of a metric. A counter that has not counted yet may have none, which gives 0.
func (m Metrics) Sum(name string) float64 {
	sum := 0.0
	for _, sample := range m {
		if sample.name == name {
			sum += sample.value
		}
	}
	return sum
}

// By adds up the samples of a metric for each value of a label. It takes only those whose labels contain the text having.
func (m Metrics) By(label, name, having string) map[string]float64 {
	sums := map[string]float64{}
	for _, sample := range m {
		_, rest, labelled := strings.Cut(","+sample.labels, ","+label+`="`)
		if sample.name == name && labelled && strings.Contains(sample.labels, having) {
			value, _, _ := strings.Cut(rest, `"`)
			sums[value] += sample.value
		}
	}
	return sums
}

// Usage is what nodes have used and done.
type Usage struct {
	CPU      float64 // seconds
	Requests float64 // to the API
	Final    float64 // transactions
	Heights  float64 // that consensus has decided
	Rounds   float64 // that these heights took
}

// Since is the usage between an earlier reading and this one.
func (u Usage) Since(before Usage) Usage {
	return Usage{
		CPU:      u.CPU - before.CPU,
		Requests: u.Requests - before.Requests,
		Final:    u.Final - before.Final,
		Heights:  u.Heights - before.Heights,
		Rounds:   u.Rounds - before.Rounds,
	}
}

// MicrosPerTransaction is the CPU time for a final transaction.
func (u Usage) MicrosPerTransaction() float64 { return 1e6 * figure.Ratio(u.CPU, u.Final) }
