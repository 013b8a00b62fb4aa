// Package clitest runs commands in tests, as a user types them. No program imports it.
// Importing it removes the user's settings from the environment: see [cleanenv].
package clitest

import (
	"bytes"
	"context"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/keys"
)

// AsPosnet is an environment variable that makes a test binary the program, for tests of processes.
const AsPosnet = cleanenv.AsPosnet

// Main is the TestMain of packages whose tests pay or start processes.
func Main(m *testing.M, newRoot func() *cobra.Command) {
	if os.Getenv(AsPosnet) != "" {
		cli.Main(newRoot())
		return
	}
	_ = os.Setenv("XDG_STATE_HOME", os.DevNull) // chains of these tests are alike: each keeps payments only in its own --outbox
	m.Run()
}

// firstTimeout is long, so that a busy machine does not make a command repeat a request and print a notice of that.
const firstTimeout = time.Minute

// Run executes a command in this process and returns what it wrote.
func Run(t testing.TB, cmd *cobra.Command, args ...string) (string, error) {
	t.Helper()
	return RunContext(t.Context(), cmd, args...)
}

// RunContext is [Run] with a context.
func RunContext(ctx context.Context, cmd *cobra.Command, args ...string) (string, error) {
	var stdout, stderr bytes.Buffer
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(args)
	cmd.SetOut(&stdout)
	cmd.SetErr(&stderr)
	err := cmd.ExecuteContext(connection.WithFirstTimeout(ctx, firstTimeout))
	return stdout.String() + stderr.String(), err
}

// Must executes a command that has to succeed.
func Must(t testing.TB, cmd *cobra.Command, args ...string) string {
	t.Helper()
	out, err := Run(t, cmd, args...)
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", cmd.Name(), strings.Join(args, " "), err, out)
	}
	return out
}

// Refused executes a command that has to fail with an error that contains says.
func Refused(t testing.TB, cmd *cobra.Command, says string, args ...string) {
	t.Helper()
	out, err := Run(t, cmd, args...)
	if err == nil {
		t.Fatalf("%s %s worked:\n%s", cmd.Name(), strings.Join(args, " "), out)
	}
	if !strings.Contains(err.Error(), says) {
		t.Errorf("%s %s says %q, which does not mention %q", cmd.Name(), strings.Join(args, " "), err, says)
	}
}

// RefusedAtTimeout is [Refused] for a command that must learn something before its --timeout ends it, and that may be
// repeated. If the time was over too early for that, as on a busy machine, the command gets more.
func RefusedAtTimeout(t testing.TB, newRoot func() *cobra.Command, timeout time.Duration, says string, args ...string) {
	t.Helper()
	for ; ; timeout *= 4 {
		began := time.Now()
		out, err := Run(t, newRoot(), append(slices.Clone(args), "--timeout", timeout.String())...)
		switch {
		case err == nil:
			t.Fatalf("%s worked:\n%s", strings.Join(args, " "), out)
		case strings.Contains(err.Error(), says):
			return
		case time.Since(began) < timeout || timeout >= time.Minute:
			t.Fatalf("%s with --timeout %s says %q, which does not mention %q", strings.Join(args, " "), timeout, err, says)
		}
	}
}

// Shows fails unless every part is in out.
func Shows(t testing.TB, out string, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(out, p) {
			t.Errorf("%q is missing from:\n%s", p, out)
		}
	}
}

// Served starts the API of a new chain, and writes the faucet's key to a file.
func Served(t *testing.T, changes ...func(*chain.Genesis)) (solo *httpapitest.Solo, url, faucet string) {
	t.Helper()
	solo = httpapitest.New(t, changes...)
	s, err := httpapi.New(solo, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(s.Handler())
	t.Cleanup(web.Close)
	faucet = filepath.Join(t.TempDir(), "faucet.pem")
	if err := keys.SavePrivateFile(faucet, solo.Faucet); err != nil {
		t.Fatal(err)
	}
	return solo, web.URL, faucet
}

// example is a line of help that runs posnet.
var example = regexp.MustCompile(`(?m)^ *posnet ([a-z].*?)(?: +#.*)?$`)

// CheckHelp fails unless every command below root has a description, examples whose flags exist, and no empty default. Examples may
// also use commands that are elsewhere, in the other program.
func CheckHelp(t *testing.T, newRoot func() *cobra.Command, elsewhere ...string) {
	t.Helper()
	for todo := newRoot().Commands(); len(todo) > 0; todo = todo[1:] {
		c := todo[0]
		todo = append(todo, c.Commands()...)
		help := c.UsageString()
		if c.Short == "" || c.Runnable() && c.Example == "" && !c.DisableFlagParsing || strings.Contains(help, "(default )") || strings.Contains(help, "(default [])") {
			t.Errorf("%s has no description, no example or an empty default:\n%s", c.CommandPath(), help)
		}
		for _, line := range example.FindAllStringSubmatch(c.Example, -1) {
			words := strings.Fields(strings.Split(line[1], "&&")[0])
			if slices.Contains(elsewhere, words[0]) || strings.Contains(line[0], "$(") { // a flag of a command in $( … ) is that command's
				continue
			}
			if _, err := Run(t, newRoot(), append(words, "--help")...); err != nil {
				t.Errorf("%s: the example %s: %v", c.CommandPath(), line[0], err)
			}
		}
	}
}
