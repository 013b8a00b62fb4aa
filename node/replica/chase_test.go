package replica

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/consensus"
)

// race is a chain with one block a second, and a forger that begins 10,000 blocks behind it.
type race struct {
	*turns
	reached uint64 // the forger's height
}

func newRace(t *testing.T) *race {
	const gap = 10_000
	r := &race{turns: newTurns(t)}
	r.height, r.standings.tips = gap, []tipAt{{height: gap}}
	return r
}

// interval lets the forger fetch so many blocks while the chain makes those of one interval. It returns "w" if the node then
// waits for the forger, and "-" if it skips it.
func (r *race) interval(fetched uint64) string {
	var wait uint64
	for second := range chaseMillis / 1000 {
		if second == 7 {
			r.reached += fetched
		}
		r.now += 1000
		r.parentTime += 1000
		r.standings.noteTip(r.height, r.now)
		r.claims(r.reached)
		wait = r.begin(theForger)
	}
	if wait == 0 {
		return "-"
	}
	return "w"
}

func TestAForgerThatTrailsIsAwaitedOnlyWhileThatLetsItReturn(t *testing.T) {
	t.Parallel()
	const grown = chaseMillis / 1000 // blocks of the chain in an interval
	for name, c := range map[string]struct {
		fetched []uint64
		want    string
	}{
		"it is stuck":                       {[]uint64{0, 0, 0, 0}, "----"},
		"it gains quickly":                  {[]uint64{100, 100, 100, 100}, "----"},
		"it hardly gains":                   {[]uint64{grown + 1, grown + 1, grown + 1, grown + 1}, "-www"},
		"it gains once it is awaited":       {[]uint64{5, 5, 100, 100, 100}, "-wwww"},
		"it begins to fetch late":           {[]uint64{0, 0, 0, 5, 100}, "---ww"},
		"it does not gain even then":        {[]uint64{5, 5, 5, 5, 5, 5}, "-ww---"},
		"it gets stuck while it is aided":   {[]uint64{5, 5, 100, 100, 0, 0}, "-www--"},
		"one interval is bad":               {[]uint64{5, 5, 100, 100, 5, 5, 100, 100}, "-www-www"},
		"the first aided intervals are bad": {[]uint64{5, 5, 1, 1, 20, 20, 100, 100}, "-ww--www"},
		"it returns, and is level":          {[]uint64{5, 5, 20_000}, "-ww"},
	} {
		r, got := newRace(t), ""
		for _, fetched := range c.fetched {
			got += r.interval(fetched)
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAHopelessForgerIsAwaitedAgainOnlyAtThePeriodicRetry(t *testing.T) {
	t.Parallel()
	const intervals = retryMillis / chaseMillis
	r, got := newRace(t), ""
	for i := range intervals + 4 {
		if i == 10 { // a pause gives it no new chance
			r.now += 2 * PresenceWindow
			r.begin(theForger)
		}
		got += r.interval(5)
	}
	if want := "-ww" + strings.Repeat("-", intervals-4) + "ww---"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAidThatHasHelpedOnceIsTriedEverMoreRarely(t *testing.T) {
	t.Parallel()
	const intervals = retryMillis / chaseMillis
	r, got := newRace(t), ""
	for _, fetched := range append([]uint64{5, 5, 100, 100}, slices.Repeat([]uint64{5}, intervals)...) {
		got += r.interval(fetched)
	}
	if want := "-www-ww----ww--ww" + strings.Repeat("-", intervals-18) + "ww---"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAForgerThatIsAidedGetsNoPauseInTheSecondRound(t *testing.T) {
	t.Parallel()
	r := newRace(t)
	r.interval(5)
	if r.interval(5) != "w" || r.timer(1, consensus.StepPropose) != 0 {
		t.Error("want a wait in round 0 only")
	}
}
