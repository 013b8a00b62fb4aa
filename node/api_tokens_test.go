package node

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/telemetry"
)

func TestOnlyAPrivateNodeWithoutATokenFileCreatesOneAndKeepsIt(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	own := filepath.Join(dir, apiTokensFile)
	start := func(private bool, tokenFile string) (ownText string, err error) {
		cfg := &Config{
			DataDir: dir, PrivateChain: private, API: APISettings{TokenFile: tokenFile},
			Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard}),
		}
		_, err = newLiveSettings(cfg)
		text, _ := os.ReadFile(own) // empty if there is none
		return string(text), err
	}

	if text, err := start(false, ""); text != "" || err != nil {
		t.Fatalf("an open node: %q, %v", text, err)
	}
	if text, err := start(true, filepath.Join(dir, "missing")); text != "" || err == nil {
		t.Fatalf("with a missing token file: %q, %v", text, err)
	}
	first, err := start(true, own)
	if len(first) != 65 || err != nil {
		t.Fatalf("the first start: %q, %v", first, err)
	}
	if text, err := start(true, ""); text != first || err != nil {
		t.Errorf("the second start: %q, %v, want %q", text, err, first)
	}
}

func TestTokensAreReplacedWhileTheNodeRuns(t *testing.T) {
	t.Parallel()
	const first, second = "first-token-0123456789", "second-token-0123456789"
	file := filepath.Join(t.TempDir(), "tokens")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(first + "\n")
	cfg := &Config{API: APISettings{TokenFile: file}, Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})}
	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	tokens, reload := &live.apiTokens, live.files[0].load
	known := func(wantFirst, wantSecond bool) {
		t.Helper()
		if tokens.Accepts(first) != wantFirst || tokens.Accepts(second) != wantSecond || tokens.Accepts("") || tokens.Accepts(first+"\n") {
			t.Errorf("first %t, second %t", tokens.Accepts(first), tokens.Accepts(second))
		}
	}
	known(true, false)
	write(first + "\r\n\r\n  " + second)
	if changed, err := reload(); !changed || err != nil {
		t.Fatal(changed, err)
	}
	known(true, true)
	for _, c := range []struct {
		text          string
		second, wrong bool
	}{
		{"#" + first + "\n" + second, true, false},
		{second + "\ntwo words that are long enough", true, true},
		{"", false, true},
		{"#" + first + "\n#" + second, false, true},
		{strings.Repeat(second+"\n", 3000), false, true},
	} {
		write(first + "\n" + second)
		live.reload()
		known(true, true)

		write(c.text)
		if changed, err := reload(); !changed || (err != nil) != c.wrong || c.wrong && strings.Contains(err.Error(), "words") {
			t.Errorf("%.60q: %t, %v", c.text, changed, err)
		}
		known(false, c.second)
		if tokens.Accepts("#" + first) {
			t.Errorf("%.60q: a comment is a token", c.text)
		}
	}
	write(second)
	if _, err := reload(); err != nil {
		t.Fatal(err)
	}
	known(false, true)
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	if _, err := reload(); err == nil {
		t.Error("a missing file is not an error")
	}
	if changed, _ := reload(); changed {
		t.Error("the same error is reported again")
	}
	known(false, false)
	if _, err := newLiveSettings(cfg); err == nil {
		t.Error("a node starts without the file of its tokens")
	}
}

func TestANodeStartsWithTheValidLinesOfItsTokenFile(t *testing.T) {
	t.Parallel()
	const valid, mistyped = "first-token-0123456789", "second-token-0123456789"
	for _, firstLine := range []string{valid, "# none"} {
		file := filepath.Join(t.TempDir(), "tokens")
		if err := os.WriteFile(file, []byte(firstLine+"\n"+mistyped+" reports readonly\n"), 0o600); err != nil {
			t.Fatal(err)
		}

		var log strings.Builder
		cfg := &Config{API: APISettings{TokenFile: file}, Log: telemetry.NewLogging(telemetry.LogOptions{Output: &log})}
		live, err := newLiveSettings(cfg)
		if err != nil {
			t.Fatalf("%s: %v", firstLine, err)
		}

		tokens := &live.apiTokens
		if tokens.Accepts(valid) != (firstLine == valid) || tokens.Accepts(mistyped) || tokens.Accepts("") {
			t.Errorf("%s: other tokens than those of the valid lines are accepted", firstLine)
		}
		if !strings.Contains(log.String(), "line 2") || strings.Contains(log.String(), mistyped) {
			t.Errorf("%s: the log must name the line without quoting it: %s", firstLine, log.String())
		}
	}
}
