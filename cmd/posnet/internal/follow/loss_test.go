package follow

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/books/follower"
	reports "github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

// branch is a chain that lists losses. Branches with the same first amounts have the same first blocks.
type branch struct {
	*httpapitest.Solo
	losses   api.Losses
	isHalted bool
}

func (b *branch) Chain() httpapi.Chain { return b }

func (b *branch) Status() api.Status {
	status := b.Solo.Status()
	status.Losses = b.losses
	if b.isHalted {
		status.OnlineStake = 0
	}
	return status
}

func (b *branch) Freshness() httpapi.Freshness {
	now := b.Solo.Freshness()
	now.Losses, now.Synced = b.losses.Mark(), !b.isHalted
	return now
}

// forge returns the API of a branch with a block for each amount. 0 is an empty block.
func (b *branch) forge(t *testing.T, amounts ...uint64) *testChain {
	t.Helper()
	b.Solo = httpapitest.New(t)
	server, err := httpapi.New(b, httpapi.Options{})
	must(t, err)

	c := &testChain{Solo: b.Solo, Handler: server.Handler()}
	for i, amount := range amounts {
		b.Pace = 1000
		for _, loss := range b.losses {
			if uint64(i+1) == loss.FirstHeight {
				b.Pace += uint64(loss.Recovery[0]) // the block has the record, so it differs from a lost one
			}
		}
		if amount == 0 {
			c.block(t)
		} else {
			c.block(t, amount)
		}
	}
	return c
}

func lossOf(recovery byte, first, emptyUntil uint64) api.Loss {
	return api.Loss{Recovery: chain.Hash{recovery}, FirstHeight: first, EmptyUntil: emptyUntil}
}

// books is a receiver that follows the rule in docs/webhooks.md.
type books struct {
	mu      sync.Mutex
	entries map[string]api.Entry
	notices map[string]bool
	events  []string // of every request: the amount of an entry, or the range of a notice
	grown   chan struct{}
}

func (b *books) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Type string
		Data json.RawMessage
	}
	var entry api.Entry
	var n follower.Notice
	if json.NewDecoder(r.Body).Decode(&body) != nil || json.Unmarshal(body.Data, &entry) != nil || json.Unmarshal(body.Data, &n) != nil {
		w.WriteHeader(http.StatusGone)
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	id := r.Header.Get("Webhook-Id")
	if body.Type == "entries.undone" {
		b.events = append(b.events, fmt.Sprintf("undo %d-%d", n.FirstHeight, n.LastHeight))
		if !b.notices[id] {
			b.notices[id] = true
			b.undo(n.FirstHeight, n.LastHeight)
		}
	} else {
		b.events = append(b.events, fmt.Sprint(entry.Amount))
		if _, known := b.entries[id]; !known {
			b.entries[id] = entry
		}
	}

	select {
	case b.grown <- struct{}{}:
	default:
	}
}

func (b *books) undo(first, last uint64) {
	maps.DeleteFunc(b.entries, func(_ string, e api.Entry) bool { return first <= e.Height && e.Height <= last })
}

// lossScene is a scene whose receiver keeps the books of one account.
type lossScene struct {
	*scene
	books *books
	atEnd chan struct{} // the command has stored the end of the chain, and waits for more
}

// newLossScene has a chain with a block for each amount.
func newLossScene(t *testing.T, amounts ...uint64) *lossScene {
	t.Helper()
	s := &lossScene{
		scene: newScene(t),
		books: &books{entries: map[string]api.Entry{}, notices: map[string]bool{}, grown: make(chan struct{}, 1)},
	}
	web := httptest.NewServer(s.books)
	t.Cleanup(web.Close)
	s.receiver.url = web.URL
	s.become(&branch{}, amounts...)
	return s
}

func (s *lossScene) become(b *branch, amounts ...uint64) {
	c := b.forge(s.t, amounts...)
	end := api.CursorAt(c.GenesisHash(), c.View().Height+1)
	atEnd := make(chan struct{}, 1)
	s.chain, s.atEnd = c, atEnd

	s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		if query.Get("cursor") == end && query.Get("blockHash") == c.View().Hash.String() && query.Has("wait") {
			select {
			case atEnd <- struct{}{}:
			default:
			}
		}
		c.ServeHTTP(w, r)
	}))
}

