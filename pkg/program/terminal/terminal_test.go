package terminal

import (
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestLineShowsWhatATerminalWouldObey(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a\nb\r\tc":                       `a\nb\r\tc`,
		"\x1b[8m\x1b]0;title\a":           `\x1b[8m\x1b]0;title\a`,
		"\x00\b\x7f\v\f":                  `\x00\b\x7f\v\f`,
		"\u009b2J\u0085":                  `\u009b2J\u0085`,
		"\x9b2J\xff":                      `\x9b2J\xff`,
		"\u202efdp.exe\u2066\u200f\u061c": `\u202efdp.exe\u2066\u200f\u061c`,
		"a\u2028b\u200b\U000e0041":        `a\u2028b\u200b\U000e0041`,
		`Müller's "株" שלום 🙂 C:\new �`:    `Müller's "株" שלום 🙂 C:\new �`,
	} {
		if got := Line(text); got != want || Line(got) != got {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
	if got := Lines("a\tb\n\rc"); got != "a\tb\n\\rc" {
		t.Errorf("got %q", got)
	}
}

func TestJSONKeepsItsValue(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.String().Draw(t, "text") + "\x7f\u009b\u202e\U000e0041"
		encoded, _ := json.Marshal(want)
		shown := JSON(string(encoded))

		var got string
		if err := json.Unmarshal([]byte(shown), &got); err != nil || got != want || Line(shown) != shown {
			t.Fatalf("%q became %q: %v", want, shown, err)
		}
	})
}

// The only judge of what a shell understands is a shell.
func TestAShellReadsTheArgumentsThatWerePrinted(t *testing.T) {
	t.Parallel()
	require.Programs(t, "bash")
	args := []string{
		"", "My Net", "it's", "~", "a\nb\n", "$HOME", "`x`", "ä", `a\b`, "#1", "a&b", "plain/path-1.pem", "!!", "=ls",
		"\x1b[2J'\\n7", "\u202e1", "\xff",
	}
	for seed := range 200 {
		args = append(args, rapid.StringMatching(`[ -~\n\t\x{202e}ä]{0,20}`).Example(seed))
	}

	command := Command(append([]string{"printf", `%s\0`}, args...)...)
	if Line(command) != command {
		t.Errorf("a terminal cannot show %q", command)
	}
	out, err := exec.CommandContext(t.Context(), "bash", "-c", command).Output()
	if got := strings.Split(string(out), "\x00"); err != nil || !slices.Equal(got, append(args, "")) {
		t.Errorf("%q became %q: %v", args, got, err)
	}
}

func TestAPathIsNeverAFlag(t *testing.T) {
	t.Parallel()
	if got, want := Command("rm", Path("-r.pdf"), Path("-my key"), Path("a/-b")), "rm ./-r.pdf './-my key' a/-b"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
