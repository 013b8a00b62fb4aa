package deskcmd

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
)

// openStatuses are the values of the label status.
var openStatuses = []string{request.Incomplete, request.Complete, request.Pending}

// metrics are what one desk reports. Desks that share a directory count the same requests.
type metrics struct {
	registry *prometheus.Registry
	monitor  *health.Monitor

	open                        *prometheus.GaugeVec
	refused, damaged, staleBook prometheus.Gauge
	unwritable, chatFailing     prometheus.Gauge
	answers                     *prometheus.CounterVec

	mu        sync.Mutex
	delivered delivery.Status // without what the monitor knows
}

func newMetrics(monitor *health.Monitor) *metrics {
	registry := health.NewRegistry()
	registry.MustRegister(monitor.StuckGauge("desk"))
	factory := promauto.With(registry)
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}

	return &metrics{
		registry: registry, monitor: monitor, delivered: delivery.Status{StartedAt: time.Now()},

		open: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "posnet_desk_open_requests", Help: "Requests that wait, by status: incomplete, complete or pending.",
		}, []string{"status"}),
		refused: gauge("posnet_desk_refused_requests",
			"Requests with all approvals whose last attempt has failed. The desk tries again until they expire."),
		damaged: gauge("posnet_desk_damaged_requests", "Waiting requests that cannot be read in full. The log names them."),
		staleBook: gauge("posnet_desk_address_book_stale",
			"1 while the file of the address book is invalid, and the desk uses the last valid one, else 0."),
		unwritable: gauge("posnet_desk_disk_unwritable",
			"1 while the data directory is full, read-only or failing, else 0. The log says why."),
		chatFailing: gauge("posnet_desk_chat_failing",
			"1 from a notice that the chat has not accepted until one that it accepts, else 0. The log says why."),
		answers: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_desk_http_responses_total", Help: "Answers of the pages and the JSON routes, by HTTP status.",
		}, []string{"code"}),
	}
}

// record publishes a round. After one that has failed, the counts stay as they were.
func (m *metrics) record(round desk.Round, faults desk.Faults) {
	m.staleBook.Set(oneIf(faults.StaleBook))
	m.unwritable.Set(oneIf(faults.Unwritable))
	m.chatFailing.Set(oneIf(faults.ChatFailing))
	if round.Err != nil {
		m.monitor.Failed(round.Err)
		return
	}

	m.monitor.Succeeded()
	for _, status := range openStatuses {
		m.open.WithLabelValues(status).Set(float64(round.Open[status]))
	}
	m.refused.Set(float64(round.Refused))
	m.damaged.Set(float64(round.Damaged))

	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered.CurrentAt = time.Now()
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// status returns the answer to GET /status. Its currentAt is the end of the last round that has succeeded.
func (m *metrics) status() any {
	state := m.monitor.State()

	m.mu.Lock()
	defer m.mu.Unlock()
	status := m.delivered
	status.Problem = state.Problem
	status.Stuck = state.Stuck
	return &status
}
