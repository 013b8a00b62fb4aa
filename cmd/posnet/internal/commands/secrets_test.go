package commands_test

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/plugin"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/terminal"
)

func TestNoFlagForAPathRepeatsASecret(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"posnet", "kubectl-posnet"} {
		if clitest.CheckPathFlags(t, plugin.Select(program, commands.New)) == 0 {
			t.Errorf("no flag of %s takes a path", program)
		}
	}
}

// pathVariables returns those that the manual names. A node's others set its flags.
func pathVariables(t *testing.T) map[string]bool {
	t.Helper()
	docs := os.DirFS("../../../../docs")
	pages, err := fs.Glob(docs, "*.md")
	require.NoError(t, err)

	names := map[string]bool{"PGSSLKEY": true}
	form := regexp.MustCompile(`\b(POSNET|AWS|PG|SSL)[A-Z_]*(FILE|DIR|KEY|BOOK|BUNDLE|PATH|CONFIG)\b`)
	for _, page := range pages {
		text, err := fs.ReadFile(docs, page)
		require.NoError(t, err)
		for _, name := range form.FindAllString(string(text), -1) {
			names[name] = true
		}
	}
	delete(names, "AWS_PROFILE")
	return names
}

func allHelp(cmd *cobra.Command) string {
	texts := []string{cmd.LocalFlags().FlagUsages()}
	for _, below := range cmd.Commands() {
		texts = append(texts, allHelp(below))
	}
	return strings.Join(texts, "\n")
}

func outputOf(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	root := commands.New()
	root.SetOut(&out)
	root.SetErr(&out)
	cli.Run(t.Context(), root, args)
	return out.String()
}

func TestNoVariableForAPathRepeatsASecret(t *testing.T) { // sets the environment: not in parallel
	for name := range pathVariables(t) {
		t.Run(name, func(t *testing.T) {
			secret := rand.Text()
			t.Setenv(name, secret)
			shown := outputOf(t, "--help") + allHelp(commands.New()) + terminal.Message("open "+secret)
			if strings.Contains(shown, secret) {
				t.Error("the help or an error would repeat it")
			}
		})
	}
}

func TestCommandsSayThatAFileNameWasExpected(t *testing.T) { // changes the directory: not in parallel
	t.Chdir(t.TempDir())
	outputOf(t, "init", "--data-dir", "v")
	const node = " --data-dir n0 --ip 127.0.0.1 --api-port 0 --node-port 0 --private-port -1"
	for _, line := range []string{
		"keys show SECRET",
		"keys import SECRET",
		"query balances SECRET -o json",
		"tx transfer " + chain.Address{1}.String() + " 1 --key-file SECRET",
		"archive verify . --identity SECRET --genesis-hash " + chain.Hash{1}.String(),
		"init --data-dir n1 --key-file SECRET",
		"node --log-format json --api-token-file SECRET" + node,
		"node --config SECRET",
		"genesis create --validator v=1 --account SECRET=5",
		"doctor --key-file SECRET -o json" + node,
	} {
		// Each command gets its own secrets, because the process remembers them.
		seed := chain.Sum([]byte(line))
		inBase64, inHex := base64.StdEncoding.EncodeToString(append(seed[:], "and some more"...)), hex.EncodeToString(seed[:24])
		for _, secret := range []string{
			inBase64, inHex, "AGE-SECRET-KEY-1" + inHex[:40] + "Q",
			string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: seed[:]})),
		} {
			args := strings.Fields(line)
			for i := range args {
				args[i] = strings.Replace(args[i], "SECRET", secret, 1)
			}

			out := outputOf(t, args...)
			isShown := strings.Contains(out, inBase64[:16]) || strings.Contains(out, inHex[:16])
			if isShown || !strings.Contains(out, "file") {
				t.Errorf("%s prints: %s", line, out)
			}
		}
	}
}
