package doctor

import (
	"os"
	"path/filepath"
	"testing"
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
