package livesettings

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestTheLiveFileAddsWatchedAccountsDespiteAnInvalidLine(t *testing.T) {
	t.Parallel()
	shop, bank := chain.Address{1}, chain.Address{2}
	cfg := &Config{
		Dir: t.TempDir(), WatchedAccounts: []string{shop.String()},
		Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard}),
	}
	path := filepath.Join(cfg.Dir, "watched-accounts")
	if err := os.WriteFile(path, []byte("pos1typo\n"+bank.String()+"\n"+shop.String()), 0o600); err != nil {
		t.Fatal(err)
	}

	s, err := New(cfg, new(Memory))
	if err != nil {
		t.Fatal(err)
	}
	if got := *s.watched.Load(); !slices.Equal(got, []chain.Address{shop, bank}) {
		t.Errorf("got %v, want the shop and the bank, once each", got)
	}

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	s.Reload()
	if got := *s.watched.Load(); !slices.Equal(got, []chain.Address{shop}) {
		t.Errorf("got %v, want only the flag's account", got)
	}
}
