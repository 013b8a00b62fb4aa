package livesettings

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/telemetry"
)

func TestTheLogLevelFollowsItsFile(t *testing.T) {
	t.Parallel()
	// As a ConfigMap is mounted: log-level -> ..data/log-level, ..data -> the directory of this version.
	dir, version := t.TempDir(), 0
	mount := func(name, value string) {
		t.Helper()
		version++
		of := strings.Repeat("v", version)
		next := filepath.Join(dir, "next")
		for _, err := range []error{
			os.Mkdir(filepath.Join(dir, of), 0o700), os.WriteFile(filepath.Join(dir, of, name), []byte(value), 0o600),
			os.Symlink(of, next), os.Rename(next, filepath.Join(dir, "..data")),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := os.Symlink("..data/log-level", filepath.Join(dir, "log-level")); err != nil {
		t.Fatal(err)
	}
	var logged bytes.Buffer
	log := telemetry.NewLogging(telemetry.LogOptions{Output: &logged, Level: slog.LevelInfo})
	mount("log-level", "debug\n")
	s, err := New(&Config{Dir: dir, Log: log}, new(Memory))
	if err != nil {
		t.Fatal(err)
	}
	if log.Level.Level() != slog.LevelDebug {
		t.Errorf("at the start the level is %s, and debug in the file", log.Level.Level())
	}
	for _, c := range []struct {
		name, value string
		want        slog.Level
		says        string
	}{
		{"log-level", "warn", slog.LevelWarn, ""},
		{"log-level", "loud", slog.LevelWarn, `"value":"loud"`},
		{"log-level", strings.Repeat("x", maxFileBytes+1), slog.LevelWarn, "more than"},
		{"log-level", "info", slog.LevelInfo, `"value":"info"`},
		{"a-setting-of-later", "1", slog.LevelInfo, "setting reset"},
		{"log-level", "error", slog.LevelError, ""},
		{"nothing", "", slog.LevelInfo, "setting reset"},
	} {
		mount(c.name, c.value)
		logged.Reset()
		s.Reload()
		if got := log.Level.Level(); got != c.want || !strings.Contains(logged.String(), c.says) {
			t.Errorf("%s %.9q: the level is %s, want %s; the log has %q", c.name, c.value, got, c.want, logged.String())
		}
		logged.Reset()
		if s.Reload(); logged.Len() > 0 {
			t.Errorf("%s %.9q: nothing changed, and the log has %q", c.name, c.value, logged.String())
		}
	}
}

func TestWithoutLiveSettingsANodeRunsAsItWasStarted(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{"", filepath.Join(t.TempDir(), "nowhere")} {
		var logged bytes.Buffer
		log := telemetry.NewLogging(telemetry.LogOptions{Output: &logged, Level: slog.LevelWarn})
		if _, err := New(&Config{Dir: dir, Log: log}, new(Memory)); err != nil {
			t.Fatal(err)
		}
		if log.Level.Level() != slog.LevelWarn || logged.Len() > 0 {
			t.Errorf("%q: level %s, the log has %q", dir, log.Level.Level(), logged.String())
		}
	}
}

func TestPeersAddressAndOwnerFollowTheirFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	log := telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})
	s, err := New(&Config{Dir: dir, Ordinal: 1, Announce: "flag:1", Owner: "flag", Log: log}, new(Memory))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, value, want string }{
		{"announce", "0 a:1\n\n1 b:2\n10 c:3\n", "{[] b:2 flag}"},
		{"announce", "1 b", "{[] b:2 flag}"},
		{"announce", "one c:3", "{[] b:2 flag}"},
		{"announce", "c:3\nd:4", "{[] b:2 flag}"},
		{"announce", "0 a:1", "{[] flag:1 flag}"},
		{"announce", "[2001:db8::7]:4\n", "{[] [2001:db8::7]:4 flag}"},
		{"announce", "", "{[] flag:1 flag}"},
		{"owner", "acme\n", "{[] flag:1 acme}"},
		{"owner", "Acme Inc", "{[] flag:1 acme}"},
		{"peers", "a:8050\r\n\r\nb:8050\r\n", "{[a:8050 b:8050] flag:1 acme}"},
		{"peers", "c:8050\n/dns/d", "{[a:8050 b:8050] flag:1 acme}"},
		{"peers", strings.Repeat("c:1\n", maxSeeds+1), "{[a:8050 b:8050] flag:1 acme}"},
		{"peers", "# seeds\n  #a:8050\nb:8050 # acme\n", "{[b:8050] flag:1 acme}"},
		{"peers", "", "{[] flag:1 acme}"},
	} {
		if err := os.WriteFile(filepath.Join(dir, c.name), []byte(c.value), 0o600); err != nil {
			t.Fatal(err)
		}
		s.Reload()
		settings := s.Gossip()
		if got := fmt.Sprintf("{%v %s %s}", settings.Seeds, settings.Announce, settings.Owner); got != c.want {
			t.Errorf("%s %.40q: %s, want %s", c.name, c.value, got, c.want)
		}
	}
}
