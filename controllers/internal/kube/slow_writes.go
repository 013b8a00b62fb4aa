package kube

import (
	"errors"
	"time"
)

// A silent webhook with failurePolicy Ignore holds each write too, and then lets it pass. So a reconcile makes one slow write,
// postpones the others, writes the status, and is queued again. Writes that come back all the time must not take every
// turn: one that was slow waits until no other is left, and the urgent ones get every second turn.

// ErrPostponed is the error of a write that was not made, because another has had this reconcile's turn.
var ErrPostponed = errors.New("the API server takes seconds for each write, as with a webhook that does not answer, " +
	"so the operator makes them one by one")

// turns decides which write of a network is next while writes are slow. A write is named as in [timeouts].
type turns struct {
	served map[string]bool // the ordinary writes that were slow, since the last reconcile that had no slow one

	// The following fields are about the present reconcile.
	onlyUrgent      bool // its turn is for an urgent write
	taken           bool // a write was slow
	takenByUrgent   bool
	postponed       bool
	urgentPostponed bool
}

func (t *turns) beginReconcile() {
	next := turns{onlyUrgent: t.urgentPostponed && !t.takenByUrgent}
	if t.taken || t.onlyUrgent {
		next.served = t.served
	}
	*t = next
}

// take makes a write, or returns [ErrPostponed].
func (t *turns) take(write string, isUrgent bool, now func() time.Time, do func() error) error {
	if t.taken || (!isUrgent && (t.onlyUrgent || t.served[write])) {
		t.postponed = true
		t.urgentPostponed = t.urgentPostponed || isUrgent
		return ErrPostponed
	}

	began := now()
	err := do()
	if Classify(err) == ClassFailed || now().Sub(began) < shortestTimeout {
		return err // a write that has timed out is a case for [timeouts]
	}

	t.taken, t.takenByUrgent = true, isUrgent
	if t.served == nil {
		t.served = map[string]bool{}
	}
	t.served[write] = true
	return err
}

// HasPostponed reports whether a write of this reconcile has returned [ErrPostponed].
func (m *Memory) HasPostponed() bool { return m.turns.postponed }

// Urgent returns the same access, for writes that must not wait behind the others while all are slow.
func (k *Objects) Urgent() *Objects {
	urgent := *k
	urgent.isUrgent = true
	return &urgent
}

// gate makes a write, unless it has to wait for a timeout or for its turn.
func (k *Objects) gate(write string, do func() error) error {
	m := k.Memory
	return m.timeouts.try(write, false, k.Now, func() error { return m.turns.take(write, k.isUrgent, k.Now, do) })
}
