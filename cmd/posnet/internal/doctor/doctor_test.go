package doctor

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
)

func TestWhatHangsIsGivenUp(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // the time is over
	hangs := make(chan struct{})
	t.Cleanup(func() { close(hangs) })
	all := examine(newSubject(ctx, newMachine().machine(), newConfig(t)), []check{
		{"quick", func(*subject) Finding { return ok("well") }, ""},
		{"disk", func(*subject) Finding { <-hangs; return ok("too late") }, lateDisk},
	})
	if all[0].Found != "well" || all[1].Result != Fault || all[1].Do != lateDisk || all[1].Check != "disk" {
		t.Errorf("%+v", all)
	}
}

func TestMemoryIsEnoughForTheCacheAndTheNode(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkMemory, m, cfg, OK, "not limited; cache 64 MiB")
	m.memory = 512 << 20
	expect(t, checkMemory, m, cfg, OK, "limit 512 MiB")
	cfg.CacheBytes = 400 << 20
	expect(t, checkMemory, m, cfg, Fault, "the kernel will end the node")

	cfg.CacheBytes = 64 << 20
	metrics(t, cfg, residentMetric+" 5e+08\n")
	expect(t, checkMemory, m, cfg, Warning, "the node takes 477 MiB")
}

func TestOpenFilesAreThoseOfTheNode(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkOpenFiles, m, cfg, OK, "up to 1048576")
	m.openFiles = 256
	expect(t, checkOpenFiles, m, cfg, Warning, "up to 256")
	m.openFiles = 4096
	expect(t, checkOpenFiles, m, cfg, Warning, "clients get 1536: a busy node needs 8192")
	metrics(t, cfg, openFilesMetric+" 99\n"+maxFilesMetric+" 65536\n")
	expect(t, checkOpenFiles, m, cfg, OK, "99 of 65536")
}

// metrics lets the node of a configuration run, with some metrics at its private port.
func metrics(t *testing.T, cfg *node.Config, text string) {
	t.Helper()
	_, peer, _ := cfg.KeyFiles()
	serve(t, cfg.APIPort, &fakeNode{PeerID: idOf(t, peer)})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, text) }))
	t.Cleanup(web.Close)
	cfg.PrivatePort = web.Listener.Addr().(*net.TCPAddr).Port
}

func TestKeysAreThereAndPrivate(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkKeys, m, cfg, OK, "this user only")
	account, peer, _ := cfg.KeyFiles()
	if err := os.Chmod(peer, 0o644); err != nil {
		t.Fatal(err)
	}
	expect(t, checkKeys, m, cfg, Warning, "others can read "+peer)
	cfg.NetworkUID = "in a pod"
	expect(t, checkKeys, m, cfg, OK, "this user only")
	if err := os.WriteFile(account, []byte("no key"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkKeys, m, cfg, Fault, account)
	if err := os.Remove(account); err != nil {
		t.Fatal(err)
	}
	expect(t, checkKeys, m, cfg, OK, "makes them")
	if err := os.WriteFile(filepath.Join(cfg.DataDir, "genesis.json"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkKeys, m, cfg, Fault, account+" is gone")
}

func TestTheGenesisFitsTheDataDirectoryAndItsKeys(t *testing.T) {
	t.Parallel()
	m, cfg, second := newMachine(), newConfig(t), newConfig(t)
	expect(t, checkGenesis, m, cfg, Fault, "has none")
	cfg.Genesis = filepath.Join(t.TempDir(), "later.json")
	expect(t, checkGenesis, m, cfg, Fault, "later.json")
	cfg.AwaitGenesis = true
	expect(t, checkGenesis, m, cfg, OK, "waits for")

	newGenesis(t, "web", cfg, second)
	expect(t, checkGenesis, m, cfg, OK, "is a validator of it")
	if b, err := os.ReadFile(cfg.Genesis); err != nil || os.WriteFile(filepath.Join(cfg.DataDir, "genesis.json"), b, 0o600) != nil {
		t.Fatal(err)
	}
	expect(t, checkGenesis, m, cfg, OK, "web")
	text, err := os.ReadFile(cfg.Genesis)
	if err != nil || os.WriteFile(cfg.Genesis, regexp.MustCompile(`"minFee": \d+,`).ReplaceAll(text, nil), 0o600) != nil {
		t.Fatal(err)
	}
	expect(t, checkGenesis, m, cfg, Fault, "params.minFee: it is missing") // with 0 it is another chain
	if os.WriteFile(cfg.Genesis, regexp.MustCompile(`"minFee": \d+,`).ReplaceAll(text, []byte("$0 $0")), 0o600) != nil {
		t.Fatal(err)
	}
	expect(t, checkGenesis, m, cfg, Warning, "params.minFee: it is written twice")
	newGenesis(t, "other", second)
	cfg.Genesis = second.Genesis
	expect(t, checkGenesis, m, cfg, Fault, "belongs to genesis")

	third := newConfig(t)
	third.Genesis = second.Genesis
	expect(t, checkGenesis, m, third, OK, "not a validator")
	third.KeyFile, _, _ = second.KeyFiles()
	expect(t, checkGenesis, m, third, Fault, "another consensus key")
	second.KeyFile, _, _ = cfg.KeyFiles()
	expect(t, checkGenesis, m, second, Fault, "its consensus key is registered to")
}

func TestTheReportSaysBelowEachLineWhatToDo(t *testing.T) {
	t.Parallel()
	r := newReport([]Finding{{Check: "clock", Found: "as the others"}, {"seeds", Fault, "on chain \x1b[31mred", "correct --peers"}})
	var b bytes.Buffer
	show(&b, r)
	if got := b.String(); got != "ok\tclock\tas the others\nfault\tseeds\ton chain \\x1b[31mred\n\t\t-> correct --peers\n" {
		t.Errorf("%q", got)
	}
	if err := r.err(); r.Result != Fault || err == nil || !strings.Contains(err.Error(), "1 fault found") {
		t.Errorf("%s, %v", r.Result, err)
	}
	if err := newReport([]Finding{{Result: Warning}}).err(); err != nil {
		t.Errorf("a warning is no fault: %v", err)
	}
}
