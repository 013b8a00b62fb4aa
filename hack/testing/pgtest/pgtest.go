// Package pgtest runs a real PostgreSQL and PgBouncer for a test, in temporary directories. It takes the programs from
// PATH, or else from Debian's packages, which hack/scripts/packages.sh installs.
package pgtest

import (
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
)

const (
	// patience is how long a start may take on a busy machine.
	patience = 3 * time.Minute
	// superuser is the role of every connection.
	superuser = "posnet"
	// PasswordRole is the only role that needs a password at the socket. A test that uses it creates it.
	PasswordRole = "guarded"
)

// socketOnly has no IP address. Its port only names the socket.
var socketOnly = netip.AddrPortFrom(netip.Addr{}, 5432)

// Server is a running PostgreSQL. It listens on a Unix socket, and stops with the test.
type Server struct {
	Database // the one that every server has

	t        testing.TB
	owner    *syscall.Credential // nil: the user of the test
	password string
	listen   string // an IP address; "": none

	process *exec.Cmd // nil: it is down
	ended   chan struct{}
}

// New starts a server. It skips the test with -short, unless that has called [AlsoInShort], and outside CI if
// PostgreSQL is not installed.
func New(t testing.TB) *Server {
	t.Helper()
	return NewAt(t, socketOnly)
}

// NewAt is [New] for a server that also accepts TCP connections at an address.
func NewAt(t testing.TB, address netip.AddrPort) *Server {
	t.Helper()
	skipInShort(t)
	s := newServer(t, address)
	t.Cleanup(s.remove)
	s.initialize()
	s.Start()
	return s
}

func newServer(t testing.TB, address netip.AddrPort) *Server {
	t.Helper()
	s := &Server{t: t, password: rand.Text()}
	s.Database = Database{name: "postgres", programs: findPrograms(t), port: address.Port()}
	if address.Addr().IsValid() {
		s.listen = address.Addr().String()
	}

	s.makeDirectory()
	return s
}

func (s *Server) remove() {
	s.Stop()
	_ = os.RemoveAll(s.dir)
}

const notInstalled = "needs PostgreSQL: install it, or put initdb on PATH"

func findPrograms(t testing.TB) string {
	t.Helper()
	dir := programsDirectory()
	if dir == "" {
		require.Missing(t, notInstalled)
	}
	require.Programs(t, filepath.Join(dir, "initdb"))
	if exec.Command("id", "-un").Run() != nil { // as in a container that is started with any user ID
		require.Missing(t, "needs a user with a name, without which PostgreSQL's initdb does not run")
	}
	return dir
}

// programsDirectory is that of initdb, or "" if there is none.
func programsDirectory() string {
	if initdb, err := exec.LookPath("initdb"); err == nil {
		if target, err := filepath.EvalSymlinks(initdb); err == nil {
			return filepath.Dir(target)
		}
	}
	if found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); len(found) > 0 {
		return filepath.Dir(found[len(found)-1])
	}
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

	const access = "local all " + PasswordRole + " scram-sha-256\n" +
		"local all all trust\nlocal replication all trust\nhost all all all scram-sha-256\n"
	s.must(os.WriteFile(filepath.Join(s.dir, "data", "pg_hba.conf"), []byte(access), 0o600))
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.programs, program), args...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner}
	endWithParent(cmd.SysProcAttr)
	return cmd
}

// NetworkURL is the connection string at the address of [NewAt].
func (s *Server) NetworkURL() string {
	address := netip.AddrPortFrom(netip.MustParseAddr(s.listen), s.port)
	return fmt.Sprintf("postgres://%s:%s@%s/%s", superuser, s.password, address, s.name)
}
