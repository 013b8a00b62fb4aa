package archivecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/telemetry"
)

// serveStatus starts the private port. Its probes always succeed, because a restart cures no failure of node or bucket.
func serveStatus(
	ctx context.Context, address string, status func() progress.Status, logging *telemetry.Logging,
) (*http.Server, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--metrics-address: %w", err)
	}

	healthy := func(context.Context) []telemetry.Reason { return nil }
	mux := http.NewServeMux()
	mux.Handle("/", telemetry.PrivateHandler(newRegistry(status, time.Now), healthy, healthy, logging.Ring, logging.Logger))
	mux.HandleFunc("GET "+progress.Path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(status()) // the client has gone
	})

	server := telemetry.NewServer(mux, logging.Logger)
	go func() { _ = server.Serve(listener) }() // it ends when the server is closed
	return server, nil
}
