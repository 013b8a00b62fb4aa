package main

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"text/tabwriter"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/hack/testing/s3test"
)

// This is `make bench-backup`; hack/bench sets its sizes. Only the writer's memory and the snapshots' bytes can fail it: the
// times are a report. Nothing runs in parallel, because the parts would slow each other.
func TestBackupBenchmark(t *testing.T) {
	if os.Getenv("POSNET_BENCH_BACKUP") == "" {
		t.Skip("make bench-backup runs it")
	}
	b := newBackupBench(t)
	defer b.print()

	t.Run("delay", b.measureDelay)
	t.Run("memory", b.measureMemory)
	t.Run("full", b.measureFullBlocks)
	t.Run("empty", b.measureEmptyBlocks)
	t.Run("age", b.measureAge)
}

// backupBench is what the parts of the benchmark share.
type backupBench struct {
	server   *s3test.Server
	identity *age.HybridIdentity
	rows     []string
}

func newBackupBench(t *testing.T) *backupBench {
	identity, err := age.GenerateHybridIdentity()
	mustSucceed(t, err)
	server := s3test.New(t)
	server.Setenv(t)
	return &backupBench{server: server, identity: identity}
}

// row adds a line to the table.
func (b *backupBench) row(figure, measured string) {
	b.rows = append(b.rows, figure+"\t"+measured)
}

func (b *backupBench) print() {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "\nfigure\tmeasured")
	for _, row := range b.rows {
		fmt.Fprintln(table, row)
	}
	fmt.Fprintln(table)
	table.Flush()
}

// benchSize reads one of the sizes that hack/bench sets.
func benchSize(t *testing.T, name string) uint64 {
	t.Helper()
	size := setting(t, "POSNET_BENCH_"+name, "0")
	if size == 0 {
		t.Fatalf("%s must be above 0", name)
	}
	return size
}

func medianOf(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

var mustSucceed = require.NoError
