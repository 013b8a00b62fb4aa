//go:build unix

package process

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

// StartDevnet runs `posnet devnet` with one node until the test ends, and does not wait until it answers.
func StartDevnet(t testing.TB, program string, flags ...string) (url, faucetFile string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "net")
	port := Ports(t, 3)
	args := []string{
		program, "devnet", "--nodes", "1", "--data", dir,
		"--api-port", strconv.Itoa(port), "--node-port", strconv.Itoa(port + 1), "--private-port", strconv.Itoa(port + 2),
	}

	devnet := Command(t.Context(), append(args, flags...)...)
	devnet.Cancel = func() error { return devnet.Process.Signal(os.Interrupt) } // it stops its node first
	devnet.WaitDelay = Patience
	devnet.Stderr = t.Output()
	must(t, devnet.Start())
	t.Cleanup(func() { _ = devnet.Wait() })

	return "http://" + Loopback(port), filepath.Join(dir, "faucet.pem")
}
