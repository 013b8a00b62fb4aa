//go:build !race || full

package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// The private chain of Getting started, and the scene that continues it, run in one shell. Only the ports and the address of the
// database differ, and Bob has an outbox of his own, as on another machine.
func TestFourCompaniesSettleInvoicesOnThePrivateChainOfTheGuide(t *testing.T) {
	t.Parallel()
	database := pgtest.New(t)
	require.Programs(t, "bash", "jq")
	ports := process.Ports(t, 8)
	const start, scene = "getting-started.md", "../cmd/posnet/testdata/invoices.md"
	blocks := append([]string{blockWith(t, start, "companies=("), blockWith(t, start, "--owner")}, codeBlocks(t, scene, "sh")...)
	script := strings.NewReplacer(
		"8010", strconv.Itoa(ports),
		"8050", strconv.Itoa(ports+4),
		"--out again.json", "--out again.json --outbox bob-outbox",
		"postgres://user:password@localhost/books", "'"+database.URL()+"'",
	).Replace(strings.Join(blocks, "\n"))

	psql := database.Psql(t.Context()).Path
	said := runWithJobs(t, script, posnetDir(t), filepath.Dir(psql))

	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	texts := codeBlocks(t, scene, "text")
	clitest.Shows(t, words(said), "closing balance 6349.50", words(texts[len(texts)-1]))
	printsAsShown(t, said, scene)

	balances := database.Must(t, "SELECT units FROM posnet.balances WHERE asset <> 'POS' ORDER BY asset, units")
	if got, want := strings.Join(balances, " "), "-1000000 57050 308000 634950 -5 5"; got != want {
		t.Errorf("the balances of euros and steel are %s, want %s", got, want)
	}
}

// runWithJobs runs a script in an empty directory, with more directories on PATH, and then ends its background jobs.
func runWithJobs(t *testing.T, script string, path ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*patience)
	defer cancel()

	shell := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	shell.Dir = t.TempDir()
	shell.Env = append(os.Environ(), "PATH="+strings.Join(path, ":")+":"+os.Getenv("PATH"), "XDG_STATE_HOME="+shell.Dir)
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.WaitDelay = patience

	out, err := shell.CombinedOutput()
	if shell.Process != nil {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // after a success, no job is left
	}
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}
