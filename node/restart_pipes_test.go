//go:build unix

package node

import (
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/node/internal/peerkey"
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

func TestAGenesisFromAPipeLastsForAllRuns(t *testing.T) {
	t.Parallel()
	file, err := genesisWithAccounts(t, 0, 0).MarshalFile()
	if err != nil {
		t.Fatal(err)
	}
	cfg := awaitingGenesis(t)
	cfg.Genesis, cfg.AwaitGenesis = pipeOf(t, file), false

	if err := runUntilListening(t, cfg, nil); err != nil {
		t.Fatal(err)
	}
	if err := runUntilListening(t, cfg, peerkey.ErrYield); err != nil {
		t.Errorf("the second run: %v", err)
	}
}

func TestTokensFromAPipeLastForAllRuns(t *testing.T) {
	t.Parallel()
	const token = "0123456789abcdef"
	cfg := awaitingGenesis(t)
	cfg.API.TokenFile = pipeOf(t, []byte(token))

	for run := range 2 {
		cfg.liveMemory.Restarted = run > 0
		live, err := newLiveSettings(cfg)
		if err != nil {
			t.Fatal(err)
		}

		live.Reload()
		if !live.APITokens().Accepts(token) || live.APITokens().Accepts("") {
			t.Errorf("run %d does not accept exactly the token of the pipe", run)
		}
	}
}

func TestAPipeWithoutATokenIsRefused(t *testing.T) {
	t.Parallel()
	cfg := awaitingGenesis(t)
	cfg.API.TokenFile = pipeOf(t, nil)
	if _, err := newLiveSettings(cfg); err == nil {
		t.Error("a process starts without a token")
	}
}
