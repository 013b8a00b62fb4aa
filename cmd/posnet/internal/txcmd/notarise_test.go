package txcmd_test

import (
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
)

// forging passes requests on, and makes a block for each transaction. Instead of
// proofs it gives the answer that is set; an empty one is lost.
func forging(t *testing.T, solo *httpapitest.Solo, to string, instead *atomic.Pointer[string]) string {
	t.Helper()
	return proxytest.Start(t, to, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if answer := instead.Load(); answer != nil && strings.HasSuffix(r.URL.Path, "/proof") {
			if *answer == "" {
				proxytest.Drop()
			}
			http.Error(w, *answer, http.StatusGone)
			return
		}
		if r.Method == http.MethodPut {
			go func() {
				for solo.Pool(0, 1).Total == 0 && t.Context().Err() == nil {
					runtime.Gosched()
				}
				solo.Forge()
			}()
		}
		forward.ServeHTTP(w, r)
	})
}

func TestAFileIsNotarisedOnceAndVerifiedWithoutANode(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	var instead atomic.Pointer[string]
	node := forging(t, solo, direct, &instead)
	dir := t.TempDir()
	file, other := filepath.Join(dir, "contract.txt"), filepath.Join(dir, "other.txt")
	for path, text := range map[string]string{file: "What was agreed on.\n", other: "What was not.\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	notarise := []string{"notarise", file, "--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
	for answer, says := range map[string]string{"": "run this again", `{"error":{"code":"pruned","message":"gone"}}`: "another --node"} {
		instead.Store(&answer)
		clitest.RefusedAtTimeout(t, commands.New, 3*time.Second, says, notarise...)
	}
	instead.Store(nil)
	for range 2 {
		clitest.Shows(t, clitest.Must(t, commands.New(), notarise...), "existed at   2026-01-01T00:00:01.000Z", "1 of solo", file+".proof.json")
	}
	if a, err := solo.Account(t.Context(), solo.Faucet.Public(), false); err != nil || a.Nonce != 1 {
		t.Errorf("%d transactions for one file, %v", a.Nonce, err)
	}

	proof, genesis := file+".proof.json", solo.GenesisHash().String()
	clitest.Shows(t, clitest.Must(t, commands.New(), "verify", file, proof, "--genesis-hash", genesis), "existed at 2026-01-01T00:00:01.000Z, in this form", "1 of 1 validator with 100.0 %")
	clitest.Refused(t, commands.New(), "another file", "verify", other, proof, "--genesis-hash", genesis)
	windows := filepath.Join(dir, "from-git.txt")
	if err := os.WriteFile(windows, []byte("What was agreed on.\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, commands.New(), "only the line ends differ", "verify", windows, proof, "--genesis-hash", genesis)
	clitest.Refused(t, commands.New(), "another chain", "verify", file, proof, "--genesis-hash", chain.Hash{1}.String())
	clitest.Refused(t, commands.New(), "which chain do you trust", "verify", file, proof)
	clitest.Refused(t, commands.New(), "this is no proof", "verify", file, other, "--genesis-hash", genesis)
	clitest.Refused(t, commands.New(), "is a directory", "verify", dir, proof, "--genesis-hash", genesis)
	clitest.Refused(t, commands.New(), "never overwritten", append(notarise, "--out", other)...)
}

func TestWhoeverCannotPayIsToldWhatToDo(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	dir := t.TempDir()
	file, key := filepath.Join(dir, "a"), filepath.Join(dir, "key.pem")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Must(t, commands.New(), "keys", "generate", "--out", key)
	notarise := []string{"notarise", file, "--node", node, "--outbox", dir}
	clitest.Refused(t, commands.New(), "posnet keys generate", append(notarise, "--key-file", "")...)
	clitest.Refused(t, commands.New(), "posnet tx faucet pos1", append(notarise, "--key-file", key)...)
}

func TestNotarisingAgainGivesTheOlderProof(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	node := forging(t, solo, direct, new(atomic.Pointer[string]))
	file := filepath.Join(t.TempDir(), "contract.txt")
	if err := os.WriteFile(file, []byte("We agree."), 0o600); err != nil {
		t.Fatal(err)
	}
	notarise := func(flags ...string) string {
		t.Helper()
		args := []string{"notarise", file, "--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
		return clitest.Must(t, commands.New(), append(args, flags...)...)
	}

	if out := notarise(); strings.Contains(out, "older") {
		t.Errorf("the first time:\n%s", out)
	}
	clitest.Shows(t, notarise(), "older proof")
	if err := os.Remove(file + ".proof.json"); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, notarise(), "older proof", "1 of solo")
	clitest.Must(t, commands.New(), "verify", file, file+".proof.json", "--genesis-hash", solo.GenesisHash().String())
	if a, err := solo.Account(t.Context(), solo.Faucet.Public(), false); err != nil || a.Nonce != 1 {
		t.Errorf("%d transactions for one file, %v", a.Nonce, err)
	}

	other := filepath.Join(t.TempDir(), "other.pem")
	clitest.Must(t, commands.New(), "keys", "generate", "--out", other)
	exits(t, 0, "tx", "transfer", other, "1", "--key-file", faucet, "--node", direct, "--outbox", t.TempDir())
	solo.Forge()
	clitest.Shows(t, notarise("--key-file", other, "--out", file+".second"), file+".proof.json is an older proof")
}

func TestTheSuggestedCommandChecksAFileOfAnyName(t *testing.T) {
	solo, direct, faucet := clitest.Served(t)
	node := forging(t, solo, direct, new(atomic.Pointer[string]))
	t.Chdir(t.TempDir())
	if err := os.WriteFile("-r my.pdf", nil, 0o600); err != nil {
		t.Fatal(err)
	}

	genesis := solo.GenesisHash().String()
	suggested := "posnet verify './-r my.pdf' './-r my.pdf.proof.json' --genesis-hash " + genesis
	clitest.Shows(t, exits(t, 0, "notarise", "--key-file", faucet, "--node", node, "--outbox", "box", "--", "-r my.pdf"), suggested)
	exits(t, 0, "verify", "./-r my.pdf", "./-r my.pdf.proof.json", "--genesis-hash", genesis)
	clitest.Refused(t, commands.New(), "swapped: give the file first, then its proof: "+suggested,
		"verify", "--genesis-hash", genesis, "--", "-r my.pdf.proof.json", "-r my.pdf")
}
