package exporter

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAnExportFollowsAFailOverToAReplicaThatLacksCommits(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	primary := f.withOwnServer()
	f.node.trade()
	f.settle()
	replica := primary.Copy()

	f.connectTo(primary.URL() + "&host=" + url.QueryEscape(primary.SocketDirectory()+","+replica.SocketDirectory()))
	exporter := f.start()
	exporter.exportsAPayment(1)

	primary.RestartAsStandby()
	exporter.reports("read only")
	replica.Start()
	f.db = &replica.Database
	exporter.exportsAPayment(1)
}

// The lost commit has numbered an account, and has not moved the cursor.
func TestAConnectionThatAPoolerKeepsOpenNoticesALostCommit(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	server := f.withOwnServer()
	f.connectTo(server.Pooled(t, transactionMode, newServerConnections).URL())
	f.node.trade()
	f.settle()

	s := f.session()
	backup := server.Copy()
	must(t, s.books.Describe(t.Context(), &api.Asset{Asset: "EURB.1.0", Issuer: addressOf(9)}))
	server.RestartFrom(backup)

	f.node.pay(addressOf(9), pos, "")
	f.node.Forge()
	if err := s.exportTo(t.Context(), 11, time.Time{}); err == nil || isPermanent(err) {
		t.Fatalf("the session continued with %v, want a temporary error", err)
	}
	s.books.Close()
	f.settle()
	f.matchesChain(1)
}

// silentProxy leads to a database. After a call of silence, its open connections pass nothing, and stay open at both ends.
func silentProxy(t *testing.T, db *pgtest.Database) (connection string, silence func()) {
	const socket = ".s.PGSQL.5432"
	dir, err := os.MkdirTemp("", "posnet-proxy-") // the path of a socket must be short
	must(t, err)
	listener, err := net.Listen("unix", filepath.Join(dir, socket))
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	context.AfterFunc(t.Context(), func() { listener.Close() })

	var era atomic.Int64
	pass := func(from, to net.Conn, openedIn int64) {
		context.AfterFunc(t.Context(), func() { from.Close() })
		buffer := make([]byte, 1<<16)
		for {
			n, err := from.Read(buffer)
			if era.Load() != openedIn {
				io.Copy(io.Discard, from)
				return
			}
			to.Write(buffer[:n])
			if err != nil {
				to.Close()
				return
			}
		}
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("unix", filepath.Join(db.SocketDirectory(), socket))
			if err != nil {
				client.Close()
				continue
			}
			go pass(client, server, era.Load())
			go pass(server, client, era.Load())
		}
	}()
	return db.URL() + "&host=" + url.QueryEscape(dir), func() { era.Add(1) }
}

func TestAnExportLeavesASilentConnectionThatStillHasItsLock(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	connection, silence := silentProxy(t, f.db)
	f.connectTo(connection)
	f.target = f.target.WithTimeout(2 * time.Second)
	exporter := f.start()
	exporter.exportsAPayment(1)

	silence()
	exporter.logs("the database has not answered within")
	exporter.exportsAPayment(1)
}

func TestOnlyAPasswordInAFileIsTriedAgain(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const role = pgtest.PasswordRole
	f.db.Must(t, `CREATE ROLE `+role+` LOGIN PASSWORD 'first'; CREATE SCHEMA posnet AUTHORIZATION `+role)
	withPassword := f.db.URL() + "&user=" + role + "&password="

	f.connectTo(withPassword + "first")
	f.settle()
	fixed := f.target

	file := filepath.Join(t.TempDir(), "url")
	must(t, os.WriteFile(file, []byte(withPassword+"first"), 0o600))
	target, err := database.NewFileTarget(file, "posnet")
	must(t, err)
	f.target = target
	exporter := f.start()
	exporter.exportsAPayment(1)

	f.db.Must(t, `ALTER ROLE `+role+` PASSWORD 'second'`)
	f.db.Must(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '`+role+`'`)
	exporter.reports("password authentication failed")
	must(t, os.WriteFile(file, []byte(withPassword+"second"), 0o600))
	exporter.exportsAPayment(1)

	f.target = fixed
	if err := f.runSession(t.Context()); !errors.Is(err, database.ErrRefused) || !f.isFatal(err) {
		t.Errorf("with a password that cannot change: got %v, want the end of the command", err)
	}
}
