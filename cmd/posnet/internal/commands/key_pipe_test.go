//go:build unix

package commands_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// pipeOf is the path that a shell gives for <(COMMAND).
func pipeOf(t *testing.T, text []byte) string {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	defer w.Close()
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("/dev/fd/%d", r.Fd())
}

func TestAKeyCanComeFromAPipe(t *testing.T) {
	t.Parallel()
	solo, node, _ := clitest.Served(t)
	private, public := keys.MarshalPrivatePEM(solo.Faucet), keys.MarshalPublicPEM(solo.Faucet.Public())
	address := chain.Address(solo.Faucet.Public()).String()
	shows := func(args ...string) {
		t.Helper()
		clitest.Shows(t, clitest.Must(t, commands.New(), args...), address)
	}

	shows("keys", "show", pipeOf(t, private))
	shows("keys", "show", pipeOf(t, public))
	shows("query", "account", pipeOf(t, private), "--node", node)
	twice := pipeOf(t, private)
	shows("tx", "transfer", twice, "1", "--key-file", twice, "--node", node, "--outbox", t.TempDir())

	dir := t.TempDir()
	genesis := filepath.Join(dir, "genesis.json")
	shows("init", "--data-dir", dir, "--key-file", pipeOf(t, private))
	create := []string{"genesis", "create", "--validator", dir + "=25", "--out", genesis, "--account"}
	clitest.Refused(t, commands.New(), "BEGIN", append(create, pipeOf(t, []byte("no key"))+"=1")...)
	clitest.Must(t, commands.New(), append(create, pipeOf(t, private)+"=1")...)
}
