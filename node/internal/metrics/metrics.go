package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/pkg/telemetry"
)

// Metrics is every metric of a node, in a registry of its own: two nodes in one process (a devnet in a test) do not
// share any. All are safe for use by many goroutines. A metric that a node never touches (a full node forges nothing)
// is exported at zero, so that dashboards and alerts need no special case.
type Metrics struct {
	Registry *prometheus.Registry

	Consensus Consensus
	Validator Validator
	Rules     Rules
	Mempool   Mempool
	Peers     Peers
	Catchup   Catchup
	Storage   Storage
	HTTP      HTTP

	sampler sampler
}

// New makes and registers the metrics of one node, with those of the Go runtime and of the process.
// reasons are the refusal codes of the chain, which this package may not import.
func New(reasons ...string) *Metrics {
	registry := prometheus.NewRegistry()
	factory := promauto.With(registry)
	m := &Metrics{
		Registry:  registry,
		Consensus: newConsensus(factory),
		Validator: newValidator(factory),
		Rules:     newRules(factory),
		Mempool:   newMempool(factory, reasons),
		Peers:     newPeers(factory),
		Catchup:   newCatchup(factory),
		Storage:   newStorage(factory),
		HTTP:      newHTTP(factory),
	}

	build := telemetry.Build()
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "posnet_build_info",
		Help: "Always 1; the labels say what this binary is.",
		ConstLabels: prometheus.Labels{
			"version":    build.Version,
			"revision":   build.Revision,
			"go_version": build.GoVersion,
		},
	}, func() float64 { return 1 })

	registry.MustRegister(
		&m.sampler,
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	return m
}

// The bounds of histograms. Those of the disk and of blocks are in seconds: an fsync takes about a millisecond,
// finality tens of them, and a round's time-out half a second or more.
var (
	diskBuckets  = []float64{0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1}
	blockBuckets = []float64{0.005, 0.01, 0.02, 0.03, 0.05, 0.075, 0.1, 0.2, 0.35, 0.5, 0.75, 1, 2, 5, 10, 30, 60}

	roundBuckets       = []float64{1, 2, 3, 4, 5, 8, 13, 21}
	transactionBuckets = []float64{0, 1, 2, 5, 10, 50, 100, 500, 1000, 5000}
	byteBuckets        = prometheus.ExponentialBuckets(512, 4, 8)
)

// withNativeBuckets adds native buckets (10 % wide, at most 100 of them) to a histogram. Any scraper reads the classic
// buckets; Prometheus stores the native ones instead when it is configured to.
func withNativeBuckets(opts prometheus.HistogramOpts) prometheus.HistogramOpts {
	opts.NativeHistogramBucketFactor = 1.1
	opts.NativeHistogramMaxBucketNumber = 100
	return opts
}

// known returns the value of a label that is given from outside this package, or "other" if it is not listed, so that
// no peer or client can create new series.
func known(value string, values []string) string {
	if slices.Contains(values, value) {
		return value
	}
	return "other"
}

// startAtZero makes a series for each value of a label: the first ban is then a step from 0 to 1 that a rate can see,
// and not a series that begins at 1.
func startAtZero[M any](series func(values ...string) M, values ...string) {
	for _, v := range values {
		series(v)
	}
}
