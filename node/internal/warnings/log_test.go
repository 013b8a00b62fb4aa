package warnings

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// loggingNode is the first of four validators, whose observations a test sets.
type loggingNode struct {
	observation
	t   *testing.T
	all *stake.Set
	log *warningLog
	out bytes.Buffer
}

func newLoggingNode(t *testing.T) *loggingNode {
	n := &loggingNode{t: t, all: validators(t, 4)}
	podOf := func(validator chain.Address) string {
		i, _ := n.all.Index(validator)
		return fmt.Sprint("web-", i)
	}
	n.log = newWarningLog(&Config{
		Self: n.all.At(0).Address, PodOf: podOf, Log: slog.New(slog.NewJSONHandler(&n.out, nil)),
		JailNote: func(chain.Address) string { return "" },
	})
	n.sees(4, 4)
	return n
}

// sees sets a view in which the first validators are members, and the first of those are online.
func (n *loggingNode) sees(members, online int) {
	n.view = &replica.View{Height: 7, Validator: true, OnlineBy: map[chain.Address]bool{}}
	var list []stake.Validator
	for i := range members {
		list = append(list, n.all.At(i))
	}
	for _, member := range list[:online] {
		n.view.OnlineBy[member.Address] = true
		n.view.Online += member.Stake
	}

	var err error
	if n.view.Set, err = stake.NewSet(list); err != nil {
		n.t.Fatal(err)
	}
}

// logsWithin checks for some seconds, and compares the level, message, pod and duration of the new lines.
func (n *loggingNode) logsWithin(seconds int, want ...string) {
	n.t.Helper()
	for range seconds {
		n.now += time.Second
		n.log.update(&n.observation)
	}

	var got []string
	for lines := json.NewDecoder(&n.out); lines.More(); {
		var line struct {
			Level, Msg, Pod string
			Duration        time.Duration
		}
		if err := lines.Decode(&line); err != nil {
			n.t.Fatal(err)
		}
		words := strings.Fields(fmt.Sprintln(line.Level, line.Msg, line.Pod, line.Duration))
		got = append(got, strings.TrimSuffix(strings.Join(words, " "), " 0s"))
	}
	if !slices.Equal(got, want) {
		n.t.Fatalf("it logs %q, want %q", got, want)
	}
}

func TestAValidatorIsOfflineUntilItVotesAgain(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.logsWithin(10)
	n.sees(4, 3)
	n.logsWithin(10, "WARN validator offline web-3")

	n.sees(4, 4) // for a moment, as in a crash loop
	n.logsWithin(2)
	n.sees(4, 3)
	n.logsWithin(15)

	n.sees(3, 3)
	n.logsWithin(60, "WARN validator left the set while offline web-3")
	n.sees(4, 4)
	n.logsWithin(60, "INFO validator entered the set again web-3 1m0s", "INFO validator online again web-3 1m30s")
}

func TestAValidatorThatTrailsIsLoggedAsBehind(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.logsWithin(10)
	n.sees(4, 3)
	n.view.TrailingBy = map[chain.Address]bool{n.all.At(3).Address: true}
	n.logsWithin(60, "WARN validator too far behind to vote web-3")
	n.sees(4, 4)
	n.logsWithin(60, "INFO validator caught up web-3 1m0s")
}

func TestAStartIsNoIncidentUnlessItLasts(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.sees(2, 1)
	n.warnings = []api.Warning{{Reason: api.ReasonListening}}
	n.logsWithin(60)
	n.logsWithin(60, "WARN no quorum reachable since the start web-0", "WARN validator offline web-1")
}

func TestCatchingUpIsAnIncidentOnlyWithoutProgress(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.behind = true
	for range 3 {
		n.view.Height++
		n.logsWithin(50)
	}
	n.logsWithin(41, "WARN node is behind and gains no blocks web-0")

	n.view.Height++
	n.behind = false
	n.logsWithin(10, "INFO node gains blocks again web-0 1m30s")
}

