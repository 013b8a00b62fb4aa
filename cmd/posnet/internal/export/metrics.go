package export

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/cmd/posnet/internal/export/database"
)

// metrics are those of one exporter. Its gauges stay 0 while it waits for the lock, so alerts take the maximum.
type metrics struct {
	registry *prometheus.Registry

	entries, failures               prometheus.Counter
	height, chainHeight, synced     prometheus.Gauge
	complete, checkDue, differences prometheus.Gauge
	fromHeight                      prometheus.Gauge
}

func newMetrics(target database.Target) *metrics {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))

	labels := prometheus.Labels{"database": target.Database, "schema": target.Schema}
	factory := promauto.With(prometheus.WrapRegistererWith(labels, registry))
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}

	return &metrics{
		registry: registry,
		entries:  counter("posnet_export_entries_total", "Entries that this process has stored, without openings."),
		failures: counter("posnet_export_failures_total", "Failures of the database or of all nodes, after which the export resumed."),

		height: gauge("posnet_export_height", "The last block whose entries are all stored."),
		chainHeight: gauge("posnet_export_chain_height",
			"The block up to which the exporter is working: the node's newest when it last asked."),
		synced: gauge("posnet_export_synced_timestamp_seconds",
			"Unix time before which every final block is stored. 0 until this process has caught up with a node that hears a quorum."),

		complete: gauge("posnet_export_complete", "1 once all opening balances are stored. See also posnet_export_from_height."),
		fromHeight: gauge("posnet_export_from_height",
			"The first exported block. Above 1, the books opened late and lack earlier entries, even if they are complete."),
		checkDue: gauge("posnet_export_check_due_timestamp_seconds",
			"Unix time at which the next check against the chain's balances is due. It advances when a check ends."),
		differences: gauge("posnet_export_differences", "Balances that differed from the chain when they were last checked."),
	}
}

func (m *metrics) setSynced(at time.Time) { m.synced.Set(float64(at.Unix())) }

// clearState forgets the state of books that another exporter has taken over. An old difference would keep its alert firing.
func (m *metrics) clearState() { m.setState(database.State{}, time.Unix(0, 0)) }

func (m *metrics) setState(state database.State, checkDue time.Time) {
	complete := 0.0
	if state.Complete {
		complete = 1
	}

	m.complete.Set(complete)
	m.fromHeight.Set(float64(state.From))
	m.height.Set(float64(state.Height))
	m.checkDue.Set(float64(checkDue.Unix()))
	m.differences.Set(float64(state.Differences))
}
