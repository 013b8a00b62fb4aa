package writer

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node/archive/progress"
)

// noticeTime is how long a writer may take to notice and repair a loss in an archive of one prefix.
const noticeTime = snapshotsInterval + 2*checkInterval

func TestWheneverTheWriterReportsNoGapARestoreReachesItsHeight(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(4)
	c.Pace = 90 * time.Second
	h, seeds := record(c.GrowTo(36)), uint64(40)
	if testing.Short() {
		seeds = 4
	}

	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			l := &losses{random: rand.New(rand.NewPCG(seed, 3))}
			inWorld(t, h, 4, 2, l.run)
			for _, claim := range l.claims {
				l.restore(claim)
			}
		})
	}
}

// losses deletes and hides objects under a writer whose nodes prune.
type losses struct {
	*world
	random *rand.Rand
	writer *running

	hidden []map[string][]byte
	story  []string // what has happened, for a failure's message
	claims []claim  // which can be tested only outside the fake clock
}

// claim is what a writer has reported, and the objects of that time.
type claim struct {
	status  progress.Status
	objects *archivetest.Bucket
	story   []string
}

func (l *losses) run(w *world) {
	l.world, w.losesObjects = w, true
	if l.random.IntN(2) == 0 {
		w.identity = archivetest.Identity(w.t, "owner")
		w.setAll(func(b *behaviour) { b.private = true })
	}
	if l.random.IntN(4) == 0 {
		w.setAll(func(b *behaviour) { b.first = 3 }) // the archive begins late
	}
	l.writer = w.start()
	w.pass(noticeTime)

	for range 5 {
		for range 1 + l.random.IntN(4) {
			l.disturb()
			w.pass(time.Duration(l.random.IntN(40_000)) * time.Millisecond)
		}
		w.pass(noticeTime)

		status := l.writer.Status()
		l.checkMark(&status)
		l.claims = append(l.claims, claim{status: status, objects: w.bucket.clone(), story: slices.Clone(l.story)})
	}
}

func (l *losses) note(format string, values ...any) {
	l.story = append(l.story, fmt.Sprintf(format, values...))
}

func (l *losses) disturb() {
	switch l.random.IntN(10) {
	case 0, 1:
		l.takeSome("delete")
	case 2, 3:
		l.hidden = append(l.hidden, l.takeSome("hide"))
	case 4:
		l.show()
	case 5, 6, 7:
		l.prune()
	case 8:
		down := l.random.IntN(2) == 0
		l.note("n1 down: %t", down)
		l.nodes[1].set(func(b *behaviour) { b.down = down })
	case 9:
		l.note("restart")
		_ = l.writer.stop()
		status := l.writer.Status()
		l.cfg.Reported, l.cfg.LowestFirstHeight = status.Mark(), status.LowestFirstHeight
		l.writer = l.start()
	}
}

// takeSome removes one object, all of them, or the first or last ones in the order of their names.
func (l *losses) takeSome(verb string) map[string][]byte {
	names := slices.Sorted(maps.Keys(l.bucket.clone().Objects))
	if len(names) == 0 {
		return nil
	}
	i := l.random.IntN(len(names))
	names = [][]string{names[i : i+1], names[i : i+1], names[i:min(i+3, len(names))], names[:i], names[i:], names}[l.random.IntN(6)]

	taken := map[string][]byte{}
	for _, name := range names {
		maps.Copy(taken, l.bucket.take(name))
	}
	l.note("%s %d objects from position %d", verb, len(taken), i)
	return taken
}

// show brings back hidden objects, sometimes in place of all others, as a volume that is mounted again does.
func (l *losses) show() {
	if len(l.hidden) == 0 {
		return
	}
	isExchange := l.random.IntN(3) == 0
	l.note("show, and drop the rest: %t", isExchange)
	if isExchange {
		l.bucket.take("")
	}
	l.bucket.give(l.hidden[0])
	l.hidden = l.hidden[1:]
}

// prune lets nodes remove blocks below the writer's mark, or beyond it as on a full disk.
func (l *losses) prune() {
	status := l.writer.Status()
	limit := status.Mark().Height
	if l.random.IntN(4) == 0 {
		limit = status.Height
	}
	l.setAll(func(b *behaviour) {
		b.first = max(b.first, limit-min(limit, l.random.Uint64N(6)))
		l.note("prune below %d", b.first)
	})
}

// checkMark fails the test if nodes may prune a block that only they have, or must keep blocks without need.
func (l *losses) checkMark(s *progress.Status) {
	stored := map[uint64]bool{}
	for segment, err := range l.archive().Segments(l.t.Context(), 1) {
		if err != nil {
			l.t.Fatal(err)
		}
		for height := segment.First; height <= segment.Last; height++ {
			stored[height] = true
		}
	}

	// An archive that began late owes no block up to its base.
	begins := uint64(1)
	snapshots, err := l.archive().Snapshots(l.t.Context())
	if err != nil {
		l.t.Fatal(err)
	}
	for _, snapshot := range snapshots {
		if snapshot.Base && !slices.ContainsFunc(slices.Collect(maps.Keys(stored)), func(h uint64) bool { return h < snapshot.Height }) {
			begins = snapshot.Height + 1
		}
	}

	for height := max(begins, min(l.nodes[0].first, l.nodes[1].first)); height <= s.Mark().Height; height++ {
		if !stored[height] {
			l.t.Errorf("the mark %s passes block %d, which only nodes have; %q", s.Archived(), height, l.story)
		}
	}
	if !l.nodes[1].down && (s.Mark().Height != s.Height || s.FirstHeight == 0 || s.Problem != "") {
		l.t.Errorf("the writer has not recovered although all nodes answer: %+v; %q", s, l.story)
	}
}

// restore executes the objects of a claim. After a gap, the newest snapshot must lead to the reported height.
func (l *losses) restore(c claim) {
	if c.status.Height == 0 || c.status.Gap != nil && c.status.FirstHeight == 0 {
		return
	}
	l.bucket.Bucket = c.objects
	cfg := replay.Config{Archive: l.archive(), MinHeight: c.status.Height}
	if c.status.Gap != nil {
		cfg.Since = replay.Latest
	}
	if _, err := replay.Restore(l.t.Context(), cfg, filepath.Join(l.t.TempDir(), "db")); err != nil {
		l.t.Errorf("%v, with the segments %s and %+v; %q", err, l.segments(), c.status, c.story)
	}
}
