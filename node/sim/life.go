package sim

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/sim/disk"
)

// Crash ends a process at once: between two events, or within one, at an operation of its disk. The rest of the event then has no
// effect: nothing is sent or written. The disk loses what l specifies, and the node starts again after some milliseconds.
func (n *Node) Crash(l disk.Loss, down uint64) {
	if n.crashed != nil || !n.up && n.inEvents == 0 {
		return
	}
	n.note('c', n.Index)
	n.Logf("%s crashes at height %d", n.Name, n.Height)
	n.result.Crashes++
	n.crashed, n.downFor = n.Disk.Crash(n.withWholeDatabase(l)), down
	if n.inEvents == 0 {
		n.finishCrash()
	}
}

// withWholeDatabase makes a crash lose all or nothing of what the database has not synced. How far the database's goroutines have come at
// this instant does not follow from the seed; what it recovers after losing all or nothing does.
func (n *Node) withWholeDatabase(l disk.Loss) disk.Loss {
	if l.Process {
		return l
	}
	keep := l.Data != nil && n.random.IntN(2) == 0
	database := func(p string) bool { return p == "db" || strings.HasPrefix(p, "db/") }
	return disk.Loss{
		Data: func(p string, size int) disk.Fate {
			if database(p) || l.Data == nil {
				return disk.Fate{Kept: keep}
			}
			return l.Data(p, size)
		},
		Name: func(dir string) bool {
			if database(dir) {
				return keep
			}
			return l.Name != nil && l.Name(dir)
		},
		Sector: l.Sector,
	}
}

// finishCrash closes what the crashed process had open, and plans the next start.
func (n *Node) finishCrash() {
	n.Disk.Watch(nil)
	n.release()
	n.Disk, n.crashed = n.crashed, nil
	n.After(n.downFor, n.restart)
}

// release closes what a process had open. After a crash it writes to a disk that nothing reads again.
func (n *Node) release() {
	n.up = false
	n.life++
	n.claims = map[string]uint64{}
	_ = n.Replica.Close()
	_ = n.signer.Close()
	_ = n.Store.Close()
}

// Stop ends a process as SIGTERM does, which closes its connections. It starts again after some milliseconds.
func (n *Node) Stop(down uint64) {
	if !n.Up() {
		return
	}
	n.note('s', n.Index)
	n.Logf("%s is stopped at height %d", n.Name, n.Height)
	n.release()
	for _, peer := range n.peers() {
		peer.NoticeClose(n)
	}
	n.After(down, n.restart)
}

func (n *Node) restart() {
	if n.up || n.Gone {
		return
	}
	n.Logf("%s starts", n.Name)
	for _, fn := range n.onStart {
		fn()
	}
	err := n.openInEvent()
	switch {
	case err == nil:
	case n.MayFail || n.Gone || n.crashed != nil || slices.ContainsFunc(n.StartErrors, func(cause error) bool { return errors.Is(err, cause) }):
		n.Logf("%s cannot start: %v", n.Name, err)
		if n.crashed == nil {
			n.crashed = n.Disk.Crash(disk.None()) // the process ends, with files still open
		}
		n.Disk.Watch(nil)
		n.Disk, n.crashed = n.crashed, nil
		n.After(1000, n.restart)
	default:
		n.ReportViolation("%s does not start: %v", n.Name, err)
	}
}

// openInEvent opens the node in an event of its own.
func (n *Node) openInEvent() error {
	n.inEvents, n.Opening = n.inEvents+1, true
	err := n.open()
	n.inEvents, n.Opening = n.inEvents-1, false
	if err == nil {
		n.afterEvent()
	}
	return err
}

// OnStart calls fn now and before every start of the process.
func (n *Node) OnStart(fn func()) {
	n.onStart = append(n.onStart, fn)
	fn()
}

// Freeze pauses a process, which does not notice: a paused machine.
func (n *Node) Freeze(ms uint64) { n.frozen = max(n.frozen, n.Now+ms) }

// Runs reports whether the process is up, and not frozen.
func (n *Node) Runs() bool { return n.Up() && n.frozen <= n.Now }

// Lag makes the current event take some milliseconds longer: a slow disk.
func (n *Node) Lag(ms uint64) { n.lag += ms }

// MarkImpaired counts a node's stake as faulty: for a while it may be as good as down. All promises still cover it. It reports false, and
// changes nothing, if a third of the stake would then be faulty.
func (n *Node) MarkImpaired() bool {
	if !n.distrusted && (3*(n.faultyStake+n.Weight()) < n.leastStake() || n.cfg.OutOfBounds) {
		n.faultyStake += n.Weight()
		n.distrusted = true
	}
	return n.distrusted
}

