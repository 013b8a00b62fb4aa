package listen

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

var ann, bob, cat = ClientOf("192.0.2.1:1"), ClientOf("192.0.2.2:1"), ClientOf("192.0.2.3:1")

// errWaiting is the result of a call of Begin that has not returned.
var errWaiting = errors.New("it still waits")

// request is a call of Begin in a bubble.
type request chan error

func begin(call func() error) request {
	r := make(request, 1)
	go func() { r <- call() }()
	synctest.Wait()
	return r
}

func (r request) has(t *testing.T, want error) {
	t.Helper()
	synctest.Wait()
	got := errWaiting
	if len(r) > 0 {
		got = <-r
	}
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func TestTurnsAreGivenInOrderOfArrivalWithinEachShare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(2, 100, 100)
		begin(func() error { return b.Begin(t.Context(), ann) }).has(t, nil)
		second := begin(func() error { return b.Begin(t.Context(), ann) })
		second.has(t, errWaiting)
		if !b.TryBegin(bob) {
			t.Fatal("one client has kept another from the last turn")
		}
		third := begin(func() error { return b.Begin(t.Context(), cat) })

		b.End(ann, 0)
		second.has(t, nil)
		third.has(t, errWaiting)
		b.End(bob, 0)
		third.has(t, nil)

		b.End(ann, 0)
		b.End(cat, 0)
		if len(b.clients) > 0 {
			t.Errorf("%d clients are remembered", len(b.clients))
		}
	})
}

func TestARequestWaitsWhileAnswersAreReadAndIsRefusedOnceTheyStandStill(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(4, 100, 100)
		b.TryBegin(ann)
		b.End(ann, 80)
		waiting := begin(func() error { return b.Begin(t.Context(), ann) })
		for range 5 {
			time.Sleep(StallTime - time.Second)
			b.Release(ann, 1)
		}
		waiting.has(t, errWaiting)

		time.Sleep(StallTime)
		waiting.has(t, ErrNoRoom)
		begin(func() error { return b.Begin(t.Context(), ann) }).has(t, ErrNoRoom) // at once

		b.Release(ann, 1)
		begin(func() error { return b.Begin(t.Context(), ann) }).has(t, nil)
	})
}

func TestOneClientNeverUsesUpTheBytesOfAll(t *testing.T) {
	t.Parallel()
	b := NewBudget(4, 100, 100)
	if !b.TryHold(ann, 1000) || b.TryHold(ann, 1) {
		t.Fatal("a client must get one answer of any size, and then none")
	}
	if !b.TryHold(bob, 25) || b.TryHold(cat, 1) || b.TryBegin(cat) {
		t.Fatal("the others must get a quarter, and no more")
	}

	b.Release(ann, 1000)
	b.Release(bob, 25)
	if b.total.bytes != 0 || len(b.clients) > 0 {
		t.Errorf("%d bytes of %d clients remain", b.total.bytes, len(b.clients))
	}
}

func TestTheQueueIsBoundedAndALeavingClientFreesItsPlace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(1, 100, 2)
		b.TryBegin(cat)
		ctx, leave := context.WithCancel(t.Context())
		leaving := begin(func() error { return b.Begin(ctx, ann) })
		begin(func() error { return b.Begin(t.Context(), ann) }).has(t, ErrNoRoom)
		next := begin(func() error { return b.Begin(t.Context(), bob) })
		begin(func() error { return b.Begin(t.Context(), cat) }).has(t, ErrNoRoom)

		leave()
		leaving.has(t, context.Canceled)
		begin(func() error { return b.Begin(t.Context(), ann) }).has(t, errWaiting)
		b.End(cat, 0)
		next.has(t, nil)
	})
}
