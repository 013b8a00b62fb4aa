// Package pgtest runs a real PostgreSQL for a test, in a temporary directory. It takes the programs from PATH, or else from
// Debian's package, which `make test-all` installs.
package pgtest

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	// patience is how long a start may take on a busy machine.
	patience = 3 * time.Minute
	// superuser is the role of every connection.
	superuser = "posnet"
)

// Server is a running PostgreSQL. It listens on a Unix socket, and stops with the test.
type Server struct {
	t        testing.TB
	programs string // the directory of initdb, postgres and psql
	dir      string
	owner    *syscall.Credential // nil: the user of the test
	password string
	port     uint16
	listen   string // an IP address; "": none

	process *exec.Cmd // nil: it is down
	ended   chan struct{}
}

// New starts a server. It skips the test with -short, and outside CI if PostgreSQL is not installed.
func New(t testing.TB) *Server {
	t.Helper()
	return NewAt(t, netip.AddrPortFrom(netip.Addr{}, 5432))
}

// NewAt is [New] for a server that also accepts TCP connections at an address.
func NewAt(t testing.TB, address netip.AddrPort) *Server {
	t.Helper()
	s := &Server{t: t, programs: findPrograms(t), password: rand.Text(), port: address.Port()}
	if address.Addr().IsValid() {
		s.listen = address.Addr().String()
	}

	s.makeDirectory()
	s.initialize()
	t.Cleanup(func() { s.Stop() })
	s.Start()
	return s
}

func findPrograms(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		t.Skip("needs PostgreSQL, and runs without -short only: make test-all")
	}

	if initdb, err := exec.LookPath("initdb"); err == nil {
		if target, err := filepath.EvalSymlinks(initdb); err == nil {
			return filepath.Dir(target)
		}
	}
	if found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); len(found) > 0 {
		return filepath.Dir(found[len(found)-1])
	}

	const missing = "needs PostgreSQL: install it, or put initdb on PATH"
	if os.Getenv("CI") != "" {
		t.Fatal(missing)
	}
	t.Skip(missing)
	return ""
}

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("PostgreSQL: %v", err)
	}
}

// makeDirectory avoids TempDir, whose paths are too long for a socket and closed to other users.
func (s *Server) makeDirectory() {
	var err error
	s.dir, err = os.MkdirTemp("", "posnet-pg-")
	s.must(err)
	s.t.Cleanup(func() { _ = os.RemoveAll(s.dir) })
	if os.Geteuid() != 0 {
		return
	}

	// PostgreSQL refuses to run as root.
	account, err := user.Lookup("nobody")
	s.must(err)
	uid, err := strconv.Atoi(account.Uid)
	s.must(err)
	gid, err := strconv.Atoi(account.Gid)
	s.must(err)
	s.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	s.must(os.Chown(s.dir, uid, gid))
}

func (s *Server) initialize() {
	passwordFile := filepath.Join(s.dir, "password")
	s.must(os.WriteFile(passwordFile, []byte(s.password), 0o644)) // the directory is private

	out, err := s.command("initdb", "--pgdata", "data", "--username", superuser, "--pwfile", passwordFile,
		"--encoding", "UTF8", "--no-locale", "--no-sync").CombinedOutput()
	if err != nil {
		s.t.Fatalf("initdb: %v\n%s", err, out)
	}

	const access = "local all all trust\nhost all all all scram-sha-256\n"
	s.must(os.WriteFile(filepath.Join(s.dir, "data", "pg_hba.conf"), []byte(access), 0o600))
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.programs, program), args...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner}
	endWithParent(cmd.SysProcAttr)
	return cmd
}

// URL is the connection string of a database, over the Unix socket.
func (s *Server) URL(database string) string {
	return fmt.Sprintf("postgres://%s@/%s?host=%s&port=%d", superuser, database, url.QueryEscape(s.dir), s.port)
}

// NetworkURL is the connection string of a database, at the address of [NewAt].
func (s *Server) NetworkURL(database string) string {
	address := netip.AddrPortFrom(netip.MustParseAddr(s.listen), s.port)
	return fmt.Sprintf("postgres://%s:%s@%s/%s", superuser, s.password, address, database)
}

// Psql returns the command psql for a database.
func (s *Server) Psql(ctx context.Context, database string, args ...string) *exec.Cmd {
	args = append([]string{"--no-psqlrc", "--set", "ON_ERROR_STOP=1", "--dbname", s.URL(database)}, args...)
	return exec.CommandContext(ctx, filepath.Join(s.programs, "psql"), args...)
}

// Query runs SQL on a connection of its own, and returns the rows of its last statement. A row is its values as text, with
// "|" between them. NULL is "NULL".
func (s *Server) Query(ctx context.Context, database, sql string) ([]string, error) {
	conn, err := pgx.Connect(ctx, s.URL(database))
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

// Database is the database that every server has.
const Database = "postgres"

// Must is [Server.Query] in [Database], for SQL that has to succeed.
func (s *Server) Must(t testing.TB, sql string) []string {
	t.Helper()
	rows, err := s.Query(t.Context(), Database, sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return rows
}
