package fetch

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

const first, longest = 5 * time.Second, 2 * time.Minute

type request struct {
	Call
	what string
}

func newTracker(cancel func(RequestID)) Tracker[*Score, *request] {
	return NewTracker[*Score, *request](func() *Score { return new(Score) }, cancel, func(RequestID) int { return 0 })
}

func TestReliablePeersAreAskedFirstAndFailedOnesCoolDown(t *testing.T) {
	t.Parallel()
	now := 1000 * time.Second
	tr := newTracker(nil)
	has := map[string]int{"a": 10, "b": 20, "c": 1 << 60}
	choose := func(height int) string {
		peer, ok := Choose([]string{"c", "b", "a"}, now, func(p string) *Score {
			if has[p] < height {
				return nil
			}
			return tr.Peek(p)
		})
		if ok != (peer != "") {
			t.Fatalf("%q was found: %t", peer, ok)
		}
		return peer
	}
	if got := choose(5); got != "a" {
		t.Fatalf("without a score the order is by name, got %q", got)
	}
	tr.Score("b", now).Priority = 100
	if got := choose(5); got != "b" {
		t.Fatalf("want who served well, got %q", got)
	}
	tr.Score("b", now).Fail(now, first, longest)
	if got := choose(11); got != "c" {
		t.Fatalf("b cools down and a has not that much, got %q", got)
	}
	for range 20 {
		tr.Score("c", now).Fail(now, first, longest)
	}
	if got := choose(11); got != "" {
		t.Fatalf("nobody is left, got %q", got)
	}
	if now += first; choose(11) != "b" {
		t.Fatal("b has cooled down")
	}
	if now += longest; choose(11) != "b" || choose(21) != "c" {
		t.Fatal("c has cooled down too, but its failures count")
	}
	if len(tr.Scores) != 2 {
		t.Fatalf("who was never asked has no score, there are %d", len(tr.Scores))
	}
	tr.Open(&request{}, "b", now, time.Second)
	if choose(11) != "c" {
		t.Fatal("b is busy")
	}
	tr.Open(&request{}, "c", now, time.Second)
	tr.Open(&request{}, "c", now, time.Second)
	tr.Open(&request{}, "b", now, time.Second)
	if got := choose(11); got != "" {
		t.Fatalf("b and c have as many requests as one peer may, got %q", got)
	}
}

func TestACoolDownGrowsWithEachFailureInARow(t *testing.T) {
	t.Parallel()
	s := new(Score)
	for i, seconds := range []int{5, 10, 20, 40, 80, 120, 120, 120, 120, 120, 120} {
		want, now := time.Duration(seconds)*time.Second, time.Duration(i)
		if got := s.Fail(now, first, longest); got != want || s.Free(got-1) || !s.Free(now+got) {
			t.Fatalf("failure %d: want a cool-down of %v, got %v", i+1, want, got)
		}
	}
	s.Failures = 0
	if got := s.Fail(0, first, longest); got != first {
		t.Fatalf("it was of use meanwhile, and cools down for %v", got)
	}
}

func TestThePeerThatMattersLeastIsForgotten(t *testing.T) {
	t.Parallel()
	tr := newTracker(nil)
	tr.Open(&request{}, "asked now", 0, time.Second)
	tr.Score("cooling down", 0).Fail(0, first, longest)
	tr.Score("cooled down", -time.Hour).Fail(-time.Hour, first, longest)
	for i := range 3 * MaxScores {
		tr.Score(fmt.Sprint(i), time.Duration(1+i)).Priority = 1
		if len(tr.Scores) > MaxScores {
			t.Fatalf("%d scores are kept", len(tr.Scores))
		}
	}
	if tr.Peek("asked now").Busy != 1 || tr.Peek("cooling down").Free(0) {
		t.Fatal("what must not be forgotten is")
	}
	if tr.Peek("cooled down").Failures > 0 || tr.Peek("5").Priority > 0 || tr.Peek(fmt.Sprint(3*MaxScores-1)).Priority == 0 {
		t.Fatal("the oldest are to go first")
	}
}

func TestARequestCountsUntilItIsAnswered(t *testing.T) {
	t.Parallel()
	var cancelled []RequestID
	tr := newTracker(func(id RequestID) { cancelled = append(cancelled, id) })
	for _, what := range []string{"x", "y", "x"} {
		tr.Open(&request{what: what}, "a", time.Minute, time.Second)
	}
	x := func(r *request) bool { return r.what == "x" }
	if r := tr.Wanted(x); len(r) != 2 || r[0].ID == r[1].ID || r[0].Asked != time.Minute || r[0].Deadline != time.Minute+time.Second {
		t.Fatalf("wanted are %+v", r)
	}
	gone := tr.Cancel(x)
	if len(gone) != 2 || !slices.Equal(cancelled, []RequestID{gone[0].ID, gone[1].ID}) || len(tr.Cancel(x)) != 0 || len(tr.Wanted(x)) != 0 {
		t.Fatalf("%+v are given up, cancelled are %v", gone, cancelled)
	}
	if tr.Peek("a").Busy != 3 {
		t.Fatal("who was cancelled and did not answer is not busy")
	}
	if r, ok := tr.Close(gone[0].ID, 0); !ok || r != gone[0] || tr.Peek("a").Busy != 2 {
		t.Fatalf("%+v was answered, %t", r, ok)
	}
	if _, ok := tr.Close(gone[0].ID, 0); ok || tr.Peek("a").Busy != 2 {
		t.Fatal("it was answered twice, and counts")
	}
}
