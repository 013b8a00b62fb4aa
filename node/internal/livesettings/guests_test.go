package livesettings

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestTheFileOfGuestsAddsToTheFlagAndAppliesInPart(t *testing.T) {
	t.Parallel()
	all := make([]chain.PublicKey, gossip.MaxGuests+1)
	ids := make([]string, len(all))
	for i := range all {
		all[i] = keys.FromSeed(chain.Sum(chain.Uint64(uint64(i)))).Public()
		ids[i] = gossip.IDOf(all[i]).String()
	}
	log := telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})
	cfg := &Config{Dir: t.TempDir(), Guests: ids[:1], Log: log}
	live, err := New(cfg, new(Memory))
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(cfg.Dir, "guests")
	for _, c := range []struct {
		name, text string // without a text, the file is removed
		want       []chain.PublicKey
	}{
		{"comments and repetitions", ids[1] + " # acme\n" + ids[0] + "," + ids[2], all[:3]},
		{"a mistake, and a guest removed", "12D3\n" + ids[1], all[:2]},
		{"too many", strings.Join(ids, "\n"), all[:gossip.MaxGuests]},
		{"too large", strings.Repeat("#\n", maxFileBytes), all[:1]},
		{"valid again", ids[1], all[:2]},
		{"no file", "", all[:1]},
	} {
		err := os.WriteFile(path, []byte(c.text), 0o600)
		if c.text == "" {
			err = os.Remove(path)
		}
		if err != nil {
			t.Fatal(err)
		}

		live.Reload()
		if got := live.Gossip().Guests; !slices.Equal(got, c.want) {
			t.Errorf("%s: %d guests, want the first %d", c.name, len(got), len(c.want))
		}
	}
}
