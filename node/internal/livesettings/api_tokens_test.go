package livesettings

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/telemetry"
)

// withTokenFile returns the settings of a process that starts with a token file.
func withTokenFile(cfg *Config, path string) (*Settings, error) {
	live, err := New(cfg, new(Memory))
	if err != nil {
		return nil, err
	}
	return live, live.AddTokenFile(path)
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
	cfg := &Config{Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})}
	live, err := withTokenFile(cfg, file)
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
		live.Reload()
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
	if _, err := withTokenFile(cfg, file); err == nil {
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
		cfg := &Config{Log: telemetry.NewLogging(telemetry.LogOptions{Output: &log})}
		live, err := withTokenFile(cfg, file)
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

func TestClientsAndTheTokenFileDoNotRevokeEachOther(t *testing.T) {
	t.Parallel()
	const owner, shop = "owner-token-0123456789", "shop-token-0123456789"
	shopOnly := []tokenfile.Client{{Digest: tokenfile.DigestOf(shop), Name: "shop"}}
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("tokens", owner)

	var log strings.Builder
	cfg := &Config{Dir: dir, Log: telemetry.NewLogging(telemetry.LogOptions{Output: &log})}
	live, err := withTokenFile(cfg, filepath.Join(dir, "tokens"))
	if err != nil {
		t.Fatal(err)
	}
	want := func(when string, acceptsOwner bool, clients []tokenfile.Client) {
		t.Helper()
		live.Reload()
		tokens := &live.apiTokens
		if tokens.Accepts(owner) != acceptsOwner || tokens.Accepts(shop) != (clients != nil) {
			t.Errorf("%s, the owner is accepted: %t, and the shop: %t", when, tokens.Accepts(owner), tokens.Accepts(shop))
		}
		if got, want := live.ClientsHash(), tokenfile.ClientsHash(clients); got != want {
			t.Errorf("%s, the node reports the clients %q, want %q", when, got, want)
		}
	}
	want("without clients", true, nil)

	write("clients", "pasted-token-0123456789 x\n"+tokenfile.FormatClients(shopOnly))
	want("beside an invalid line", true, shopOnly)
	if !strings.Contains(log.String(), "line 1") || strings.Contains(log.String(), "pasted") {
		t.Errorf("the log must name the line without quoting it: %s", log.String())
	}

	write("tokens", "")
	want("with an empty token file", false, shopOnly)

	write("tokens", owner)
	if err := os.Remove(filepath.Join(dir, "clients")); err != nil {
		t.Fatal(err)
	}
	want("after the clients are removed", true, nil)
}

func TestAChangeOfTheTokensIsLoggedWithTheNamesOfTheClients(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "tokens")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("secret-0123456789-a shop\nsecret-0123456789-b bank\n")
	var log strings.Builder
	live, err := withTokenFile(&Config{Log: telemetry.NewLogging(telemetry.LogOptions{Output: &log})}, file)
	if err != nil {
		t.Fatal(err)
	}

	write("secret-0123456789-c mill\nsecret-0123456789-b bank\n")
	live.Reload()
	live.Reload()
	const want = `"clients_added":"mill","clients_revoked":"shop"`
	if strings.Count(log.String(), want) != 1 || strings.Contains(log.String(), "secret-") {
		t.Errorf("the log is %s", &log)
	}
}
