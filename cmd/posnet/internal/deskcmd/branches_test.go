package deskcmd

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

func TestADeskLogsTwoRunningBranchesOnce(t *testing.T) {
	t.Parallel()
	busyNode := func(losses api.Losses) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(api.HeaderGenesisHash, chain.Hash{1}.String())
			w.Header().Set(api.HeaderLosses, losses.Mark().String())
			w.WriteHeader(http.StatusServiceUnavailable)
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	recovered, old := busyNode(api.Losses{{Recovery: chain.Hash{2}}}), busyNode(nil)

	var log strings.Builder
	s := &service{options: &options{}, log: slog.New(slog.NewTextHandler(&log, nil))}
	s.remote = &cli.Remote{Nodes: []string{recovered, old}, Timeout: time.Minute}
	cmd := NewCommand()
	cmd.SetContext(t.Context())
	must(t, s.dial(cmd))
	defer s.nodes.Close()

	ctx := connection.WithFirstTimeout(t.Context(), time.Minute)
	for range 3 {
		s.nodes.FindNewest(ctx)
	}
	if want := recovered + " has a recovery that " + old + " lacks"; strings.Count(log.String(), want) != 1 {
		t.Errorf("got the log %q, want one warning that %s", log.String(), want)
	}
}
