package progress

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

func TestNodesReadWhatAStatusSaysIsArchived(t *testing.T) {
	t.Parallel()
	for _, s := range []Status{{}, {Height: 7, Hash: chain.Hash{1}}} {
		got, err := ParseMark(s.Archived())
		if want := (Mark{Height: s.Height, Hash: s.Hash}); got != want || err != nil {
			t.Errorf("%s: got %v, %v, want %v", s.Archived(), got, err, want)
		}
	}
}

func TestAHeldMarkOnlyLowersWhatIsArchived(t *testing.T) {
	t.Parallel()
	for held, want := range map[uint64]uint64{0: 0, 3: 3, 9: 7} {
		s := Status{Height: 7, Held: &Mark{Height: held}}
		if got := s.Mark().Height; got != want {
			t.Errorf("held at %d: got %d, want %d", held, got, want)
		}
	}
}

func TestAnInvalidMarkIsAnErrorAndZero(t *testing.T) {
	t.Parallel()
	hash := strings.Repeat("ab", 32)
	for _, text := range []string{"", "7", "7:", ":" + hash, "0:" + hash, "-7:" + hash, "7 " + hash, "7:" + hash[2:]} {
		if got, err := ParseMark(text); err == nil || got != (Mark{}) {
			t.Errorf("%q: got %v, %v", text, got, err)
		}
	}
}

func TestTheLagCountsFromTheStartUntilTheArchiveWasComplete(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	for name, c := range map[string]struct {
		completeAt time.Time
		want       time.Duration
	}{
		"never complete":           {want: time.Minute},
		"complete an hour ago":     {completeAt: now.Add(-time.Hour), want: time.Hour},
		"by a clock that is ahead": {completeAt: now.Add(time.Second)},
	} {
		s := Status{StartedAt: now.Add(-time.Minute), CompleteAt: c.completeAt}
		if got := s.Lag(now); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestASnapshotIsOverdueOnlyIfOneIsDueOrThereIsNone(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	s := Status{StartedAt: now.Add(-time.Minute), Height: 9, Time: now, SnapshotHeight: 5, SnapshotTime: now.Add(-50 * time.Hour)}
	check := func(what string, want time.Duration) {
		t.Helper()
		if got := s.SnapshotOverdue(now); got != want {
			t.Errorf("%s: got %s, want %s", what, got, want)
		}
	}

	check("none is due", 0)
	s.SnapshotDueAt = now.Add(-time.Second)
	check("one is due", time.Second)
	s.SnapshotHeight = 0
	check("there is none", time.Minute)
}

func FuzzParseMark(f *testing.F) {
	f.Add("0")
	f.Add("7:" + strings.Repeat("ab", 32))
	f.Fuzz(func(t *testing.T, text string) {
		mark, _ := ParseMark(text)
		if again, err := ParseMark(mark.String()); again != mark || err != nil {
			t.Errorf("%q is read as %v, and that as %v, %v", text, mark, again, err)
		}
	})
}
