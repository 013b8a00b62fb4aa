package listen_test

import (
	"net"
	"net/http"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/pkg/server/listen"
)

func TestAShutdownClosesOnlyTheConnectionsWithoutARequest(t *testing.T) {
	t.Parallel()
	port, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := listen.Limit(port, 100)
	defer func() { _ = l.Close() }()

	accept := func() net.Conn {
		client, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", l.Addr().String())
		require.NoError(t, err)
		conn, err := l.Accept()
		require.NoError(t, err)
		t.Cleanup(func() { _, _ = client.Close(), conn.Close() })
		listen.WatchConnection(conn, http.StateNew)
		return conn
	}
	spare, busy := accept(), accept()
	listen.WatchConnection(busy, http.StateActive)

	l.CloseUnused()
	if _, err := spare.Write([]byte("answer")); err == nil {
		t.Error("a connection without a request stays open")
	}
	if _, err := busy.Write([]byte("answer")); err != nil {
		t.Errorf("a request cannot be answered: %v", err)
	}
}
