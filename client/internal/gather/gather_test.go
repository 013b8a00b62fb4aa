package gather_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/client/internal/gather"
)

const patience = 10 * time.Millisecond

// desk is a queue of words. A request lasts until release is closed, and returns its words in upper case.
type desk struct {
	gather.Queue[string, string, string]
	t       *testing.T
	release chan struct{}

	mu       sync.Mutex
	requests []string
	contexts []context.Context
}

// atDesk runs a test under a fake clock. It fails if a goroutine outlives the calls.
func atDesk(t *testing.T, test func(*testing.T, *desk)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := &desk{t: t, release: make(chan struct{})}
		d.Patience = patience
		d.Send = d.send
		test(t, d)
	})
}

func (d *desk) send(ctx context.Context, _ string, words []string) []string {
	request := strings.Join(words, " ")
	d.mu.Lock()
	d.requests = append(d.requests, request)
	d.contexts = append(d.contexts, ctx)
	d.mu.Unlock()

	select {
	case <-d.release:
	case <-ctx.Done():
	}
	return strings.Fields(strings.ToUpper(request))
}

// joined is a call that may still wait.
type joined struct {
	gather.Turn[string]
	err  error
	done chan struct{}
}

func (j *joined) waits() bool {
	synctest.Wait()
	select {
	case <-j.done:
		return false
	default:
		return true
	}
}

func (d *desk) join(word string) *joined { return d.joinWith(d.t.Context(), "key", word) }

func (d *desk) joinWith(ctx context.Context, key, word string) *joined {
	j := &joined{done: make(chan struct{})}
	go func() {
		defer close(j.done)
		j.Turn, j.err = d.Join(ctx, key, word)
	}()
	synctest.Wait()
	return j
}

func (d *desk) expectRequests(want ...string) {
	d.t.Helper()
	synctest.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Equal(d.requests, want) {
		d.t.Fatalf("got the requests %q, want %q", d.requests, want)
	}
}

func (d *desk) expectAlone(j *joined) {
	d.t.Helper()
	if j.waits() || !j.Alone || j.err != nil {
		d.t.Fatal("the call may not make its own request")
	}
}

func (d *desk) expectResult(j *joined, want string) {
	d.t.Helper()
	if j.waits() || j.Alone || j.err != nil || j.Result != want {
		d.t.Fatalf("the call does not have the shared result %q", want)
	}
}

func (d *desk) expectLeft(j *joined, cause error) {
	d.t.Helper()
	if j.waits() || !errors.Is(j.err, cause) {
		d.t.Fatalf("the call has not ended with %v", cause)
	}
}

func TestCallsThatDoNotOverlapGoAloneAtOnce(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		for range 3 {
			call := d.join("a")
			d.expectAlone(call)
			call.End()
		}
		d.expectRequests()
	})
}

func TestCallsWithDifferentKeysDoNotWaitForEachOther(t *testing.T) {
	atDesk(t, func(t *testing.T, d *desk) {
		d.expectAlone(d.joinWith(t.Context(), "one", "a"))
		d.expectAlone(d.joinWith(t.Context(), "other", "b"))
	})
}

func TestAGroupLeavesWhenARequestEndsAndTakesNoLaterCall(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		first, b, c := d.join("a"), d.join("b"), d.join("c")
		d.expectRequests()

		first.End()
		late := d.join("d")
		d.expectRequests("b c")

		close(d.release)
		d.expectResult(b, "B")
		d.expectResult(c, "C")
		d.expectAlone(late)
	})
}

func TestAGroupLeavesWhenItsOldestCallHasWaitedLongEnough(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.join("a")
		d.join("b")
		time.Sleep(patience - time.Nanosecond)
		d.join("c")
		d.expectRequests()

		time.Sleep(time.Nanosecond)
		d.expectRequests("b c")
	})
}

// crowd is the request of [desk.shareOnce].
var crowd = strings.TrimSpace(strings.Repeat("b ", 20))

// beginSharing makes a queue expect waves, with a request of the crowd that stays in flight.
func (d *desk) beginSharing() {
	d.AwaitsWaves = true
	first := d.join("a")
	d.expectAlone(first)
	for word := range strings.FieldsSeq(crowd) {
		d.join(word)
	}
	first.End()
	d.expectRequests(crowd)
}

// shareOnce also ends that request. Later requests end at once.
func (d *desk) shareOnce() {
	d.beginSharing()
	close(d.release)
	synctest.Wait()
}

func TestAWaveLeavesAtOnceWhenAllItsCallersAreBack(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.shareOnce()
		for word := range strings.FieldsSeq(crowd) {
			d.expectRequests(crowd)
			d.join(word)
		}
		d.expectRequests(crowd, crowd)
	})
}

func TestACallThatHasMissedAWaveLeavesWithTheNext(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.beginSharing()
		d.join("late")
		close(d.release)
		synctest.Wait()

		for word := range strings.FieldsSeq(crowd) {
			d.join(word)
		}
		d.expectRequests(crowd, "late "+crowd)
	})
}

