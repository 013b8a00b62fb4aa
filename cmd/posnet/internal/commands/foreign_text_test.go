package commands_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// hostile tries to begin a line, to hide what follows, and to reverse it.
const hostile = "x\nforged\t\x1b[8m\u009b2J\u202e\r"

func checkHarmless(t *testing.T, what, out string) {
	t.Helper()
	if terminal.Lines(out) != out || strings.Contains(out, "\nforged") {
		t.Errorf("%s writes %q", what, out)
	}
}

// textFields matches the members of the API's answers that hold free text.
var textFields = regexp.MustCompile(`"(version|step|state|reason|message|memo|peerID|announced|owner|note|share|position|resume)":"[^"]*"`)

// hostileNode puts hostile text into the answers of a node.
func hostileNode(t *testing.T, node string) string {
	t.Helper()
	encoded, _ := json.Marshal(hostile)
	alter := func(r *http.Response) error {
		body, err := io.ReadAll(r.Body)
		body = textFields.ReplaceAll(body, append([]byte(`"$1":`), encoded...))
		body = bytes.ReplaceAll(body, []byte(`"jailed":`), append(append([]byte(`"note":`), encoded...), `,"jailed":`...))
		r.Body = io.NopCloser(bytes.NewReader(body))
		r.Header.Del("Content-Length")
		return err
	}

	return proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		r.Header.Set("Accept-Encoding", "identity")
		forward.ServeHTTP(w, r)
	}, proxytest.AlterResponses(alter))
}

func TestTextOfANodeStaysText(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	clitest.Must(t, commands.New(), "tx", "transfer", faucet, "1", "--key-file", faucet, "--node", node, "--outbox", t.TempDir())
	solo.Forge()
	node = hostileNode(t, node)

	for _, query := range [][]string{
		{"status"}, {"node"}, {"validators"}, {"block", "1"}, {"history", faucet}, {"statement", faucet}, {"block", "99"},
	} {
		for _, output := range []string{"table", "json"} {
			out, err := clitest.Run(t, commands.New(), append([]string{"query", "--node", node, "-o", output}, query...)...)
			if err != nil {
				out += err.Error()
			}
			clitest.Shows(t, out, `x\nforged`)
			checkHarmless(t, query[0], out)
		}
	}
}

func TestNamesOfFilesStayText(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), hostile)
	key, genesis := filepath.Join(dir, "key.pem"), filepath.Join(dir, "genesis.json")
	checkHarmless(t, "init", clitest.Must(t, commands.New(), "init", "--data-dir", dir))
	checkHarmless(t, "generate", clitest.Must(t, commands.New(), "keys", "generate", "--out", key))
	checkHarmless(t, "create", clitest.Must(t, commands.New(), "genesis", "create", "--validator", dir+"=25", "--out", genesis))

	if err := os.Chmod(key, 0o644); err != nil {
		t.Fatal(err)
	}
	out := clitest.Must(t, commands.New(), "keys", "show", key)
	clitest.Shows(t, out, terminal.Command("chmod", "600", key))
	checkHarmless(t, "a warning", out)

	var report bytes.Buffer
	root := commands.New()
	root.SetErr(&report)
	cli.Report(root, errors.New("open "+dir))
	checkHarmless(t, "an error", report.String())
}

func TestTheNameOfAnInvitationCannotForgeItsFingerprint(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "trade.yaml")
	clitest.Must(t, commands.New(), "init", "--data-dir", dir, "--announce", "192.0.2.1:7000")
	clitest.Must(t, commands.New(), "genesis", "create", "--validator", dir+"=25", "--account", dir+"=10",
		"--time", "2026-01-05", "--invitation", file)
	honest, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{`"trade\nfingerprint\t1234\e[8m"`, `"trade` + strings.Repeat(" ", 60) + `fingerprint  1234"`} {
		if err := os.WriteFile(file, bytes.Replace(honest, []byte(`"trade"`), []byte(name), 1), 0o600); err != nil {
			t.Fatal(err)
		}
		if out := clitest.Must(t, commands.New(), "genesis", "show", file); strings.Count(out, "fingerprint") != 1 {
			t.Errorf("the name %s gives\n%s", name, out)
		}
	}
}
