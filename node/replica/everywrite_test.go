package replica_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/sim/disk"
)

// TestACrashAtEveryWrite plays the scenarios on a disk and, at every operation
// that changes it, tries every crash: before it, in the middle of it, after it,
// with all of what was not synced lost, with some, with nothing (the process
// dies alone). Each leaves a disk on which the validator starts again and receives
// the messages of the others; see survives.
//
// The crashes are tried where they happen, inside of the operation, so every
// one of the run is met, whichever of Pebble's goroutines makes it and whenever:
// nothing has to be numbered the same in two runs. A disk that is the same to
// the last byte as one that was tried in the same state of the world is counted
// and not tried again. With -short a sample is tried; POSNET_CRASH_SEED asks for
// another one.
func TestACrashAtEveryWrite(t *testing.T) {
	t.Parallel()
	four, err := amongFour()
	must(t, err)
	for _, s := range []scenario{alone(), four} {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			(&trial{t: t, scenario: s, seed: crashSeed(t), done: map[string]bool{}, table: tally{}}).run()
		})
	}
}

// crashSeed is what a sample is drawn with.
func crashSeed(t *testing.T) uint64 {
	seed := uint64(1)
	if s := os.Getenv("POSNET_CRASH_SEED"); s != "" {
		var err error
		seed, err = strconv.ParseUint(s, 10, 64)
		must(t, err)
	}
	return seed
}

// bulk is how many transfers are in a block of a scenario: enough for the database
// to write tables.
const bulk = 16

// sample is how few of the crashes are tried with -short: one in this many.
const sample = 60

type trial struct {
	t        *testing.T
	scenario scenario
	seed     uint64
	w        *recorder
	disk     *disk.Disk

	done  map[string]bool // disks tried in their state of the world
	table tally
	n     uint64 // crashes so far
}

func (x *trial) run() {
	x.disk, x.w = disk.New(), x.scenario.recorder()
	must(x.t, prepare(x.disk))
	x.disk.Watch(watchAll(x.crash))
	m, err := bootInto(x.scenario.genesis, x.disk, x.w, true)
	must(x.t, err)
	m.bulk = bulk
	must(x.t, x.scenario.play(m))
	must(x.t, m.close())
	x.disk.Watch(nil)
	must(x.t, x.scenario.check(m))
	if len(x.w.violations) > 0 {
		x.t.Error(x.w.violations)
	}
	x.t.Logf("seed %d\n%s", x.seed, x.table)
	for kind, c := range x.table {
		if c.tried == 0 {
			x.t.Errorf("no crash was tried at a %s", kind)
		}
	}
	x.mustHave("sign-state: rename", "consensus log: rename", "database log: sync", "tables: write", "manifest: write", "names: sync-dir")
}

// watchAll has see called before, in the middle of and after every operation that changes a disk.
func watchAll(see func(at string, op disk.Op)) *disk.Watcher {
	w := disktest.BeforeEach(func(_ int, op disk.Op) error { see("before", op); return nil })
	w.Half = func(op disk.Op) { see("in the middle of", op) }
	w.After = func(op disk.Op) { see("after", op) }
	return w
}

// mustHave fails unless the scenario had operations of these kinds.
func (x *trial) mustHave(kinds ...string) {
	for _, k := range kinds {
		if x.table[k] == nil {
			x.t.Errorf("the scenario has no operation %q", k)
		}
	}
}

// crash tries the crashes at one moment of an operation. Only one goroutine is
// here at a time: the disk sees to that.
func (x *trial) crash(at string, op disk.Op) {
	kind := kindOf(op)
	row := x.table[kind]
	if row == nil {
		row = &count{}
		x.table[kind] = row
	}
	if at == "before" {
		row.operations++
	}
	for _, loss := range disktest.Losses(x.seed+x.n, 1) {
		x.n++
		row.crashes++
		if testing.Short() && row.tried > 0 && rand.New(rand.NewPCG(x.seed, x.n)).IntN(sample) != 0 {
			continue
		}
		left, w := x.disk.Crash(loss), x.w.fork()
		key := fmt.Sprint(fingerprint(left), w.progress())
		if x.done[key] {
			row.same++
			row.tried++
			continue
		}
		x.done[key] = true
		row.tried++
		again := 0 // crashes that follow in the lives after this one
		if x.n%5 == 0 {
			again = 2
		}
		if err := x.survives(left, w, again, x.n); err != nil {
			x.t.Errorf("seed %d, crash %d, %s %v of %s, %v: %v", x.seed, x.n, at, op.Kind, op.Path, disktest.Describe(loss), err)
		}
	}
}

// progress tells states of one scenario apart.
func (w *recorder) progress() string {
	frames, height := 0, uint64(0)
	if w.peers != nil {
		frames, height = len(w.peers.frames), w.peers.height
	}
	return fmt.Sprint(len(w.slots), w.decided, len(w.blocks), frames, height)
}

// survives starts the validator on what a crash left. It must not contradict
// anything that it ever released nor vote against what it is locked on, be at a height that was acknowledged or was
// under way, have every final block and a state whose root is the block's,
// decide two more heights, and vote in them. With again > 0 another crash is
// taken somewhere in that life, and survived as well.
func (x *trial) survives(on *disk.Disk, w *recorder, again int, seed uint64) error {
	var next *disk.Disk
	var then *recorder
	if again > 0 {
		rng := rand.New(rand.NewPCG(x.seed, seed))
		left := rng.IntN(60)
		loss := disktest.Losses(seed, 1)[rng.IntN(3)]
		on.Watch(watchAll(func(string, disk.Op) {
			if left--; left == 0 {
				next, then = on.Crash(loss), w.fork()
			}
		}))
	}
	if err := x.goesOn(on, w); err != nil {
		return err
	}
	on.Watch(nil) // and waits until nobody is in it
	if next == nil {
		return nil
	}
	if err := x.survives(next, then, again-1, seed*7+1); err != nil {
		return fmt.Errorf("after another crash: %w", err)
	}
	return nil
}

