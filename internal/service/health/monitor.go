// Package health lets a command that runs for months report that it is stuck: by metric, health endpoint and log.
//
// The command gives each call a deadline, and tells its [Monitor] the result of each attempt. [Serve] publishes that.
package health

import (
	"log/slog"
	"sync"
	"time"
)

const (
	// StuckAfter is how long attempts fail before a program counts as stuck. A restart of a node takes less.
	StuckAfter = 30 * time.Second
	// reminderInterval is the least time between two log records that say so.
	reminderInterval = 5 * time.Minute
)

// State is whether the attempts of a program succeed.
type State struct {
	Problem string // why the last attempt has failed; empty after a success
	Err     error  // the same as an error; nil after a success
	Stuck   bool   // none has succeeded since a failure, [StuckAfter] or longer ago
}

// Monitor keeps the results of a program's attempts. It is safe for concurrent use.
type Monitor struct {
	log *slog.Logger

	mu           sync.Mutex
	problem      string
	err          error     // whose text is problem
	failingSince time.Time // zero after a success
	loggedAt     time.Time // when it last logged that it is stuck; zero after a success
}

// NewMonitor returns a monitor that logs when the program becomes stuck, and when it works again.
func NewMonitor(log *slog.Logger) *Monitor { return &Monitor{log: log} }

// Failed records a failure after which the program tries again.
func (m *Monitor) Failed(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.problem, m.err = err.Error(), err
	if m.failingSince.IsZero() {
		m.failingSince = time.Now()
	}

	if m.isStuck() && time.Since(m.loggedAt) >= reminderInterval {
		m.loggedAt = time.Now()
		m.log.Error("the program is stuck, retrying", "duration", m.failingFor(), "error", err)
	}
}

// Succeeded records that the program has done its work, or has found that there is none.
func (m *Monitor) Succeeded() {
	m.mu.Lock()
	defer m.mu.Unlock()

	if !m.failingSince.IsZero() { // also after a short outage, whose beginning the program has logged
		m.log.Info("recovered from failures", "duration", m.failingFor(), "last_error", m.problem)
	}
	m.problem, m.err = "", nil
	m.failingSince = time.Time{}
	m.loggedAt = time.Time{}
}

// State returns the present state.
func (m *Monitor) State() State {
	m.mu.Lock()
	defer m.mu.Unlock()
	return State{Problem: m.problem, Err: m.err, Stuck: m.isStuck()}
}

func (m *Monitor) isStuck() bool {
	return !m.failingSince.IsZero() && time.Since(m.failingSince) >= StuckAfter
}

func (m *Monitor) failingFor() time.Duration {
	return time.Since(m.failingSince).Round(time.Millisecond)
}
