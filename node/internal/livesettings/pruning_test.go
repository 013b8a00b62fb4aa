package livesettings

import (
	"bytes"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/telemetry"
)

func TestWhatIsKeptFollowsTheLiveSettings(t *testing.T) {
	t.Parallel()
	const hash = "5bd562070980bff26d433470de3a3a1440a7d1c3244e454e159710323b1bf759"
	dir := t.TempDir()
	cfg := &Config{Dir: dir, KeepBlocks: 5000, Ordinal: 1, Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard, Level: slog.LevelInfo})}
	s, err := New(cfg, new(Memory))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		files   map[string]string
		blocks  uint64
		drops   bool
		disk    uint64
		trusted uint64
	}{
		{nil, 5000, true, 0, 0},
		{map[string]string{"keep-blocks": "20000\n", "disk-size": "10737418240", "trusted-block": "77 " + hash}, 20000, true, 10 << 30, 77},
		{map[string]string{"keep-blocks": "3", "disk-size": "10GB", "trusted-block": "78"}, 20000, true, 10 << 30, 77}, // nonsense changes nothing
		{map[string]string{"keep-blocks": "0", "disk-size": "2Gi", "archives": "1"}, 0, false, 2 << 30, 0},
		{map[string]string{"keep-blocks": "1000", "archives": "2"}, 1000, false, 0, 0}, // this one is an archive
		{map[string]string{"archives": "1"}, 5000, true, 0, 0},
	} {
		for _, name := range []string{"keep-blocks", "disk-size", "trusted-block", "archives"} {
			file := filepath.Join(dir, name)
			if value, ok := c.files[name]; !ok {
				_ = os.Remove(file)
			} else if err := os.WriteFile(file, []byte(value), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s.Reload()
		trusted := uint64(0)
		if at := s.trusted.Load(); at != nil {
			trusted = at.Height
		}
		if keep, drops := s.BlocksToKeep(); keep != c.blocks || drops != c.drops || s.diskSize.Load() != c.disk || trusted != c.trusted {
			t.Errorf("%v: keeps %d blocks, drops others: %v, of %d bytes, trusts block %d; want %+v", c.files, keep, drops, s.diskSize.Load(), trusted, c)
		}
	}
}

func TestADoubtfulArchivedSettingCountsAsZero(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var logged bytes.Buffer
	s, err := New(&Config{Dir: dir, Log: telemetry.NewLogging(telemetry.LogOptions{Output: &logged, Level: slog.LevelInfo})}, new(Memory))
	if err != nil {
		t.Fatal(err)
	}

	path, hash := filepath.Join(dir, "archived"), strings.Repeat("ab", 32)
	for _, step := range []struct{ file, want, says string }{
		{"0\n", "0", "setting changed"},
		{"7:" + hash + "\n", "7:" + hash, ""},
		{"8", "0", "invalid setting replaced"},
		{"9:" + hash, "9:" + hash, ""},
		{strings.Repeat("1", maxFileBytes+1), "0", "invalid setting replaced"},
		{"", "0", "invalid setting replaced"},
	} {
		logged.Reset()
		if err := os.WriteFile(path, []byte(step.file), 0o600); err != nil {
			t.Fatal(err)
		}
		s.Reload()
		if got := s.archived.Load(); got == nil || got.String() != step.want {
			t.Errorf("%.80q: got %v, want %s", step.file, got, step.want)
		}
		if !strings.Contains(logged.String(), step.says) || step.says == "" && logged.Len() > 0 {
			t.Errorf("%.80q: the log has %q, want %q", step.file, &logged, step.says)
		}
	}

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	s.Reload()
	if got := s.archived.Load(); got != nil {
		t.Errorf("without the file the setting is %v", got)
	}
}
