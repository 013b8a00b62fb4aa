//go:build !race || full

package main

import (
	"bufio"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestClientsTheGoShopSurvivesASmallPaymentWithAHostileMemo(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("builds the example of a shop")
	}
	dir := t.TempDir()
	d := startDevnet(t, filepath.Join(dir, "net"), 1)
	program, key := filepath.Join(dir, "shop"), filepath.Join(dir, "shop.pem")
	if out, err := exec.Command("go", "build", "-o", program, "../../examples/shop").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	owner, supplier := address(t, key), address(t, filepath.Join(dir, "supplier.pem"))

	shop := exec.CommandContext(t.Context(), program, "--nodes", d.urls[0], "--key-file", key, "--supplier", supplier.String(), "--data", dir)
	out, err := shop.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := shop.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = shop.Wait() })
	lines := bufio.NewScanner(out)
	lines.Scan() // it is open

	for _, c := range []struct{ amount, memo, line string }{
		{"0.0005", "a\norder b: 9 POS\x1b[2J\u202e", `order a\norder b: 9 POS\x1b[2J\u202e: 0.0005 POS`},
		{"1.5", "order-2", "order order-2: 1.5 POS"},
	} {
		clitest.Must(t, commands.New(), "tx", "transfer", owner.String(), c.amount, "--memo", c.memo, "--wait",
			"--key-file", filepath.Join(dir, "net", "faucet.pem"), "--node", d.urls[0], "--timeout", patience.String())
		if !lines.Scan() || !strings.HasPrefix(lines.Text(), c.line) {
			t.Fatalf("the shop printed %q, want %q", lines.Text(), c.line)
		}
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := cli.WaitFor(ctx, func() error {
		shown, err := clitest.Run(t, commands.New(), "query", "account", supplier.String(), "--node", d.urls[0])
		if !strings.Contains(shown, " 0.15 POS") {
			return fmt.Errorf("the supplier has not got the second share alone: %s %v", shown, err)
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
}
