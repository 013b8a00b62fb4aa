package livesettings

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestNamesOfAccountsFollowTheirFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ofFlag, ofLiveDir := filepath.Join(dir, "names.txt"), filepath.Join(dir, "account-names")
	shop, bank := chain.Address{1}, chain.Address{2}
	addresses := strings.NewReplacer("SHOP", shop.String(), "BANK", bank.String())

	var logged bytes.Buffer
	log := telemetry.NewLogging(telemetry.LogOptions{Output: &logged})
	s, err := New(&Config{Dir: dir, AccountNamesFile: ofFlag, Log: log}, new(Memory))
	if err != nil || !strings.Contains(logged.String(), "names.txt") {
		t.Fatalf("a missing file must be only a warning: %v; the log has %q", err, &logged)
	}

	for _, step := range []struct{ what, file, text, want, logs string }{
		{"the flag's file appears", ofFlag, "SHOP Our shop\r\nBANK Our bank\r\n", "Our shop, Our bank", "setting changed"},
		{"the live file overrides it", ofLiveDir, "BANK Our reserve", "Our shop, Our reserve", "setting changed"},
		{"a line is invalid", ofFlag, "pos1x Typo\nSHOP Our store\nBANK Our bank", "Our store, Our reserve", "ignored"},
		{"the live file is removed", ofLiveDir, "", "Our store, Our bank", "setting reset"},
		{"the flag's file is removed", ofFlag, "", "Our store, Our bank", ""}, // the log drops the repeated warning
	} {
		if step.text == "" {
			err = os.Remove(step.file)
		} else {
			err = os.WriteFile(step.file, []byte(addresses.Replace(step.text)), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		logged.Reset()
		s.Reload()

		names := s.accountNames.current.Load()
		if got := names.Of(shop) + ", " + names.Of(bank); got != step.want {
			t.Errorf("%s: the names are %q, want %q", step.what, got, step.want)
		}
		if !strings.Contains(logged.String(), step.logs) || strings.Contains(logged.String(), "Our") {
			t.Errorf("%s: the log has %q, want %q and no name", step.what, &logged, step.logs)
		}
	}
}
