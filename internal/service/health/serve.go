package health

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/telemetry"
)

// AddressUsage is the help of the flag --metrics-address.
const AddressUsage = "`host:port` at which to serve /metrics, /healthz and /readyz, such as :9464 (default: none)"

// Endpoints is what a program publishes.
type Endpoints struct {
	Metrics prometheus.Gatherer
	Monitor *Monitor
	// Status returns the JSON value of GET /status, which the operator reads.
	Status  func() any
	Logging *telemetry.Logging
}

// Serve starts the server of --metrics-address. Close it at the end.
func Serve(ctx context.Context, address string, e Endpoints) (*http.Server, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--metrics-address: %w", err)
	}

	server := telemetry.NewServer(e.handler(), e.Logging.Logger)
	go func() { _ = server.Serve(listener) }() // it ends when the server is closed
	return server, nil
}

// handler fails /readyz while the program is stuck. /healthz always succeeds, because a restart cures no failure of a
// node, a database or a receiver.
func (e Endpoints) handler() http.Handler {
	live := func(context.Context) []telemetry.Reason { return nil }
	ready := func(context.Context) []telemetry.Reason {
		if state := e.Monitor.State(); state.Stuck {
			return []telemetry.Reason{{Code: "Stuck", Message: state.Problem}}
		}
		return nil
	}

	mux := http.NewServeMux()
	mux.Handle("/", telemetry.PrivateHandler(e.Metrics, live, ready, e.Logging.Ring, e.Logging.Logger))
	mux.HandleFunc("GET "+delivery.Path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(e.Status()) // the client has gone
	})
	return mux
}

// NewRegistry returns a registry with the metrics of the Go runtime and of the process.
func NewRegistry() *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return registry
}

// StuckGauge returns the metric posnet_PROGRAM_stuck.
func (m *Monitor) StuckGauge(program string) prometheus.Collector {
	opts := prometheus.GaugeOpts{
		Name: "posnet_" + program + "_stuck",
		Help: "1 while all attempts have failed for 30 seconds or more, else 0. /readyz and the log show why.",
	}
	return prometheus.NewGaugeFunc(opts, func() float64 {
		if m.State().Stuck {
			return 1
		}
		return 0
	})
}
