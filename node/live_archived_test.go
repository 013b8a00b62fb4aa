package node

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/telemetry"
)

func TestADoubtfulArchivedSettingCountsAsZero(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var said bytes.Buffer
	l, err := newLiveSettings(&Config{LiveDir: dir, Log: telemetry.NewLogging(telemetry.LogOptions{Output: &said, Level: slog.LevelInfo})})
	if err != nil {
		t.Fatal(err)
	}

	path, hash := filepath.Join(dir, "archived"), strings.Repeat("ab", 32)
	for _, step := range []struct{ file, want, says string }{
		{"0\n", "0", "setting changed"},
		{"7:" + hash + "\n", "7:" + hash, ""},
		{"8", "0", "invalid setting replaced"},
		{"9:" + hash, "9:" + hash, ""},
		{strings.Repeat("1", maxLiveBytes+1), "0", "invalid setting replaced"},
		{"", "0", "invalid setting replaced"},
	} {
		said.Reset()
		if err := os.WriteFile(path, []byte(step.file), 0o600); err != nil {
			t.Fatal(err)
		}
		l.reload()
		if got := l.archived.Load(); got == nil || got.String() != step.want {
			t.Errorf("%.80q: got %v, want %s", step.file, got, step.want)
		}
		if !strings.Contains(said.String(), step.says) || step.says == "" && said.Len() > 0 {
			t.Errorf("%.80q: the log has %q, want %q", step.file, &said, step.says)
		}
	}

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	l.reload()
	if got := l.archived.Load(); got != nil {
		t.Errorf("without the file the setting is %v", got)
	}
}
