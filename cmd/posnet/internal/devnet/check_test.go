package devnet

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

func TestDevnetRefusesWhatCannotWorkBeforeItWritesAnything(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ says, args string }{
		{"--stake 0", "--stake 0"},
		{"--stake 1000000000000", "--stake 1000000000000"},
		{"--ip 127.0.0.2: must be 127.0.0.1 or 0.0.0.0", "--ip 127.0.0.2"},
		{"--nodes 0", "--nodes 0"},
		{"--min-txs 0: it must be from 1", "--min-txs 0"},
		{"--set-delay 1: it must be from 2", "--set-delay 1"},
		{"--demo needs a network with protocol version 3", "--demo --seed-roles"},
		{"--demo needs a network with protocol version 3", "--demo --min-txs 2"},
		{"--protocol 1: every new chain has protocol version 4", "--seed-roles --protocol 1"},
		{"--protocol 2: every new chain has protocol version 4", "--protocol 2"},
		{"--upgrade 3@1000: a new network has protocol version 4", "--upgrade 3@1000"},
		{"--api-port 0", "--protocol 3 --upgrade 3@1 --api-port 0"}, // only the port is refused
		{"--desk-port 8060: give one", "--demo --nodes 11"},
		{"--api-port 0", "--api-port 0"},
		{"--node-port 65533: each of 4 nodes", "--node-port 65533"},
		{"--private-port -1", "--private-port -1"},
		{"--debug-port 65535", "--debug-port 65535"},
		{"--api-port 8050 and --node-port 8053 overlap: 4 nodes would use ports 8050 to 8053 and 8053 to 8056", "--node-port 8053"},
		{"--api-port 8050 and --debug-port 8047 overlap", "--debug-port 8047"},
		{"--node-port 9000 and --private-port 9000 overlap", "--node-port 9000 --private-port 9000 --nodes 1"},
	} {
		dir := filepath.Join(t.TempDir(), "net")
		clitest.Refused(t, NewCommand(), c.says, append([]string{"--data", dir}, strings.Fields(c.args)...)...)
		if _, err := os.Stat(dir); err == nil {
			t.Errorf("devnet %s left %s behind", c.args, dir)
		}
	}
}

func TestDevnetRefusesFlagsThatAKeptNetworkContradicts(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "net")
	made := &devnet{data: dir, nodes: 2, stake: 25 * chain.UnitsPerPOS, rules: chain.DefaultParams(), out: io.Discard, flags: NewCommand().Flags()}
	if err := made.open(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ says, args string }{
		{"--nodes 3: the network that is kept in " + dir + " has 2, which stays", "--nodes 3"},
		{"--stake 26: the network that is kept", "--stake 26"},
		{"--max-idle 7s: the network that is kept", "--max-idle 7s"},
		{"--min-txs 9: the network that is kept", "--max-idle 7s --min-txs 9"}, // each is reported
		{"--seed-roles true: the network that is kept", "--seed-roles"},
	} {
		clitest.Refused(t, NewCommand(), c.says, append([]string{"--data", dir}, strings.Fields(c.args)...)...)
	}
	same := []string{"--data", dir, "--nodes", "2", "--stake", "25", "--max-idle", (time.Duration(made.rules.MaxIdle) * time.Millisecond).String(), "--api-port", "0"}
	if _, err := clitest.Run(t, NewCommand(), same...); err == nil || strings.Contains(err.Error(), "kept") || !strings.Contains(err.Error(), "--api-port") {
		t.Errorf("what the network has, and a port that is none: %v", err)
	}
}

func TestDevnetTakesPortsThatOnlyTouch(t *testing.T) {
	t.Parallel()
	d := &devnet{apiPort: 8050, peerPort: 8054, privatePort: 65532, debugPort: 8046}
	if err := d.checkPorts(4); err != nil {
		t.Error(err)
	}
}

func TestTheDemoLeavesAForeignDirectoryOfItsNameAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(filepath.Join(demoDir, "slides"), 0o700); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, NewCommand(), "name a new one with --data", "--demo")
	clitest.Refused(t, NewCommand(), "name a new one with --data", "--demo", "--data", ".")
}

func TestASecondStartSaysThatTheDemoAlreadyRuns(t *testing.T) {
	t.Parallel()
	desk, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer desk.Close()

	_, port, _ := net.SplitHostPort(desk.Addr().String())
	clitest.Refused(t, NewCommand(), "the demo already runs", "--demo", "--data", t.TempDir(), "--desk-port", port)
}