func TestAWaveWaitsForCallersThatHaveNotRunYetButNotForLong(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.shareOnce()
		d.StallACaller()
		d.join("d")
		d.join("e")
		time.Sleep(30*time.Millisecond - time.Nanosecond)
		d.expectRequests(crowd)

		time.Sleep(time.Nanosecond)
		d.expectRequests(crowd, "d e")
	})
}

func TestAWaveLeavesTogetherAfterItsLastCall(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.shareOnce()
		for _, word := range []string{"d", "e", "f"} {
			d.join(word)
			time.Sleep(time.Millisecond - time.Nanosecond)
		}
		d.expectRequests(crowd)

		time.Sleep(time.Nanosecond)
		d.expectRequests(crowd, "d e f")
	})
}

func TestAWaveWithoutAPauseLeavesAfterTenMilliseconds(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.shareOnce()
		for range 16 {
			d.join("x")
			time.Sleep(625 * time.Microsecond)
		}
		d.expectRequests(crowd, strings.TrimSpace(strings.Repeat("x ", 16)))
	})
}

func TestALoneCallWaitsForAWaveOnlyOnceAfterAGroup(t *testing.T) {
	atDesk(t, func(t *testing.T, d *desk) {
		d.shareOnce()
		soon := d.join("d")
		if !soon.waits() {
			t.Fatal("the call has not waited for others")
		}
		time.Sleep(time.Millisecond)
		d.expectAlone(soon)
		soon.End()

		d.expectAlone(d.join("e"))
	})
}

func TestALoneCallWaitsForNoWaveLongAfterAGroup(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.shareOnce()
		time.Sleep(time.Second)
		d.expectAlone(d.join("d"))
	})
}

func TestAFullGroupLeavesAtOnceAndExceedsNoLimit(t *testing.T) {
	atDesk(t, func(_ *testing.T, d *desk) {
		d.MaxItems = 3
		d.MaxSize = 6
		d.Size = func(word string) int { return len(word) }

		for word := range strings.FieldsSeq("first a b c ddd eee ff ggg hh") {
			d.join(word)
		}
		d.expectRequests("a b c", "ddd eee", "ff ggg")
	})
}

func TestACallThatLeavesEarlyIsNotSent(t *testing.T) {
	atDesk(t, func(t *testing.T, d *desk) {
		ctx, cancel := context.WithCancel(t.Context())
		first := d.join("a")
		d.join("b")
		hasty := d.joinWith(ctx, "key", "c")
		d.join("d")

		cancel()
		d.expectLeft(hasty, context.Canceled)
		d.expectLeft(d.joinWith(ctx, "key", "e"), context.Canceled)
		first.End()
		d.expectRequests("b d")
	})
}

func TestARequestEndsOnlyWhenAllItsCallersHaveLeft(t *testing.T) {
	atDesk(t, func(t *testing.T, d *desk) {
		short, cancelShort := context.WithTimeout(t.Context(), time.Second)
		defer cancelShort()
		long, cancelLong := context.WithTimeout(t.Context(), time.Minute)
		first, hasty, patient := d.join("a"), d.joinWith(short, "key", "b"), d.joinWith(long, "key", "c")
		first.End()
		d.expectRequests("b c")
		request := d.contexts[0]

		got, _ := request.Deadline()
		if want, _ := long.Deadline(); !got.Equal(want) {
			t.Errorf("the request has the deadline %v, want the latest, %v", got, want)
		}

		time.Sleep(time.Second)
		d.expectLeft(hasty, context.DeadlineExceeded)
		if !patient.waits() || request.Err() != nil {
			t.Fatal("one caller's deadline has ended the request")
		}

		cancelLong()
		d.expectLeft(patient, context.Canceled)
		if request.Err() == nil {
			t.Error("the request outlives its callers")
		}
	})
}

func TestRandomCallsGetTheirOwnResultsAndLeaveNothingInFlight(t *testing.T) {
	t.Run("without waves", func(t *testing.T) { testRandomCalls(t, false) })
	t.Run("with waves", func(t *testing.T) { testRandomCalls(t, true) })
}

func testRandomCalls(t *testing.T, awaitsWaves bool) {
	atDesk(t, func(t *testing.T, d *desk) {
		d.AwaitsWaves = awaitsWaves
		random := rand.New(rand.NewPCG(1, 2))
		upTo := func(ms int) time.Duration { return time.Duration(random.IntN(ms)) * time.Millisecond }
		d.MaxItems = 4
		d.Send = func(_ context.Context, _ string, words []string) []string {
			time.Sleep(time.Duration(len(words)) * 5 * time.Millisecond)
			return words
		}

		var calls sync.WaitGroup
		for i := range 500 {
			word, start, timeout, work := strings.Repeat("x", i), upTo(2000), upTo(40), upTo(30)
			calls.Go(func() {
				time.Sleep(start)
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()

				turn, err := d.Join(ctx, "key", word)
				defer turn.End()
				if turn.Alone {
					time.Sleep(work)
				} else if err == nil && turn.Result != word {
					t.Errorf("call %d has the result of call %d", i, len(turn.Result))
				}
			})
		}
		calls.Wait()

		time.Sleep(time.Second)
		d.expectAlone(d.join("last"))
		if waking := d.Waking(); waking != 0 {
			t.Errorf("%d callers count as waking", waking)
		}
	})
}