func (s *lossScene) start(flags ...string) *running {
	return start(s.t, s.posting(append(flags, "--accounts", s.chain.Spare.String())...))
}

// expect waits for the next requests, and fails if they differ.
func (s *lossScene) expect(run *running, want ...string) {
	s.t.Helper()
	for hasEnded := false; ; {
		s.books.mu.Lock()
		got := s.books.events
		isComplete := len(got) >= len(want) || hasEnded
		if isComplete {
			s.books.events = nil
		}
		s.books.mu.Unlock()

		if isComplete && !slices.Equal(got, want) {
			s.t.Fatalf("the receiver got %q, want %q:\n%s", got, want, run.stderr)
		}
		if isComplete {
			return
		}
		select {
		case <-s.books.grown:
		case <-run.ended:
			hasEnded = true
		case <-time.After(patience):
			s.t.Fatalf("the receiver got %q, want %q:\n%s", got, want, run.stderr)
		}
	}
}

// finish expects requests, and stops the command once it has stored the end of the chain and asked for more.
func (s *lossScene) finish(run *running, want ...string) {
	s.t.Helper()
	s.expect(run, want...)

	select {
	case <-s.atEnd:
	case <-run.ended:
		s.t.Fatalf("the command has ended with %v", run.err)
	case <-time.After(patience):
		s.t.Fatalf("the command does not reach the end of the chain:\n%s", run.stderr)
	}
	run.stop()
	s.expect(run)
}

// expectStop expects requests, and then the error about a loss.
func (s *lossScene) expectStop(run *running, first uint64, want ...string) {
	s.t.Helper()
	run.expectReason(termination.Loss, first, fmt.Sprintf("the first lost height is %d:", first), fmt.Sprintf("continue with --undone %d", first))
	s.expect(run, want...)
}

func (s *lossScene) expectBooksOfTheChain() {
	s.t.Helper()
	want := map[string]api.Entry{}
	for _, entry := range s.chain.entries(s.t, s.chain.Spare) {
		want[entry.ID] = entry
	}

	s.books.mu.Lock()
	defer s.books.mu.Unlock()
	if !maps.EqualFunc(s.books.entries, want, func(a, b api.Entry) bool { return a.Amount == b.Amount }) {
		s.t.Errorf("the receiver holds %+v, and the chain has %+v", s.books.entries, want)
	}
}

func (s *lossScene) loseVolume() { must(s.t, os.Remove(s.cursor)) }

// downgrade leaves the fields that release 0.5.0 writes.
func (s *lossScene) downgrade() {
	b := s.stored()
	text, err := json.Marshal(follower.Checkpoint{GenesisHash: b.GenesisHash, Cursor: b.Cursor, PageEnd: b.PageEnd, BlockHash: b.BlockHash})
	must(s.t, err)
	must(s.t, os.WriteFile(s.cursor, text, 0o600))
}

// newDeliveredScene has delivered the amounts 1, 2 and 3, in the blocks of those heights.
func newDeliveredScene(t *testing.T) *lossScene {
	t.Helper()
	s := newLossScene(t, 1, 2, 3)
	s.finish(s.start("--from", "1"), "1", "2", "3")
	return s
}

var (
	notifying = []string{"--from", "1", "--on-loss", "notify"}
	// lossAtTwo keeps only the first block of [newDeliveredScene].
	lossAtTwo = api.Losses{lossOf(1, 2, 4)}
)

