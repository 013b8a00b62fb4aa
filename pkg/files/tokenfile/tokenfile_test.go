package tokenfile_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const kept, old = "kept#0123456789abcdef", "old-0123456789abcdef"

func TestCommentsAreNeverTokens(t *testing.T) {
	t.Parallel()
	for _, file := range []string{
		"#" + old + "\n" + kept,
		"####################\n" + kept + "\n  #" + old,
		"\ufeff#" + old + "\r\n\r\n" + kept + "\r\n",
		"# the shop, since May\r\u00a0#" + old + "\r" + kept,
		kept + "\t# replaces " + old,
		"\xff\xfe" + strings.Join(strings.Split("#"+old+"\n"+kept, ""), "\x00") + "\x00",
	} {
		if got, err := tokenfile.Parse([]byte(file)); err != nil || !slices.Equal(got, []tokenfile.Token{{Secret: kept}}) {
			t.Errorf("%q has the tokens %v, %v", file, got, err)
		}
	}
}

func TestALineMayHaveANameAndBeReadOnly(t *testing.T) {
	t.Parallel()
	for rest, want := range map[string]tokenfile.Token{
		" shop":                           {Name: "shop"},
		"\tann@acme.example  read-only":   {Name: "ann@acme.example", ReadOnly: true},
		" read-only # until May":          {ReadOnly: true},
		" shop # read-only":               {Name: "shop"},
		" shop\n" + kept + " x read-only": {Name: "shop", ReadOnly: true},
		" shop read-only\n" + kept + " x": {Name: "shop", ReadOnly: true},
	} {
		want.Secret = kept
		if got, err := tokenfile.Parse([]byte(kept + rest)); err != nil || !slices.Equal(got, []tokenfile.Token{want}) {
			t.Errorf("%q: got %v, %v, want %v", rest, got, err, want)
		}
	}
}

func TestALineWithAMistakeGrantsNothing(t *testing.T) {
	t.Parallel()
	for _, rest := range []string{
		"audit readonly", "readonly", "Read-Only", "read_only", "read only", "read-only audit", "the shop read-only",
		"sh\x1bop", strings.Repeat("0f", 16),
	} {
		got, err := tokenfile.Parse([]byte(kept + "\n" + old + " " + rest))
		if len(got) != 1 || err == nil || !strings.HasPrefix(err.Error(), "line 2 ") || strings.Contains(err.Error(), old) {
			t.Errorf("%q: got %v, %v, want only the first token and an error about line 2", rest, got, err)
		}
	}
}

func TestTheFirstTokenIsOneThatANodeAccepts(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"#" + old + "\n" + kept:       kept,
		"short\n" + kept + "\n" + old: kept,
		"#" + old:                     "",
		"# of the proxy\nshort":       "short",

		old + " audit read-only\n" + kept + " shop":       kept,
		kept + " audit read-only\n" + old + " read-only":  kept,
		old + "\n" + kept + "\n" + old + " old read-only": kept,
	} {
		if got := tokenfile.First([]byte(file)); got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}

func FuzzTokens(f *testing.F) {
	f.Add([]byte("#" + old + "\n" + kept + " # a note\nshort"))
	f.Fuzz(func(t *testing.T, file []byte) {
		tokens, _ := tokenfile.Parse(file)
		for _, token := range tokens {
			if token.Secret[0] == '#' || strings.ContainsAny(token.Secret+token.Name, " \t\r\n") {
				t.Fatalf("%v is a token", token)
			}
		}
	})
}
