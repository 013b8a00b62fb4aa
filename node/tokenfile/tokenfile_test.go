package tokenfile_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/tokenfile"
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
		if got, err := tokenfile.Parse([]byte(file)); err != nil || !slices.Equal(got, []string{kept}) {
			t.Errorf("%q has the tokens %q, %v", file, got, err)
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
			if token[0] == '#' || strings.ContainsAny(token, " \t\r\n") {
				t.Fatalf("%q is a token", token)
			}
		}
	})
}
