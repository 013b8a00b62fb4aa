package exporter

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/telemetry"
)

const (
	pollInterval = time.Second
	// pageSize makes the cost of a commit small, and keeps two pages in a few MiB.
	pageSize = 2000
)

// Config says what is exported, and where to. Messages name its fields by their flags.
type Config struct {
	// Dial returns the client of the nodes for each session. It may be the same one each time.
	Dial       func() (*client.Client, error)
	Target     database.Target
	Scope      database.Scope
	CheckEvery time.Duration // between two comparisons with the chain's balances; above 0

	Log            *telemetry.Logging
	MetricsAddress string // serves the metrics, the status and the probes; empty: none
}

// Run exports until ctx ends, and then returns nil, or until a failure needs a person.
func Run(ctx context.Context, cfg *Config) error {
	monitor := health.NewMonitor(cfg.Log.Logger)
	e := &exporter{
		target: cfg.Target, scope: cfg.Scope, dial: cfg.dialer(monitor),
		checkEvery: cfg.CheckEvery, interval: pollInterval, pageSize: pageSize,
		log: cfg.Log.Logger, metrics: newMetrics(cfg.Target),
	}
	e.metrics.watch(monitor)

	if cfg.MetricsAddress != "" {
		server, err := health.Serve(ctx, cfg.MetricsAddress, health.Endpoints{
			Metrics: e.metrics.registry, Monitor: monitor, Logging: cfg.Log,
			Status: func() any { return e.metrics.status() },
		})
		if err != nil {
			return err
		}
		defer func() { _ = server.Close() }()
	}
	return e.run(ctx)
}

// dialer returns a function that prepares the client of the nodes for a session.
func (c *Config) dialer(monitor *health.Monitor) func() (*client.Client, error) {
	warnings := &rate.Sometimes{Interval: repeatWarningAfter}
	retrying := func(err error) {
		err = advice.AddTo(err)
		warnings.Do(func() { c.Log.Logger.Warn("no node is reachable", "error", err) })
		monitor.Failed(fmt.Errorf("no node answers: %w", err))
	}

	return func() (*client.Client, error) {
		node, err := c.Dial()
		if err != nil {
			return nil, err
		}

		node.ForgetHeight()
		node.Expect(c.Scope.Genesis)
		node.Retrying = retrying
		node.Warn = func(text string) { c.Log.Logger.Warn("problem with the configured nodes", "detail", text) }
		node.FallsBack = false
		return node, nil
	}
}
