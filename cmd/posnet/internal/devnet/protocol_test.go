package devnet

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

func TestADevnetKeepsTheProtocolThatItBeganWith(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	open := func(wantUpgrade string) {
		t.Helper()
		d := &devnet{data: dir, nodes: 1, stake: 1, rules: chain.DefaultParams(), out: io.Discard, flags: NewCommand().Flags()}
		require.NoError(t, d.open())
		if got := d.nodeUpgrade(); got != wantUpgrade {
			t.Errorf("the nodes get the upgrade %q, want %q", got, wantUpgrade)
		}
	}

	open("4@1")
	clitest.Refused(t, NewCommand(), "has 4, which stays", "--data", dir, "--protocol", "2")

	// Stored networks of versions 3 and 2 differ only in this file.
	require.NoError(t, os.Rename(filepath.Join(dir, "protocol-4"), filepath.Join(dir, "protocol-3")))
	open("3@1")
	clitest.Refused(t, NewCommand(), "has 3, which stays", "--data", dir, "--protocol", "4")

	require.NoError(t, os.Remove(filepath.Join(dir, "protocol-3")))
	open("")
	clitest.Refused(t, NewCommand(), "has 2, which stays", "--data", dir, "--protocol", "3")
	clitest.Refused(t, NewCommand(), "--demo needs a network with protocol version 3 or later", "--data", dir, "--demo")

	_, err := clitest.Run(t, NewCommand(), "--data", dir, "--protocol", "2", "--upgrade", "3@1000", "--api-port", "0")
	if err == nil || !strings.HasPrefix(err.Error(), "--api-port 0") {
		t.Errorf("got %v, want only the port to be refused", err)
	}
}

func TestADevnetOfAReleaseKeepsVersion3UntilItIsUpgraded(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]string{"": "3@1", "3@500": "3@1", "4@500": "4@500"} {
		d := &devnet{dir: "testdata/0.4.0", upgrade: flag}
		if got := d.nodeUpgrade(); got != want {
			t.Errorf("with --upgrade %q, its nodes get %q, want %q", flag, got, want)
		}
	}
}