func (x *trial) goesOn(on *disk.Disk, w *recorder) (err error) {
	acked := w.decided
	m, err := bootInto(x.scenario.genesis, on, w, true)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.close()) }()
	at := m.height()
	if at < acked || at > acked+1 {
		return fmt.Errorf("it is at height %d, block %d was acknowledged", at, acked)
	}
	w.found(at)
	if err := rooted(m); err != nil {
		return err
	}
	target := acked + 2
	if w.peers != nil {
		w.peers.trap = true
		target = max(target, w.peers.height+1)
		err = w.peers.finish(m, target)
	} else {
		err = m.reach(target)
	}
	if err != nil {
		return fmt.Errorf("it does not go on: %w", err)
	}
	if m.halted != "" {
		return fmt.Errorf("it stopped voting: %s", m.halted)
	}
	for h, hash := range w.blocks {
		if there, err := m.store.HeightOf(hash); h <= m.height() && (err != nil || there != h) {
			return fmt.Errorf("block %s was made final at height %d: the store has it at %d (%w)", hash.Short(), h, there, err)
		}
	}
	if len(w.violations) > 0 {
		return errors.New(strings.Join(w.violations, "; "))
	}
	return errors.Join(rooted(m), w.votedLast(m.height()))
}

// rooted checks that what a store has as the state after its tip is what the
// block at the tip says, value by value for those that every block changes.
func rooted(m *machine) error {
	at := m.height()
	root := m.store.Root()
	if at > 0 {
		raw, err := m.store.Block(at)
		if err != nil {
			return err
		}
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		if err != nil {
			return err
		}
		if block.Header.State != root {
			return fmt.Errorf("the state root of height %d is %s, its block says %s", at, root.Short(), block.Header.State.Short())
		}
	}
	for _, key := range [][]byte{ledger.SystemKey(), ledger.SetsKey(), ledger.AccountKey(faucet.Public()), ledger.ValidatorKey(account.Public())} {
		value, err := m.store.State(key)
		if err != nil {
			return fmt.Errorf("read %q of height %d: %w", key, at, err)
		}
		view, err := m.store.ViewProving(key)
		if err != nil {
			return err
		}
		proof, err := view.Prove(key)
		view.Close()
		if err != nil {
			return err
		}
		if err := tree.VerifyInclusion(root, ledger.TreeKey(key), sha256.Sum256(value), proof); err != nil {
			return fmt.Errorf("%q of height %d is not what the state root covers: %w", key, at, err)
		}
	}
	return nil
}

var fingerprints = maphash.MakeSeed()

// fingerprint is equal for disks with the same files, now and after a crash that loses all.
func fingerprint(d *disk.Disk) uint64 {
	var h maphash.Hash
	h.SetSeed(fingerprints)
	var add func(d *disk.Disk, dir string)
	add = func(d *disk.Disk, dir string) {
		names, err := d.List(dir)
		if err != nil {
			panic(err)
		}
		maphash.WriteComparable(&h, len(names))
		for _, name := range names {
			_, _ = h.WriteString(name)
			f, err := d.Open(path.Join(dir, name))
			if err != nil {
				panic(err)
			}
			if info, err := f.Stat(); err == nil && info.IsDir() {
				add(d, path.Join(dir, name))
			} else if n, err := io.Copy(&h, f); err == nil {
				maphash.WriteComparable(&h, n)
			}
		}
	}
	add(d, "")
	add(d.Crash(disk.All()), "")
	return h.Sum64()
}

// kindOf is what an operation does, and to which kind of file.
func kindOf(op disk.Op) string { return class(op.Path) + ": " + op.Kind.String() }

// class is what a file is for.
func class(name string) string {
	base := path.Base(name)
	switch {
	case strings.HasPrefix(base, "sign-state"):
		return "sign-state"
	case strings.HasPrefix(base, "consensus.wal"):
		return "consensus log"
	case strings.HasPrefix(base, "MANIFEST"):
		return "manifest"
	case strings.HasSuffix(base, ".log"):
		return "database log"
	case strings.HasSuffix(base, ".sst"), strings.HasSuffix(base, ".blob"):
		return "tables"
	case strings.HasPrefix(base, "OPTIONS"), strings.HasPrefix(base, "temporary"):
		return "options"
	case strings.HasPrefix(base, "marker."):
		return "marker"
	}
	return "names"
}

// tally counts by kind of file and operation.
type tally map[string]*count

type count struct{ operations, crashes, tried, same int }

func (y tally) String() string {
	var b strings.Builder
	format := "%-26s %10s %10s %10s %10s\n"
	fmt.Fprintf(&b, format, "file: operation", "operations", "crashes", "tried", "same disk")
	sum := count{}
	line := func(name string, r *count) {
		fmt.Fprintf(&b, format, name, strconv.Itoa(r.operations), strconv.Itoa(r.crashes), strconv.Itoa(r.tried), strconv.Itoa(r.same))
	}
	for _, name := range slices.Sorted(maps.Keys(y)) {
		r := y[name]
		line(name, r)
		sum.operations, sum.crashes, sum.tried, sum.same = sum.operations+r.operations, sum.crashes+r.crashes, sum.tried+r.tried, sum.same+r.same
	}
	line("all", &sum)
	return b.String()
}
