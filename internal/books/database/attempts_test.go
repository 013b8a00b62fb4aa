package database

import (
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// refuseEveryLogin is a server without TLS. It returns when the listener is closed.
func refuseEveryLogin(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}

		backend := pgproto3.NewBackend(conn, conn)
		first, _ := backend.ReceiveStartupMessage() // the client reports each failure
		if _, wantsTLS := first.(*pgproto3.SSLRequest); wantsTLS {
			_, _ = conn.Write([]byte("N"))
		} else {
			backend.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: wrongPassword, Message: "password authentication failed"})
			_ = backend.Flush()
		}
		_ = conn.Close()
	}
}

func TestAServerWithoutTLSIsBlamedOnlyIfTLSIsRequired(t *testing.T) {
	t.Parallel()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go refuseEveryLogin(listener)

	for mode, needsTLS := range map[string]bool{"prefer": false, "require": true} {
		_, err := Connect(t.Context(), Target{connection: "postgres://me:wrong@" + listener.Addr().String() + "/books?sslmode=" + mode})
		if err == nil || strings.Contains(err.Error(), "refused TLS") != needsTLS {
			t.Fatalf("with sslmode %s, got %v", mode, err)
		}
		if !needsTLS && (!IsPermanent(err) || !strings.Contains(err.Error(), "password authentication failed")) {
			t.Errorf("with sslmode %s, the cause is lost: %v", mode, err)
		}
	}
}
