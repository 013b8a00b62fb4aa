package verifycmd

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

func TestLineEndsAreReplacedAndNothingElse(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "text")
	check := func(t rapid.TB, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		unix := strings.ReplaceAll(text, "\r\n", "\n")
		for end, want := range map[string]string{"\n": unix, "\r\n": strings.ReplaceAll(unix, "\n", "\r\n")} {
			if got, err := hashWithLineEnds(path, end); err != nil || got != chain.Hash(sha256.Sum256([]byte(want))) {
				t.Fatalf("%.40q of %d bytes with the line ends %q has another hash, %v", text, len(text), end, err)
			}
		}
	}
	for _, around := range []int{1<<16 - 2, 1<<16 - 1, 1 << 16} { // the end of a part that is read
		for _, end := range []string{"\r\n", "\r", "\n", "\r\r\n", "\rx"} {
			check(t, strings.Repeat("x", around)+end)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		check(t, rapid.StringOfN(rapid.SampledFrom([]rune("\r\nx")), 0, 12, -1).Draw(t, "text"))
	})
}
