// Package gotest runs the benchmarks that are Go tests of posnet's own module, because they need its packages. They print
// their own results.
package gotest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/postgres"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// run runs go test with the compiler's flags of all other tests. The variables are added to its environment.
func run(ctx context.Context, w *workspace.Workspace, out io.Writer, variables []string, args ...string) error {
	test := w.Script("go-test", `use_build_flags; go test -vet=off -ldflags=-s -timeout 3h "$@"`, args...)
	test.Env, test.Stdout, test.Stderr = variables, out, os.Stderr
	_, err := test.Run(ctx, w.Records)
	if err != nil && ctx.Err() == nil {
		return errors.New("go test has failed: see its output above")
	}
	return err
}

// HotPackages are those in which a transaction spends its time.
var HotPackages = []string{
	"./node/chain", "./node/keys", "./node/stake", "./node/ledger", "./node/ledger/tree", "./node/mempool", "./node/replica",
	"./node/signer", "./node/store", "./node/wal",
}

// Micro runs micro-benchmarks. Its standard output is for benchstat.
type Micro struct {
	Packages         []string
	Bench, Benchtime string // as for go test
	Count            int
}

// Run fails if no benchmark matches, which go test would not.
func (m *Micro) Run(ctx context.Context, w *workspace.Workspace, _ *figure.Sheet) error {
	var out bytes.Buffer
	args := append([]string{"-run", "^$", "-bench", m.Bench, "-benchtime", m.Benchtime, "-count", strconv.Itoa(m.Count)}, m.Packages...)
	if err := run(ctx, w, io.MultiWriter(os.Stdout, &out), nil, args...); err != nil {
		return err
	}
	if !strings.Contains("\n"+out.String(), "\nBenchmark") {
		return fmt.Errorf("--bench %s matches no benchmark in %s", m.Bench, strings.Join(m.Packages, " "))
	}
	return nil
}

// BackupParts are the choices for [Backup.Parts].
var BackupParts = []string{"delay", "memory", "full", "empty", "age"}

// Backup measures an encrypted backup in MinIO, which it installs if it can.
type Backup struct {
	Parts       []string
	Rounds      int           // of a restore, a new node and a verification, with each chain
	Accounts    int           // of the loads and of the smaller state; the larger state has ten times as many
	Duration    time.Duration // of the load at half of the peak; the peak is measured for two fifths of it
	Transfers   int           // in the chain of full blocks, after a tenth as many that fund its accounts; and in the one that ages
	EmptyBlocks int           // in the other chain, at least
}

// Run prints one table.
func (b *Backup) Run(ctx context.Context, w *workspace.Workspace, _ *figure.Sheet) error {
	path, err := w.Shell(ctx, "minio", `minio_ready; echo "$PATH"`)
	if err != nil {
		return fmt.Errorf("%w; put minio on PATH, or install micromamba, mamba or conda, which fetch it", err)
	}

	variables := []string{"PATH=" + path, "TMPDIR=" + w.Data, "POSNET=" + w.Posnet, "POSNET_BENCH_BACKUP=1"}
	seconds := int(b.Duration.Seconds())
	for name, size := range map[string]int{
		"ROUNDS": b.Rounds, "ACCOUNTS": b.Accounts, "TRANSFERS": b.Transfers, "EMPTY_BLOCKS": b.EmptyBlocks,
		"LOAD_SECONDS": seconds, "PEAK_SECONDS": max(2*seconds/5, 1),
	} {
		variables = append(variables, fmt.Sprintf("POSNET_BENCH_%s=%d", name, size))
	}
	tests := "^TestBackupBenchmark$/(" + strings.Join(b.Parts, "|") + ")"
	return run(ctx, w, os.Stdout, variables, "-count=1", "-v", "-run", tests, "./cmd/posnet")
}

// Export lets an exporter catch up with a chain.
type Export struct {
	Transfers int
}

// Run prints the figures as the log of a test.
func (e *Export) Run(ctx context.Context, w *workspace.Workspace, _ *figure.Sheet) error {
	if _, err := postgres.Find(); err != nil { // the test would be skipped
		return err
	}
	variables := []string{"POSNET=" + w.Posnet, "POSNET_EXPORT_TRANSFERS=" + strconv.Itoa(e.Transfers)}
	return run(ctx, w, os.Stdout, variables, "-count=1", "-v", "-run", "^TestProcessExportCatchesUp", "./cmd/posnet")
}
