package terminal_test

import (
	"encoding/base64"
	"encoding/hex"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/terminal"
)

// clients/vectors.json has the examples that all languages share.

func TestGeneratedTokensAreHiddenWhateverFollowsThem(t *testing.T) {
	t.Parallel()
	random := rand.NewChaCha8([32]byte{})
	raw := make([]byte, 32)
	for range 2000 {
		_, _ = random.Read(raw)
		for _, encode := range []func([]byte) string{hex.EncodeToString, base64.RawURLEncoding.EncodeToString, base64.RawStdEncoding.EncodeToString} {
			token := strings.TrimLeft(encode(raw), "/") // the root directory exists
			if !terminal.MayBeSecret(token) || !terminal.MayBeSecret(token+" shop.json") {
				t.Fatalf("%s is shown", token)
			}
		}
	}
}

func TestALongNameOfAPayeeIsNoSecret(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"Stadtwerkeduesseldorf":      false,
		"Stadtwerkeduesseldorf GmbH": false,
		"qzhvkxwplmtrbnsdfg":         true,
		"Qzhvk7xwPlmtrBnsdfg":        true,
	} {
		if got := terminal.IsRandomSecret(name); got != want {
			t.Errorf("%s may be a secret: %t", name, got)
		}
	}
}
