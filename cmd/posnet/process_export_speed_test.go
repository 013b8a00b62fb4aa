package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// This is `make bench-export`: one exporter catches up with POSNET_EXPORT_TRANSFERS transfers between a tenth as many
// accounts. Only its memory can fail the test; the times are a report.
func TestProcessExportCatchesUpInUnder100MiB(t *testing.T) {
	t.Parallel()
	require.Long(t, "exports many transfers")
	if runtime.GOOS != "linux" {
		t.Skip("reads the exporter's memory from /proc, which needs Linux")
	}
	db := pgtest.New(t)
	n := newProcessNet(t, filepath.Join(t.TempDir(), "net"), 1)
	n.above(n.Nodes[0], 1, patience)
	n.makeTransfers(setting(t, "POSNET_EXPORT_TRANSFERS", "20000"))
	height := n.height(t.Context(), n.Nodes[0])

	db.Stop() // its CPU time counts from a start
	db.Start()
	metricsAddress := fmt.Sprint("127.0.0.1:", process.Ports(t, 1))
	nodeAddress := n.Nodes[0].PrivateAddress()
	nodeBefore := metric(t, nodeAddress, "process_cpu_seconds_total")

	began := time.Now()
	exporter := n.export(db, "posnet", "--metrics-address", metricsAddress)
	exporter.await(time.Hour, fmt.Sprint("height >= ", height))
	exported := time.Since(began)
	exporter.await(time.Hour, "complete AND differences = 0")
	checked := time.Since(began) - exported

	if got := metric(t, metricsAddress, `posnet_export_height{database="postgres",schema="posnet"}`); got < float64(height) {
		t.Errorf("the metrics report height %v, want %d or more", got, height)
	}
	memory := peakMiB(t, exporter.cmd.Process.Pid)
	nodeCPU := metric(t, nodeAddress, "process_cpu_seconds_total") - nodeBefore
	state := exporter.end(syscall.SIGTERM)
	exporterCPU := state.UserTime() + state.SystemTime()
	databaseCPU := db.Stop()

	db.Start()
	var rows, transfers, disk float64
	counts := db.Must(t, `
		SELECT count(*), count(*) FILTER (WHERE kind = 'received'),
		       pg_total_relation_size('posnet.entry_rows') + pg_total_relation_size('posnet.account_numbers')
		FROM posnet.entries`)
	if _, err := fmt.Sscanf(counts[0], "%f|%f|%f", &rows, &transfers, &disk); err != nil {
		t.Fatal(err)
	}

	microseconds := func(seconds float64) float64 { return seconds * 1e6 / transfers }
	t.Logf("%.0f transfers, %.0f rows", transfers, rows)
	t.Logf("rows a second:          %.0f (%.0f transfers)", rows/exported.Seconds(), transfers/exported.Seconds())
	t.Logf("CPU time per transfer:  exporter %.0f µs, PostgreSQL %.0f µs, node %.0f µs",
		microseconds(exporterCPU.Seconds()), microseconds(databaseCPU.Seconds()), microseconds(nodeCPU))
	t.Logf("disk per transfer:      %.0f bytes", disk/transfers)
	t.Logf("check of all balances:  %.1f s", checked.Seconds())
	t.Logf("exporter's peak memory: %d MiB", memory)
	if memory >= 100 {
		t.Errorf("the exporter used %d MiB, want less than 100", memory)
	}
}

// makeTransfers makes about so many transfers, including those that fund a tenth as many accounts.
func (n *processNet) makeTransfers(transfers uint64) {
	n.t.Helper()
	accounts := min(transfers/10, 100_000)
	bench := exec.CommandContext(n.t.Context(), n.Program, "bench", "load", "--target", n.Nodes[0].URL(), "--key-file", n.faucetFile(),
		"--accounts", fmt.Sprint(accounts), "--transfers", fmt.Sprint(transfers-accounts),
		"--signed-ahead", "20000", "--in-flight", "10000", "--warmup", "0s", "--duration", "1h")
	if out, err := bench.CombinedOutput(); err != nil {
		n.t.Fatalf("posnet bench load: %v\n%s", err, out)
	}
}

func metric(t *testing.T, address, series string) float64 {
	t.Helper()
	all, err := cli.Metrics(t.Context(), http.DefaultClient, "http://"+address+"/metrics")
	if err != nil {
		t.Fatal(err)
	}
	return all[series]
}

// peakMiB is the highest resident memory of a process so far.
func peakMiB(t *testing.T, pid int) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Fatal(err)
	}

	var kib int
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		t.Fatal(err)
	}
	return kib / 1024
}
