package wal_test

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/sim/disk"
	"github.com/posnet/posnet/node/wal"
)

// ledger is what the writer of a log may expect after a crash: one of the states from the last durable one on.
type ledger struct {
	states  [][]wal.Record
	durable int
}

func (m *ledger) last() []wal.Record { return m.states[len(m.states)-1] }

// step is one call of a log and what it does to its contents.
type step struct {
	call     func(*wal.Log) error
	appends  []wal.Record
	replaces bool // forget all before
	syncs    bool
}

func appends(recs ...wal.Record) step {
	return step{call: func(l *wal.Log) error { return l.Append(recs...) }, appends: recs}
}

func truncates() step { return step{call: (*wal.Log).Truncate, replaces: true} }

func rotates(recs ...wal.Record) step {
	return step{call: func(l *wal.Log) error { return l.Rotate(recs...) }, appends: recs, replaces: true, syncs: true}
}

func syncs() step { return step{call: (*wal.Log).Sync, syncs: true} }

// do makes the call. While it runs, and forever if it poisons the log, a crash may leave any part of it; if it fails in
// another way it has changed nothing.
func (m *ledger) do(l *wal.Log, s step) error {
	before := len(m.states)
	if s.replaces {
		m.states = append(m.states, s.appends)
	} else {
		for _, r := range s.appends {
			m.states = append(m.states, append(slices.Clone(m.last()), r))
		}
	}
	err := s.call(l)
	switch {
	case err == nil && s.syncs:
		m.durable = len(m.states) - 1
	case err != nil && !errors.Is(err, wal.ErrFailed):
		m.states = m.states[:before]
	}
	return err
}

// check opens the log on a disk a crash left and complains unless it holds a state the writer may expect, durably, and
// takes records again.
func (m *ledger) check(d *disk.Disk, o wal.Options) error {
	l, got, err := wal.OpenFile(d, path, o)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(m.states[m.durable:], func(s []wal.Record) bool { return same(s, got) }) {
		return fmt.Errorf("recovered %q, want a state between %q and %q", show(got), show(m.states[m.durable]), show(m.last()))
	}
	want := append(slices.Clone(got), rec(200, "after the crash"))
	if err := errors.Join(l.Append(want[len(got)]), l.Sync()); err != nil {
		return err
	}
	_, again, err := wal.OpenFile(d.Crash(disk.All()), path, o)
	if err != nil || !same(again, want) {
		return fmt.Errorf("one record later and after a second crash: %q, %w, want %q", show(again), err, show(want))
	}
	return nil
}

// script has every way a log is written: batches, records longer than a disk block, growth, truncation, rotation.
var script = []step{
	appends(rec(1, "one")),
	syncs(),
	appends(rec(1, "two"), rec(2, "three"), rec(3, strings.Repeat("t", 1900))),
	appends(rec(4, strings.Repeat("f", 1500))),
	syncs(),
	appends(rec(5, "unsynced")),
	truncates(),
	appends(rec(7, "next height")),
	truncates(),
	appends(rec(8, "small")),
	truncates(),
	syncs(),
	appends(rec(9, strings.Repeat("n", 1999))),
	rotates(rec(10, "x"), rec(11, "y")),
	appends(rec(12, "end")),
}

func (m *ledger) play(l *wal.Log) error {
	for _, s := range script {
		if err := m.do(l, s); err != nil {
			return err
		}
	}
	return nil
}

func TestAfterACrashAtAnyWriteTheLogHoldsWhatWasPromised(t *testing.T) {
	t.Parallel()
	d, m := disk.New(), &ledger{states: [][]wal.Record{nil}}
	points, created := 0, false
	d.Watch(disktest.BeforeEach(func(n int, op disk.Op) error {
		if !created {
			return nil
		}
		for _, loss := range disktest.Losses(uint64(n), 6) {
			if err := m.check(d.Crash(loss), small); err != nil {
				t.Errorf("crash before operation %d (%v on %s), %s: %v", n, op.Kind, op.Path, disktest.Describe(loss), err)
			}
			points++
		}
		return nil
	}))
	l := create(t, d, small)
	created = true
	must(t, m.play(l))
	if points < 100 {
		t.Errorf("only %d crashes were tried", points)
	}
}

