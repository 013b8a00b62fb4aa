//go:build !race || full

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

const nodesPage = "nodes.md"

// unprivileged moves the paths of the recipe for systemd into the host's directory, and drops sudo.
func (h *host) unprivileged(text string) string {
	return strings.NewReplacer(
		"sudo -u posnet ", "",
		"sudo ", "",
		"/usr/local/bin", h.bin,
		"/etc/posnet", h.dir+"/etc",
		"/var/lib/posnet", h.dir+"/n0",
	).Replace(text)
}

// save writes the first block of the page in a language to a file of the host, and returns the file's path.
func (h *host) save(name, language string) string {
	h.t.Helper()
	path := filepath.Join(h.dir, name)
	content := h.unprivileged(codeBlocks(h.t, nodesPage, language)[0])
	if err := os.WriteFile(path, []byte(content+"\n"), 0o600); err != nil {
		h.t.Fatal(err)
	}
	return path
}

func TestSystemdAcceptsTheUnitOfTheManual(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		require.Unavailable(t, "needs systemd-analyze on PATH") // also in CI, which may be a container without systemd
	}
	h := newHost(t)
	unit := h.save("posnet.service", "ini")

	// An unknown key or a wrong value is only a warning, which names the unit.
	said := h.run("chmod 644 " + unit + " && systemd-analyze verify " + unit + " 2>&1")
	if strings.Contains(said, "posnet.service") {
		t.Error(said)
	}
}

func TestTheServiceOfTheManualRunsTheFirstExample(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts two nodes")
	}
	server := newHost(t)
	server.run(server.unprivileged(blockWith(t, nodesPage, "posnet genesis create")))
	server.save("etc/node.yaml", "yaml")

	execStart := server.unprivileged(strings.TrimPrefix(lineFrom(t, nodesPage, "ExecStart="), "ExecStart="))
	stop := server.start(execStart)
	server.repeat("test -s n0/api-tokens")
	server.profile = server.unprivileged(lineFrom(t, nodesPage, "export POSNET_API_TOKEN="))
	server.runsTheExample("faucet.pem")
	server.run(server.unprivileged(blockWith(t, nodesPage, "live/chain-begun")))
	if err := stop(); err != nil {
		t.Fatalf("the node does not end cleanly when systemd stops it: %v", err)
	}

	// The page's other command lines continue that chain, as the open one for which they are written.
	const open = " --private-chain=false"
	server.start(lineFrom(t, nodesPage, "posnet node --ip 127.0.0.1 --data-dir n0") + open)
	server.awaitBlock()
	follower := newHost(t)
	follower.run("cp " + server.dir + "/genesis.json .")
	follower.start(joinBySnapshot(server) + open)
	follower.repeat("posnet query balances " + server.dir + "/acme.pem | grep BOLT")
}

// joinBySnapshot returns the page's command line for a node that trusts the server's latest block.
func joinBySnapshot(server *host) string {
	server.t.Helper()
	script := strings.NewReplacer(
		"127.0.0.1:8050", process.Loopback(server.apiPort),
		"--api-port 8053 --node-port 8013 --private-port 9467", "",
	).Replace(blockWith(server.t, nodesPage, "--trust-height"))

	query, node, _ := strings.Cut(script, "\n")
	query, _, _ = strings.Cut(query, "#")
	height, hash, _ := strings.Cut(server.run(query+` -o json | jq -r '"\(.height) \(.hash)"'`), " ")
	return strings.NewReplacer("HEIGHT", height, "HASH", hash).Replace(node)
}