// MarkMisoperated allows a node to contradict itself or stop voting, because its operator did what is forbidden. Otherwise it is like
// [Node.MarkImpaired].
func (n *Node) MarkMisoperated() bool {
	ok := n.MarkImpaired()
	n.misoperated = n.misoperated || ok
	return ok
}

// Corrupt makes a node Byzantine. Otherwise it is like [Node.MarkImpaired].
func (n *Node) Corrupt() bool {
	if !n.Byzantine && n.MarkImpaired() {
		n.Logf("%s is Byzantine from the beginning", n.Name)
		n.Byzantine = true
	}
	return n.Byzantine
}

// CorruptSome makes random validators Byzantine, at least one if the stakes allow it, and returns them.
func (s *Simulation) CorruptSome(r *rand.Rand) (out []*Node) {
	all := s.Validators()
	most := 1 + r.IntN(max(1, len(all)/3))
	for _, i := range r.Perm(len(all)) {
		if len(out) < most && all[i].Corrupt() {
			out = append(out, all[i])
		}
	}
	return out
}

func (n *Node) heal() {
	n.Skew, n.ClockStoppedAt, n.frozen = 0, 0, min(n.frozen, n.Now)
	n.busy = min(n.busy, n.Now)
	n.continueAfterPause(n.life)
	n.Disk.Watch(nil)
	n.onStart = nil
	n.MayFail, n.StartErrors, n.watches = false, nil, nil
	n.Disk.SetFree(disk.Size)
}

// StartDuplicate starts a second process with the same keys on a copy of the disk, as after restoring a volume that is in use, or
// replacing a pod that still runs.
func (n *Node) StartDuplicate() (*Node, error) {
	n.twins++
	t := &Node{
		Simulation: n.Simulation, Index: len(n.Nodes), Name: n.Name + strings.Repeat("'", n.twins), Disk: n.Disk.Copy(), claims: map[string]uint64{},
		Account: n.Account, Consensus: n.Consensus, VRF: n.VRF, Peer: n.Peer, public: n.public, twinOf: n,
		distrusted: n.distrusted, misoperated: n.misoperated, Byzantine: n.Byzantine, Height: n.Height, MayFail: n.MayFail,
	}
	n.add(t)
	n.Logf("%s starts alongside %s", t.Name, n.Name)
	return t, t.openInEvent()
}

// Image is a snapshot of the volume.
func (n *Node) Image() *disk.Disk { return n.Disk.Crash(disk.None()) }

// Restore replaces the disk by a copy of an image, and starts the node on it.
func (n *Node) Restore(image *disk.Disk, down uint64) {
	if n.Up() {
		n.release()
	}
	n.Logf("%s gets an old volume", n.Name)
	n.Disk, n.Height = image.Copy(), 0
	n.After(down, n.restart)
}

// WatchDisk calls the functions of w for the operations of a node's disk, now and after every restart, until the faults end.
// They see what happens in an order that follows from the seed: every operation of the sign-state and of the consensus log, and
// each sync of the database's log, which is a commit. The rest of the database works on goroutines of its own. Before and After may
// crash the node, or delay it with [Node.Lag]. If several watchers fail an operation, the first error counts.
func (n *Node) WatchDisk(w disk.Watcher) {
	n.watches = append(n.watches, w)
	if len(n.watches) > 1 {
		return // the first has installed the functions below, which call all
	}
	n.OnStart(func() {
		if n.Faulty {
			n.Disk.Watch(&disk.Watcher{Before: n.before, After: n.after, Damage: n.damage})
		}
	})
}

func (n *Node) before(op disk.Op) error {
	for _, w := range n.watchers(op) {
		if w.Before == nil || n.crashed != nil {
			continue
		}
		if err := w.Before(op); err != nil {
			return err
		}
	}
	return nil
}

func (n *Node) after(op disk.Op) {
	for _, w := range n.watchers(op) {
		if w.After != nil && n.crashed == nil {
			w.After(op)
		}
	}
}

func (n *Node) damage(op disk.Op, data []byte) int {
	for _, w := range n.watchers(op) {
		if w.Damage != nil {
			data = data[:min(len(data), w.Damage(op, data))]
		}
	}
	return len(data)
}

// watchers are those that see an operation: none unless its place in the run follows from the seed, and its process runs. The database's
// goroutines get no further than the path.
func (n *Node) watchers(op disk.Op) []disk.Watcher {
	ordered := strings.HasPrefix(op.Path, "wal") || strings.HasPrefix(op.Path, "validator")
	if strings.HasPrefix(op.Path, "db/") {
		ordered = op.Kind == disk.Sync && strings.HasSuffix(op.Path, ".log")
	}
	// No fault is about preallocation, and recorded seeds count operations without it.
	if ordered && op.Kind != disk.Preallocate && n.inEvents > 0 && n.crashed == nil {
		return n.watches
	}
	return nil
}
