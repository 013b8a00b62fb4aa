package doctor

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestAnInvalidTokenFileIsReportedByItsLine(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkTokens, m, cfg, OK, "no file")
	cfg.API.TokenFile = filepath.Join(t.TempDir(), "tokens")
	expect(t, checkTokens, m, cfg, Warning, "no such file")

	const token = "0123456789abcdef"
	for _, c := range []struct {
		text, says string
		want       Result
	}{
		{token + " reports read-only", "1 token", OK},
		{token + "\n" + token + " reports readonly", "line 2", Warning},
		{"# " + token, "no token", Warning},
	} {
		if err := os.WriteFile(cfg.API.TokenFile, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		expect(t, checkTokens, m, cfg, c.want, c.says)
	}
}

func TestTheTokenFileOfCommandsIsReportedIfItKeepsANodeFromStarting(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	m.env = map[string]string{"POSNET_API_TOKEN_FILE": "partner.token"}
	expect(t, checkTokens, m, cfg, Warning, "unset it")
}

func TestAPrivateNodesOwnTokensAreChecked(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	cfg.PrivateChain = true
	expect(t, checkTokens, m, cfg, OK, "no file")

	require.NoError(t, os.MkdirAll(cfg.DataDir, 0o700))
	require.NoError(t, os.WriteFile(cfg.OwnTokenFile(), []byte("0123456789abcdef"), 0o600))
	expect(t, checkTokens, m, cfg, OK, "1 token")
}