func TestANoticeLeavesTheReceiverWithTheEntriesOfTheChain(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		losses         api.Losses
		amounts        []uint64
		next, replayed []string
	}{
		"one loss": {
			lossAtTwo, []uint64{1, 0, 0, 0, 7},
			[]string{"undo 2-4", "7"}, []string{"1", "undo 2-4", "7"},
		},
		"a carried block": {
			lossAtTwo, []uint64{1, 9, 0, 0, 7},
			[]string{"undo 2-4", "9", "7"}, []string{"1", "undo 2-4", "9", "7"},
		},
		"too few empty blocks": {
			api.Losses{lossOf(1, 2, 2)}, []uint64{1, 0, 7, 8},
			[]string{"undo 2-3", "7", "8"}, []string{"1", "undo 2-2", "7", "8"},
		},
		"two losses": {
			api.Losses{lossOf(1, 2, 4), lossOf(2, 6, 7)}, []uint64{1, 0, 0, 0, 7, 0, 0, 8},
			[]string{"undo 2-4", "7", "8"}, []string{"1", "undo 2-4", "7", "undo 6-7", "8"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newDeliveredScene(t)
			s.become(&branch{losses: x.losses}, x.amounts...)
			s.finish(s.start(notifying...), x.next...)
			s.expectBooksOfTheChain()
			s.finish(s.start(notifying...))

			s.loseVolume()
			s.finish(s.start(notifying...), x.replayed...)
			s.expectBooksOfTheChain()
		})
	}
}

func TestAStopIsAcknowledgedForOneLoss(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start(), 2)
	s.expectStop(s.start("--undone", "3"), 2)
	s.finish(s.start("--undone", "2"), "7")

	// The same backup is restored again.
	s.become(&branch{losses: api.Losses{lossOf(2, 2, 5)}}, 1, 0, 0, 0, 0, 8)
	s.start("--undone", "2").expectReason(termination.RepeatedLoss, 2, "the first lost height is 2", "has acknowledged an earlier loss")
	s.expectStop(s.start(), 2)
	s.finish(s.start("--undone", "2"), "8")
}

func TestALossWithoutDeliveredEntriesNeedsNoPerson(t *testing.T) {
	t.Parallel()
	for _, action := range []string{onLossStop, onLossNotify} {
		s := newLossScene(t, 1, 0, 0)
		s.finish(s.start("--from", "1"), "1")
		if text, _ := json.Marshal(s.stored()); s.stored().UnsureAbove != 0 || s.stored().Losses != nil {
			t.Errorf("a chain without a loss has left the cursor %s", text)
		}

		s.become(&branch{losses: api.Losses{lossOf(1, 2, 2)}}, 1, 0, 7, 8)
		s.finish(s.start("--on-loss", action), "7", "8")
	}
}

func TestALossWithinAPageSkipsNoEntryBelowIt(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain = new(branch).forge(t, 1, 2, 3, 4)
	s.serve(s.chain)
	args := s.posting("--accounts", s.chain.Spare.String())
	run := start(t, append(args, "--from", "1"))
	s.receiver.next()
	run.stop()

	continued := (&branch{losses: api.Losses{lossOf(1, 3, 4)}}).forge(t, 1, 2, 0, 0, 7)
	s.serve(continued)
	run = start(t, args)

	// The first run has not reached the end of the chain, so it does not know what an earlier sender has delivered.
	s.receiver.accept(continued.entries(t, continued.Spare)[:2]...)
	run.expectFailure("the first lost height is 3", "began without a cursor file")
}

func TestACursorOfRelease050IsJudgedByItsBlock(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.downgrade()
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start(), 2)

	s.loseVolume()
	s.finish(s.start("--from", "2"), "7") // the remedy of that release
	s.downgrade()
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7, 8)
	s.finish(s.start(), "8")

	s.downgrade()
	s.become(&branch{losses: api.Losses{lossAtTwo[0], lossOf(2, 6, 7)}}, 1, 0, 0, 0, 7, 0, 0)
	s.expectStop(s.start(), 6)
}

func TestASenderWithoutACursorStopsAtALoss(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.loseVolume()
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)

	s.expectStop(s.start("--from", "1"), 2, "1")
	s.expectStop(s.start("--from", "1"), 2)
	s.finish(s.start("--from", "1", "--undone", "2"), "7")
	s.finish(s.start("--from", "1"))
}

func TestALossBelowTheFirstBlockOfASenderReachesItsReceiver(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.loseVolume()
	s.finish(s.start("--from", "4"))

	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start("--from", "4"), 2)
	s.finish(s.start("--from", "4", "--on-loss", "notify"), "undo 2-4", "7")
	s.expectBooksOfTheChain()
}

