package node

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/telemetry"
)

func TestTheLiveFileAddsWatchedAccountsDespiteAnInvalidLine(t *testing.T) {
	t.Parallel()
	shop, bank := chain.Address{1}, chain.Address{2}
	cfg := &Config{
		LiveDir: t.TempDir(), WatchedAccounts: []string{shop.String()},
		Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard}),
	}
	path := filepath.Join(cfg.LiveDir, "watched-accounts")
	if err := os.WriteFile(path, []byte("pos1typo\n"+bank.String()+"\n"+shop.String()), 0o600); err != nil {
		t.Fatal(err)
	}

	l, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if got := *l.watched.Load(); !slices.Equal(got, []chain.Address{shop, bank}) {
		t.Errorf("got %v, want the shop and the bank, once each", got)
	}

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	l.reload()
	if got := *l.watched.Load(); !slices.Equal(got, []chain.Address{shop}) {
		t.Errorf("got %v, want only the flag's account", got)
	}
}
