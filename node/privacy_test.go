package node

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

func TestANodeSearchesWhileItIsBehindOrHearsNoQuorum(t *testing.T) {
	t.Parallel()
	_, v := watchedValidator(t, ownPeerKey)
	s := &search{view: func() *replica.View { return v }}
	for _, c := range []struct {
		online       uint64
		behind, want bool
	}{{online: 10}, {online: 10, behind: true, want: true}, {online: 6, want: true}} {
		v.Online = c.online
		s.behind.Store(c.behind)
		if got := s.active(); got != c.want {
			t.Errorf("with %d of 10 online and behind %t, searching is %t", c.online, c.behind, got)
		}
	}
}

func TestTheFileOfGuestsAddsToTheFlagAndAppliesInPart(t *testing.T) {
	t.Parallel()
	all := make([]chain.PublicKey, gossip.MaxGuests+1)
	ids := make([]string, len(all))
	for i := range all {
		all[i] = newKey().Public()
		ids[i] = gossip.IDOf(all[i]).String()
	}
	log := telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})
	cfg := &Config{LiveDir: t.TempDir(), Guests: ids[:1], Log: log}
	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(cfg.LiveDir, "guests")
	for _, c := range []struct {
		name, text string // without a text, the file is removed
		want       []chain.PublicKey
	}{
		{"comments and repetitions", ids[1] + " # acme\n" + ids[0] + "," + ids[2], all[:3]},
		{"a mistake, and a guest removed", "12D3\n" + ids[1], all[:2]},
		{"too many", strings.Join(ids, "\n"), all[:gossip.MaxGuests]},
		{"too large", strings.Repeat("#\n", maxLiveBytes), all[:1]},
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

		live.reload()
		if got := live.forPeers().Guests; !slices.Equal(got, c.want) {
			t.Errorf("%s: %d guests, want the first %d", c.name, len(got), len(c.want))
		}
	}
}

func TestAGuestOfTheFlagMustBeAPeerID(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Guests = []string{"pos1abc"}
	if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), `--guests: "pos1abc" is not a peer id`) {
		t.Errorf("the error is %v", err)
	}
}