func TestACrashWhileTheLogIsMadeLeavesNoneOrAWholeOne(t *testing.T) {
	t.Parallel()
	d, none, whole := disk.New(), 0, 0
	check := func(where string, seed uint64) {
		for _, loss := range disktest.Losses(seed, 4) {
			_, recs, err := wal.OpenFile(d.Crash(loss), path, small)
			switch {
			case errors.Is(err, fs.ErrNotExist):
				none++
			case err == nil && same(recs, []wal.Record{rec(1, "born with")}):
				whole++
			default:
				t.Errorf("crash %s, %s: %q, %v", where, disktest.Describe(loss), show(recs), err)
			}
		}
	}
	d.Watch(disktest.BeforeEach(func(n int, op disk.Op) error {
		check(fmt.Sprintf("before operation %d (%v on %s)", n, op.Kind, op.Path), uint64(n))
		return nil
	}))
	must(t, wal.Create(d, path, small, rec(1, "born with")))
	if none == 0 {
		t.Error("no crash came before the log was there")
	}
	whole = 0
	if check("after it was made", 1); whole != 6 {
		t.Errorf("%d of 6 disks have the log after Create returned", whole)
	}
}

func TestTheConsensusLogAndItsDirectoryAreDurableWhenOpenReturns(t *testing.T) {
	t.Parallel()
	d := disk.New()
	l, _, err := wal.Open(d, "wal", 0)
	must(t, err)
	must(t, l.Append(rec(1, "vote")))
	must(t, l.Sync())
	_, recs, err := wal.Open(d.Crash(disk.All()), "wal", 0)
	if err != nil || !same(recs, []wal.Record{rec(1, "vote")}) {
		t.Errorf("after a crash: %q, %v, want the synced record", show(recs), err)
	}
}

// Two ends: first the process dies and the machine does not, so that the next process sees names and data that were never
// synced and acts on them; then the machine dies.
func TestWhatWasRecoveredAfterAKillOutlivesAPowerLoss(t *testing.T) {
	t.Parallel()
	killed := errors.New("killed")
	for killAt, ran := 0, true; ran; killAt++ {
		d := disk.New()
		must(t, wal.Create(d, path, small))
		ran = false
		d.Watch(disktest.BeforeEach(func(n int, op disk.Op) error {
			if n >= killAt {
				ran = true
				return killed
			}
			return nil
		}))
		if l, _, err := wal.OpenFile(d, path, small); err == nil {
			_ = (&ledger{states: [][]wal.Record{nil}}).play(l)
		}
		d.Watch(nil)
		l, recovered := open(t, d, small)
		_, again := open(t, d.Crash(disk.All()), small)
		if !same(again, recovered) {
			t.Errorf("killed at operation %d: recovered %q, after a power loss %q", killAt, show(recovered), show(again))
		}
		must(t, l.Append(rec(1, "more")))
		must(t, l.Sync())
		_, again = open(t, d.Crash(disk.All()), small)
		if want := append(recovered, rec(1, "more")); !same(again, want) {
			t.Errorf("killed at operation %d: %q after a synced record and a power loss, want %q", killAt, show(again), show(want))
		}
	}
}

