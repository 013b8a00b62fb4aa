// Package postgres measures named payments from one account in PostgreSQL, with pgbench and a server of its own.
//
// The server has its default settings, so each commit is synced. It listens only on a socket in its private directory.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// role is the superuser, and the name of the database.
const role = "postgres"

// Find returns the directory of PostgreSQL's programs: that of initdb on PATH, or else Debian's.
func Find() (string, error) {
	candidates, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if initdb, err := exec.LookPath("initdb"); err == nil {
		candidates = append(candidates, initdb)
	}
	if len(candidates) == 0 {
		return "", errors.New("PostgreSQL is missing: install it, or put initdb on PATH")
	}

	initdb, err := filepath.EvalSymlinks(candidates[len(candidates)-1])
	if err != nil {
		return "", err
	}
	dir := filepath.Dir(initdb)
	for _, program := range []string{"postgres", "psql", "pgbench"} {
		if _, err := exec.LookPath(filepath.Join(dir, program)); err != nil {
			return "", fmt.Errorf("%s has no %s: install all of PostgreSQL", dir, program)
		}
	}
	return dir, nil
}

// Server is a running PostgreSQL with the tables of a ledger.
type Server struct {
	Version string

	w        *workspace.Workspace
	programs string
	dir      string
	owner    *syscall.Credential // nil: the user of the benchmark
	process  *proc.Process
	paid     int
}

// Start starts a server that takes so many clients at once.
func Start(ctx context.Context, w *workspace.Workspace, clients int) (*Server, error) {
	programs, err := Find()
	if err != nil {
		return nil, err
	}

	s := &Server{w: w, programs: programs}
	if err := s.start(ctx, clients); err != nil {
		s.Close()
		return nil, fmt.Errorf("start PostgreSQL: %w", err)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context, clients int) error {
	if err := s.makeDirectory(); err != nil {
		return err
	}
	initdb := s.command("initdb", "--pgdata", "data", "--username", role, "--auth", "trust", "--no-locale", "--no-sync")
	if _, err := initdb.Run(ctx, s.w.Records); err != nil {
		return err
	}

	// The connections of one load may still be closing when the next begins.
	connections := strconv.Itoa(2*clients + 10)
	var err error
	if s.process, err = s.command("postgres", "-D", "data", "-k", s.dir, "-h", "", "-N", connections).Start(s.w.Records); err != nil {
		return err
	}
	err = workspace.Await(ctx, time.Minute, func() (err error) {
		if !s.process.Running() {
			return workspace.Fatal(s.process.Failure())
		}
		s.Version, err = s.query(ctx, "SELECT split_part(current_setting('server_version'), ' ', 1)")
		return err
	})
	if err != nil {
		return err
	}

	_, err = s.query(ctx, schema)
	return err
}

// makeDirectory makes the server's directory. PostgreSQL does not run as root, and other users cannot enter root's workspace.
func (s *Server) makeDirectory() (err error) {
	if os.Geteuid() != 0 {
		s.dir, err = os.MkdirTemp(s.w.Data, "postgres")
		return err
	}

	const parent = "/var/tmp"
	filesystem, err := proc.Filesystem(parent)
	if err != nil {
		return err
	}
	s.w.Notef("as root, PostgreSQL's data is in %s (%s), which should be on the disk of %s", parent, filesystem, s.w.Dir)

	account, err := user.Lookup("nobody")
	if err != nil {
		return err
	}
	uid, uidErr := strconv.Atoi(account.Uid)
	gid, gidErr := strconv.Atoi(account.Gid)
	if err := errors.Join(uidErr, gidErr); err != nil {
		return err
	}
	s.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}

	if s.dir, err = os.MkdirTemp(parent, "posnet-bench-"); err != nil {
		return err
	}
	return os.Chown(s.dir, uid, gid)
}

// command runs a program of PostgreSQL. Its settings win over those that the user has for another server.
func (s *Server) command(program string, args ...string) proc.Command {
	return proc.Command{
		Name: program, Exe: filepath.Join(s.programs, program), Args: args, Dir: s.dir,
		Env:        []string{"PGHOST=" + s.dir, "PGPORT=5432", "PGUSER=" + role, "PGDATABASE=" + role},
		Unset:      "PG",
		Attributes: syscall.SysProcAttr{Credential: s.owner},
	}
}

func (s *Server) query(ctx context.Context, sql string) (string, error) {
	out, err := s.command("psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", sql).Output(ctx, s.w.Records)
	return strings.TrimSpace(string(out)), err
}

// Close stops the server, and removes its data. A failure is only noted, because it changes no figure.
func (s *Server) Close() {
	var err error
	if s.process != nil {
		err = s.process.Stop()
	}
	if err := errors.Join(err, os.RemoveAll(s.dir)); err != nil {
		s.w.Notef("remove PostgreSQL: %v", err)
	}
}
