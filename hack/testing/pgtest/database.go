package pgtest

import (
	"context"
	"fmt"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
)

// Database is one database of a server.
type Database struct {
	name     string
	programs string // the directory of initdb, postgres and psql
	dir      string // of the server, with its socket
	port     uint16
}

// shared is the server of [NewDatabase]. It runs while any test uses it.
var shared struct {
	sync.Mutex
	server         *Server
	users, created int
}

// NewDatabase returns an empty database on a server that concurrent tests share, as they do its roles. It skips the test
// as [New] does.
func NewDatabase(t testing.TB) *Database {
	t.Helper()
	skipInShort(t)

	shared.Lock()
	defer shared.Unlock()

	shared.users++
	t.Cleanup(releaseShared)
	if shared.server == nil {
		shared.server = newServer(t, socketOnly)
		shared.server.initialize()
		shared.server.Start()
	}

	shared.created++
	database := shared.server.Database
	database.name = fmt.Sprint("test", shared.created)
	shared.server.Must(t, "CREATE DATABASE "+database.name)
	return &database
}

func releaseShared() {
	shared.Lock()
	defer shared.Unlock()

	shared.users--
	if shared.users == 0 && shared.server != nil {
		shared.server.remove()
		shared.server = nil
	}
}

// URL is the connection string, over the Unix socket. It ends with parameters, so that more can be appended.
func (d *Database) URL() string {
	return fmt.Sprintf("postgres://%s@/%s?host=%s&port=%d", superuser, d.name, url.QueryEscape(d.dir), d.port)
}

// SocketDirectory is the host of [Database.URL].
func (d *Database) SocketDirectory() string { return d.dir }

// Client returns a client program of PostgreSQL, such as pg_dump, for the database.
func (d *Database) Client(ctx context.Context, program string, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, filepath.Join(d.programs, program), append([]string{"--dbname", d.URL()}, args...)...)
}

// Psql returns the command psql for the database.
func (d *Database) Psql(ctx context.Context, args ...string) *exec.Cmd {
	return d.Client(ctx, "psql", append([]string{"--no-psqlrc", "--set", "ON_ERROR_STOP=1"}, args...)...)
}

// Query runs SQL on a connection of its own, and returns the rows of its last statement. A row is its values as text, with
// "|" between them. NULL is "NULL".
func (d *Database) Query(ctx context.Context, sql string) ([]string, error) {
	conn, err := pgx.Connect(ctx, d.URL())
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close(ctx) }()

	results, err := conn.PgConn().Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, err
	}

	var rows []string
	for _, row := range results[len(results)-1].Rows {
		values := make([]string, len(row))
		for i, value := range row {
			values[i] = string(value)
			if value == nil {
				values[i] = "NULL"
			}
		}
		rows = append(rows, strings.Join(values, "|"))
	}
	return rows, nil
}

// Must is [Database.Query] for SQL that has to succeed.
func (d *Database) Must(t testing.TB, sql string) []string {
	t.Helper()
	rows, err := d.Query(t.Context(), sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return rows
}