func TestEveryFailingOperationPoisonsTheLogOrChangesNothing(t *testing.T) {
	t.Parallel()
	for _, fault := range []error{syscall.EIO, syscall.ENOSPC} {
		for failAt, ran := 0, true; ran; failAt++ {
			d, m := disk.New(), &ledger{states: [][]wal.Record{nil}}
			must(t, wal.Create(d, path, small))
			ran = false
			d.Watch(disktest.BeforeEach(func(n int, op disk.Op) error {
				if n != failAt {
					return nil
				}
				ran = true
				return fault
			}))
			l, _, err := wal.OpenFile(d, path, small)
			if err != nil {
				continue // refused to start, nothing promised
			}
			err = m.play(l)
			switch {
			case err == nil: // a failure without consequences, such as reserving space with EIO
			case errors.Is(err, wal.ErrNoSpace):
				if !errors.Is(err, syscall.ENOSPC) {
					t.Errorf("%v at operation %d: %v", fault, failAt, err)
				}
				if err := m.do(l, appends(rec(13, "room again"))); err != nil {
					t.Errorf("%v at operation %d: the log does not continue when there is space: %v", fault, failAt, err)
				}
			case errors.Is(err, wal.ErrFailed):
				for name, again := range map[string]error{
					"append": l.Append(rec(1, "x")), "sync": l.Sync(), "truncate": l.Truncate(), "rotate": l.Rotate(), "close": l.Close(),
				} {
					if !errors.Is(again, wal.ErrFailed) || !errors.Is(again, fault) {
						t.Errorf("%v at operation %d: %s afterwards: %v, want the same failure", fault, failAt, name, again)
					}
				}
			default:
				t.Errorf("%v at operation %d: %v, want ErrFailed or ErrNoSpace", fault, failAt, err)
			}
			for _, loss := range disktest.Losses(uint64(failAt), 2) {
				if err := m.check(d.Crash(loss), small); err != nil {
					t.Errorf("%v at operation %d, %s: %v", fault, failAt, disktest.Describe(loss), err)
				}
			}
		}
	}
}

func TestASyncThatFailedOnceIsNeverTriedAgain(t *testing.T) {
	t.Parallel()
	d := disk.New()
	must(t, wal.Create(d, path, small))
	l, _ := open(t, d, small)
	syncs := 0
	d.Watch(disktest.BeforeEach(func(_ int, op disk.Op) error {
		if op.Kind == disk.Sync {
			if syncs++; syncs == 1 {
				return syscall.EIO
			}
		}
		return nil
	}))
	must(t, l.Append(rec(1, "x")))
	first := l.Sync()
	if !errors.Is(first, wal.ErrFailed) || !errors.Is(first, syscall.EIO) {
		t.Fatalf("sync: %v, want ErrFailed for EIO", first)
	}
	if second := l.Sync(); second != first || syncs != 1 {
		t.Errorf("second sync: %v after %d syncs of the file, want the first error again and one sync", second, syncs)
	}
}

func TestAnyHistoryOfWritesAndCrashesIsRecovered(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		d, m := disk.New(), &ledger{states: [][]wal.Record{nil}}
		check := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		check(wal.Create(d, path, small))
		l, _, err := wal.OpenFile(d, path, small)
		check(err)
		draw := func() []wal.Record {
			return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) wal.Record {
				return rec(rapid.ByteMin(1).Draw(t, "type"), strings.Repeat("z", rapid.IntRange(0, 700).Draw(t, "size")))
			}), 0, 3).Draw(t, "records")
		}
		do := func(s step) {
			if err := m.do(l, s); err != nil && !errors.Is(err, wal.ErrFull) {
				t.Fatal(err)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"append":   func(*rapid.T) { do(appends(draw()...)) },
			"sync":     func(*rapid.T) { do(syncs()) },
			"truncate": func(*rapid.T) { do(truncates()) },
			"rotate":   func(*rapid.T) { do(rotates(draw()...)) },
			"crash": func(t *rapid.T) {
				loss := disktest.Losses(rapid.Uint64().Draw(t, "seed"), 1)[rapid.IntRange(0, 2).Draw(t, "loss")]
				var got []wal.Record
				d = d.Crash(loss)
				l, got, err = wal.OpenFile(d, path, small)
				check(err)
				if !slices.ContainsFunc(m.states[m.durable:], func(s []wal.Record) bool { return same(s, got) }) {
					t.Fatalf("%s: recovered %q, want a state between %q and %q", disktest.Describe(loss), show(got), show(m.states[m.durable]), show(m.last()))
				}
				m.states, m.durable = [][]wal.Record{got}, 0
			},
		})
	})
}