func TestASenderThatBeginsOnARestoredChainRemembersThat(t *testing.T) {
	t.Parallel()
	s := newLossScene(t)
	s.become(&branch{isHalted: true}, 1)
	s.finish(s.start("--from", "1"), "1")

	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start("--from", "1"), 2)
	s.finish(s.start("--on-loss", "notify"), "undo 2-4", "7")
}

func TestASenderThatBeginsAfterALossUndoesNothingThatItDoesNotRepeat(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		action  string
		carried uint64
		want    []string
	}{
		"stop":                        {action: onLossStop},
		"notify":                      {action: onLossNotify, want: []string{"undo 2-4"}},
		"notify with a carried block": {action: onLossNotify, carried: 9},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newLossScene(t)
			s.become(&branch{losses: lossAtTwo}, 1, x.carried, 0, 0, 7)
			run := s.start("--on-loss", x.action, "--from", "6")
			s.finish(run, x.want...)
			if x.action == onLossNotify { // otherwise a person has chosen a height after the loss
				clitest.Shows(t, run.stderr.String(), "the first lost height is 2")
			}
		})
	}
}

func TestTheOperatorSaysWhichLossesAReceiverCannotHold(t *testing.T) {
	s := newLossScene(t)
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)

	t.Setenv(reports.KnownLossesVariable, "0")
	s.expectStop(s.start("--from", "3"), 2)

	t.Setenv(reports.KnownLossesVariable, lossAtTwo.Mark().String())
	s.finish(s.start("--from", "1"), "1", "7")
}

func TestAStaleNodeNeverMovesTheCursor(t *testing.T) {
	t.Parallel()
	s := newLossScene(t)
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start("--from", "1"), 2, "1") // its cursor is at a block that both branches have

	for _, stale := range []*branch{{isHalted: true}, {isHalted: true, losses: api.Losses{lossOf(9, 2, 2)}}} {
		s.become(stale, 1, 2, 3)
		run := s.start("--undone", "2")
		run.await(run.stderr, "the node lacks a recovery that the cursor has seen, whose first lost height is 2")
		run.stop()
		s.expect(run)
	}
}

func TestARunningSenderWaitsForTheRecovery(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.become(&branch{isHalted: true}, 1, 5, 6)
	run := s.start(notifying...)
	run.await(run.stderr, "its chain does not run yet")

	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.finish(run, "undo 2-4", "7")
}

func TestANoticeIsSignedAndRepeatedAndCannotBeSkipped(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.serve((&branch{losses: lossAtTwo}).forge(t, 0, 0, 0, 0, 7))

	run := start(t, s.posting(append([]string{"--from", "6"}, notifying...)...))
	first := s.receiver.next()
	first.status <- http.StatusUnprocessableEntity
	run.await(run.stderr, "(the first lost height is 2)")
	run.stop()
	if said := run.stderr.String(); strings.Contains(said, "--skip") {
		t.Errorf("it advises to skip a notice: %s", said)
	}

	start(t, s.posting(append([]string{"--from", "6"}, notifying...)...))
	again := s.receiver.next()
	if again.id != first.id || again.body.Type != "entries.undone" || again.body.Data.Kind != "undone" || again.body.Data.ID != again.id {
		t.Errorf("after notice %s came %s: %+v", first.id, again.id, again.body)
	}
}

func TestPrintingWarnsWithoutACursorAndPrintsANoticeWithOne(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)

	run := start(t, s.printing("--from", "1"))
	run.await(run.stdout, "5-0-1-")
	clitest.Shows(t, run.stderr.String(), "the first lost height is 2")

	run = start(t, s.printing("--cursor-file", s.cursor, "--on-loss", "notify", "-o", "json"))
	run.await(run.stdout, `{"id":"undone-0100000000000000","kind":"undone","firstHeight":2,"lastHeight":4,"recovery":"01`)
}

func TestALossIsNamedAlthoughItHasUndoneTheAssetToFollow(t *testing.T) {
	t.Parallel()
	s := newDeliveredScene(t)
	s.become(&branch{losses: lossAtTwo}, 1, 0, 0, 0, 7)
	s.expectStop(s.start("--asset", "EURB.3.0"), 2)
}
