package follower

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/httpapi/api"
)

// progress is how far the follower has come, for /status and the metrics. It is safe for concurrent use.
type progress struct {
	monitor  *health.Monitor
	registry *prometheus.Registry

	entries, skipped, failures prometheus.Counter

	mu        sync.Mutex
	state     delivery.Status // without what the monitor knows
	attempted *api.Entry      // nil between two entries
}

func newProgress(monitor *health.Monitor) *progress {
	p := &progress{monitor: monitor, registry: health.NewRegistry(), state: delivery.Status{StartedAt: time.Now()}}

	factory := promauto.With(p.registry)
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	gauge := func(name, help string, value func() float64) {
		factory.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}

	p.entries = counter("posnet_follow_entries_total", "Entries that this process has delivered.")
	p.skipped = counter("posnet_follow_skipped_total", "Entries that this process has not delivered, because --skip names them.")
	p.failures = counter("posnet_follow_failures_total",
		"Failures of the receiver, of all nodes or of the cursor's disk, after which the command tried again.")

	p.registry.MustRegister(monitor.StuckGauge("follow"))
	gauge("posnet_follow_height", "The last block whose entries have all been delivered; 0 until it is known.",
		func() float64 { return float64(p.status().Height) })
	gauge("posnet_follow_lag_seconds",
		"Seconds for which a final entry may have been waiting. Near 0 on an idle chain; it grows while no node hears a quorum.",
		func() float64 { return p.status().Lag(time.Now()).Seconds() })
	gauge("posnet_follow_undelivered_age_seconds", "Age of the block of the entry that is being delivered; 0 if there is none.",
		func() float64 { return p.undeliveredAge().Seconds() })
	return p
}

// begin records that an entry is the next one, so that those of all earlier blocks have been delivered.
func (p *progress) begin(entry *api.Entry) {
	p.completeTo(entry.Height - 1)
	p.currentAt(entry.Time.Time)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.attempted = entry
}

// end records that the entry of [progress.begin] needs no further attempt.
func (p *progress) end() {
	p.monitor.Succeeded()

	p.mu.Lock()
	defer p.mu.Unlock()
	p.attempted = nil
	p.state.Entry = ""
}

// refused records a failed request. The status names its entry only if the receiver has answered. The id of a
// notice is empty.
func (p *progress) refused(id string, err error) {
	p.failed(err)
	if !isRejection(err) {
		id = ""
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.Entry = id
}

// failed records a failure after which the follower tries again.
func (p *progress) failed(err error) {
	p.failures.Inc()
	p.monitor.Failed(err)
}

// completeTo records that the entries of all blocks up to a height have been delivered.
func (p *progress) completeTo(height uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.Height = max(p.state.Height, height)
}

// backTo records that the blocks above a height are lost.
func (p *progress) backTo(height uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.Height = min(p.state.Height, height)
}

// currentAt records that every entry that was final before a time has been delivered.
func (p *progress) currentAt(at time.Time) {
	if now := time.Now(); at.After(now) { // the validators' clocks are ahead of this one
		at = now
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if at.After(p.state.CurrentAt) {
		p.state.CurrentAt = at
	}
}

func (p *progress) status() *delivery.Status {
	state := p.monitor.State()

	p.mu.Lock()
	defer p.mu.Unlock()
	status := p.state
	status.Problem, status.ProblemCode = state.Problem, problemCode(state.Err)
	status.Stuck = state.Stuck
	return &status
}

func (p *progress) undeliveredAge() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.attempted == nil {
		return 0
	}
	return max(0, time.Since(p.attempted.Time.Time))
}
