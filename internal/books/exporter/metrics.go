package exporter

import (
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
)

// metrics are what one exporter reports. While it waits for another one, its gauges but the lag stay 0, so alerts take the maximum.
type metrics struct {
	registry *prometheus.Registry
	labelled prometheus.Registerer // adds to registry, with the labels of the export
	monitor  *health.Monitor

	entries, failures               prometheus.Counter
	height, chainHeight, synced     prometheus.Gauge
	complete, checkDue, differences prometheus.Gauge
	fromHeight                      prometheus.Gauge

	mu        sync.Mutex
	delivered delivery.Status // without what the monitor knows
}

// newMetrics returns metrics whose monitor logs nothing.
func newMetrics(target database.Target) *metrics {
	registry := health.NewRegistry()
	labels := prometheus.Labels{"database": target.Database, "schema": target.Schema}
	labelled := prometheus.WrapRegistererWith(labels, registry)
	factory := promauto.With(labelled)
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}

	m := &metrics{
		registry: registry, labelled: labelled, delivered: delivery.Status{StartedAt: time.Now()},

		entries:  counter("posnet_export_entries_total", "Entries that this process has stored, without openings."),
		failures: counter("posnet_export_failures_total", "Failures of the database or of all nodes, after which the export resumed."),

		height: gauge("posnet_export_height", "The last block whose entries are all stored."),
		chainHeight: gauge("posnet_export_chain_height",
			"The block up to which the exporter is working: the node's newest when it last asked."),
		synced: gauge("posnet_export_synced_timestamp_seconds",
			"Unix time before which every final block is stored. 0 until this process has caught up with a node that hears a quorum."),

		complete: gauge("posnet_export_complete",
			"1 once all opening balances are stored; 0 from a restore to its check. See also posnet_export_from_height."),
		fromHeight: gauge("posnet_export_from_height",
			"The first exported block. Above 1, the books lack earlier entries, even if they are complete."),
		checkDue: gauge("posnet_export_check_due_timestamp_seconds",
			"Unix time at which the next check against the chain's balances is due. It advances when a check ends."),
		differences: gauge("posnet_export_differences", "Balances that differed from the chain when they were last checked."),
	}
	m.watch(health.NewMonitor(slog.New(slog.DiscardHandler)))

	lag := prometheus.GaugeOpts{
		Name: "posnet_export_lag_seconds",
		Help: "For how long a final entry may have been missing in the database. Near 0 on an idle chain.",
	}
	factory.NewGaugeFunc(lag, func() float64 { return m.status().Lag(time.Now()).Seconds() })
	return m
}

// watch makes the metrics report the state of a monitor, instead of the previous one's. Call it before they are served.
func (m *metrics) watch(monitor *health.Monitor) {
	gauge := monitor.StuckGauge("export")
	m.labelled.Unregister(gauge)
	m.labelled.MustRegister(gauge)
	m.monitor = monitor
}

// status returns the answer to GET /status.
func (m *metrics) status() *delivery.Status {
	state := m.monitor.State()

	m.mu.Lock()
	defer m.mu.Unlock()
	status := m.delivered
	status.Problem, status.ProblemCode = state.Problem, problemCode(state.Err)
	status.Stuck = state.Stuck
	return &status
}

// setSynced records a time before which every final block is stored.
func (m *metrics) setSynced(at time.Time) {
	m.synced.Set(float64(at.Unix()))

	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered.CurrentAt = at
}

// clearState forgets books that are gone, or that another exporter has taken over. An old difference would keep its
// alert firing.
func (m *metrics) clearState() { m.setState(database.State{}, time.Unix(0, 0)) }

// setWaiting reports the progress of another exporter, in the status and as the lag.
func (m *metrics) setWaiting(other database.Activity) {
	m.setGauges(database.State{}, time.Unix(0, 0))

	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered = delivery.Status{StartedAt: m.delivered.StartedAt, Height: other.Height, CurrentAt: other.ExportedUntil}
}

// setBooks begins to report books that may be older than the previous ones.
func (m *metrics) setBooks(state database.State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered.CurrentAt = state.ExportedUntil
}

func (m *metrics) setState(state database.State, checkDue time.Time) {
	m.setGauges(state, checkDue)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered.Height = state.Height
	m.delivered.Differences = uint64(state.Differences)
	if state.ExportedUntil.After(m.delivered.CurrentAt) {
		m.delivered.CurrentAt = state.ExportedUntil
	}
}

func (m *metrics) setGauges(state database.State, checkDue time.Time) {
	complete := 0.0
	if state.Complete && !state.NeedsRecheck {
		complete = 1
	}

	m.complete.Set(complete)
	m.fromHeight.Set(float64(state.From))
	m.height.Set(float64(state.Height))
	m.checkDue.Set(float64(checkDue.Unix()))
	m.differences.Set(float64(state.Differences))
}
