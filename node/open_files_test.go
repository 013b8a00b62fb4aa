package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/server/listen"
)

func TestCallersLeaveFilesForConsensusAndTheStore(t *testing.T) {
	t.Parallel()
	const (
		inboundPeers = 320 // see admission.NewResourceManager
		ownUse       = 128 // logs, sign-state, listeners and the node's own connections
	)
	for limit := 1024; limit <= 1<<16; limit++ {
		s := shareFiles(uint64(limit))
		if used := s.api + 2*s.sidePort + s.store + inboundPeers + ownUse; used > limit {
			t.Fatalf("with a limit of %d, the shares %+v lead to %d open files", limit, s, used)
		}
	}
}

func TestAnAmpleOrUnknownLimitOfFilesRestrictsNothing(t *testing.T) {
	t.Parallel()
	for _, limit := range []uint64{0, AmpleOpenFiles, 1 << 20, math.MaxUint64} {
		if s := shareFiles(limit); s.api != httpapi.MaxConnections || s.store != maxStoreFiles {
			t.Errorf("a limit of %d gives %+v", limit, s)
		}
	}
}

func TestIdleConnectionsToASidePortGiveWayToNewOnes(t *testing.T) {
	t.Parallel()
	l, err := listen.TCP(t.Context(), "127.0.0.1", 0)
	if err != nil {
		t.Fatal(err)
	}
	s := &servers{log: slog.New(slog.DiscardHandler)}
	s.serve(l, 1, http.NotFoundHandler())
	t.Cleanup(func() {
		if err := errors.Join(s.shutdowns[0](context.Background()), s.serving.Wait()); err != nil {
			t.Error(err)
		}
	})

	for i := range 3 {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		if answer, err := io.ReadAll(conn); err != nil || len(answer) == 0 {
			t.Fatalf("connection %d got %q and %v, want an answer and then its end", i, answer, err)
		}
	}
}
