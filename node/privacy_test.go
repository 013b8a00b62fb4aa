package node

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

func TestANodeSearchesUntilAQuorumConfirmsItsHeight(t *testing.T) {
	t.Parallel()
	_, v := watchedValidator(t, ownPeerKey)
	level := catchup.Progress{Height: 1, Target: 1}
	justBehind := catchup.Progress{Height: 1, Target: 1000, Since: time.Now().Add(time.Hour)}
	longBehind := catchup.Progress{Height: 1, Target: 1000}

	s := &search{view: func() *replica.View { return v }}
	for _, step := range []struct {
		name            string
		online          uint64
		progress        catchup.Progress
		confirmed, want bool
	}{
		{"it has just heard a quorum that is far ahead", 10, justBehind, false, true},
		{"it has caught up", 10, level, true, false},
		{"it lags for a moment", 10, justBehind, false, false},
		{"it stays behind", 10, longBehind, false, true},
		{"it has caught up again", 10, level, true, false},
		{"it hears no quorum", 6, level, false, true},
		{"the quorum is back, and far ahead", 10, justBehind, false, true},
		{"it has caught up once more", 10, level, true, false},
	} {
		v.Online = step.online
		s.progress = func() catchup.Progress { return step.progress }
		s.confirmed = func() bool { return step.confirmed }
		s.check()
		if got := s.active(); got != step.want {
			t.Errorf("%s: searching is %t", step.name, got)
		}
	}

	v.Online = 6
	if !s.active() {
		t.Error("without a quorum, the search waits for the next check")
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
