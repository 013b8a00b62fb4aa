package pgtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/pkg/pause"
)

// Pooled starts a PgBouncer that stops with the test, and returns the database behind it. Each setting is a line of its
// configuration, such as "pool_mode = transaction". Outside CI, it skips the test if PgBouncer is not installed.
func (d *Database) Pooled(t testing.TB, settings ...string) *Database {
	t.Helper()
	program := findPgBouncer(t)

	// It gets a directory and an owner as a server does.
	pooler := &Server{t: t}
	pooler.makeDirectory()
	t.Cleanup(pooler.remove)

	pooled := *d
	pooled.dir = pooler.dir
	configuration := fmt.Sprintf(
		"[databases]\n* = host=%s port=%d user=%s\n[pgbouncer]\nunix_socket_dir = %s\nlisten_port = %d\nauth_type = any\n%s\n",
		d.dir, d.port, superuser, pooled.dir, pooled.port, strings.Join(settings, "\n"))
	pooler.must(os.WriteFile(filepath.Join(pooled.dir, "pgbouncer.ini"), []byte(configuration), 0o644)) // the directory is private

	pooler.programs = filepath.Dir(program)
	pooler.launch(pooler.command(filepath.Base(program), "pgbouncer.ini"))
	t.Cleanup(func() { _ = pooler.process.Process.Kill() }) // a shutdown would wait for its clients

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for {
		_, err := pooled.Query(ctx, "SELECT")
		if err == nil {
			return &pooled
		}
		if !pooler.isRunning() || !pause.For(ctx, 20*time.Millisecond) {
			t.Fatalf("PgBouncer does not answer: %v\n%s", err, pooler.logTail())
		}
	}
}

func findPgBouncer(t testing.TB) string {
	t.Helper()
	for _, name := range []string{"pgbouncer", "/usr/sbin/pgbouncer"} {
		if program, err := exec.LookPath(name); err == nil {
			return program
		}
	}

	require.Missing(t, "needs PgBouncer: install it, or put pgbouncer on PATH")
	return ""
}