func TestAHaltDoesNotEndBecauseSomethingHidesIt(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.sees(4, 1)
	n.warnings = []api.Warning{{Reason: api.WarningChainHalted}}
	n.logsWithin(10, "ERROR chain halted: no quorum")

	n.stuck, n.warnings = true, []api.Warning{{Reason: api.ReasonLoopStuck}}
	n.logsWithin(10, "ERROR node stuck: its disk or its log output may hang web-0")
	n.stuck, n.warnings = false, nil // and no block is due any more
	n.logsWithin(10, "INFO node no longer stuck web-0 10s")

	n.view.Height++
	n.logsWithin(10, "INFO chain resumed 1m0s")
}

func TestANodeWithAFullDiskDoesNotBlameTheOthers(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.sees(4, 0)
	n.view.DiskFull = true
	n.warnings = []api.Warning{{Reason: api.ReasonDiskFull}, {Reason: api.WarningChainHalted}}
	n.logsWithin(120)
}

func TestEachWarningIsLoggedOnceWithItsEnd(t *testing.T) {
	t.Parallel()
	for reason, kind := range kinds {
		if reason == api.WarningChainHalted {
			continue // it has its own test
		}
		n := newLoggingNode(t)
		n.view.HeardQuorum = true
		pod := " web-0"
		if reason == api.WarningTwoCopies {
			pod = ""
		}
		for range 2 {
			n.warnings = []api.Warning{{Reason: reason}}
			begins := fmt.Sprint(kind.level, " ", kind.begins, pod)
			if reason == api.WarningTwoCopies || reason == api.WarningJailed || reason == api.ReasonWrongAccountKey { // at once
				n.logsWithin(1, begins)
				n.logsWithin(119)
			} else {
				n.logsWithin(1)
				n.logsWithin(119, begins)
			}
			n.warnings = nil
			n.logsWithin(10, "INFO "+kind.ends+pod+" 2m0s")
		}
	}
}

func TestADiskIsSlowFromMostSyncsUntilFewAre(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	var m Monitor
	syncs := func(slow, fast int) {
		for range slow {
			m.Synced("wal", 30*time.Millisecond)
		}
		for range fast {
			m.Synced("signer", 10*time.Millisecond)
			m.Synced("store", time.Second)
		}
		n.slowSync = m.syncs.judge(n.now + syncWindow)
	}

	syncs(5, 15)
	n.logsWithin(10)
	syncs(20, 0)
	n.logsWithin(10, "WARN disk slow web-0")
	syncs(5, 15)
	n.logsWithin(10)
	syncs(0, 0)
	n.logsWithin(10)
	syncs(1, 19)
	n.logsWithin(10, "INFO disk no longer slow web-0 30s")
}

func TestAHaltNamesThePodsThatAreMissing(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.sees(4, 2)
	n.warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "block 8 is due"}}
	n.log.update(&n.observation)
	if want := `"detail":"offline pods: web-2, web-3; block 8 is due"`; !strings.Contains(n.out.String(), want) {
		t.Errorf("it logs %s, want %s", &n.out, want)
	}
}

func TestAFullPoolIsOneIncidentUntilABlockHasMadeRoom(t *testing.T) {
	t.Parallel()
	n := newLoggingNode(t)
	n.view.Due = true
	var m Monitor
	refuse := func(code chain.RefusalCode, want ...string) {
		m.Refused(chain.Refuse(code, "because"))
		n.poolFull = m.poolFull.Swap(false)
		n.logsWithin(1, want...)
		n.poolFull = false
		n.logsWithin(29)
	}

	refuse(chain.RefusedBalance)
	refuse(chain.RefusedPoolFull, "WARN mempool full web-0")
	refuse(chain.RefusedPoolFull)
	n.view.Height++
	n.logsWithin(10, "INFO mempool no longer full web-0 1m0s")
}
