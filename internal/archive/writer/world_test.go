package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
)

// requestTimeout is how long a node that hangs holds a request.
const requestTimeout = 10 * time.Second

var (
	errDown    = errors.New("connection refused")
	errRefused = errors.New("access denied")
)

// history is a chain with the state of each height.
type history struct {
	*archivetest.Chain
	states []*archivetest.State // by height
}

func record(c *archivetest.Chain) *history {
	h := &history{Chain: c, states: []*archivetest.State{nil}}
	for height := uint64(1); height <= c.Height(); height++ {
		h.states = append(h.states, c.State(height))
	}
	return h
}

// grown returns a chain with a block each second.
func grown(t *testing.T, height uint64) *history {
	t.Helper()
	return record(archivetest.New(t, "writer").GrowTo(height))
}

// behaviour is what a test can change about a node.
type behaviour struct {
	history     *history
	first, last uint64 // of its blocks; it gets each at the block's time
	down, hangs bool

	private, unsynced, catchingUp bool

	falsify    func(*wire.Blocks) // is given answers with blocks
	noProof    bool
	pinned     uint64        // the height of the state that it offers; 0: its last block
	stateDelay time.Duration // of each request for a chunk
	listing    time.Duration // how long the manifest takes after each request for a new state
}

// fakeNode answers with at most four blocks.
type fakeNode struct {
	name string

	mu sync.Mutex
	behaviour
	pins []time.Time // when it was asked for a new state
}

func (n *fakeNode) set(change func(*behaviour)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change(&n.behaviour)
}

func (n *fakeNode) pinTimes() []time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.pins
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// connect returns the node as it is now.
func (n *fakeNode) connect(ctx context.Context) (behaviour, error) {
	n.mu.Lock()
	b := n.behaviour
	n.mu.Unlock()

	if b.hangs {
		return b, errors.Join(sleep(ctx, requestTimeout), context.DeadlineExceeded)
	}
	if b.down {
		return b, errDown
	}
	for b.last > 0 && b.history.Time(b.last).After(time.Now()) {
		b.last--
	}
	b.first = min(b.first, max(b.last, 1))
	return b, ctx.Err()
}

func (n *fakeNode) Address() string { return n.name }

func (n *fakeNode) Genesis(ctx context.Context) (*chain.Genesis, []byte, error) {
	b, err := n.connect(ctx)
	return b.history.Genesis, nil, err
}

func (n *fakeNode) RawBlocks(ctx context.Context, from uint64) ([]byte, error) {
	b, err := n.connect(ctx)
	if err != nil {
		return nil, err
	}
	answer := wire.Blocks{
		Genesis: b.history.Hash, Private: b.private, Synced: !b.unsynced, CatchingUp: b.catchingUp, First: b.first, Tip: b.last,
	}
	if from < b.first || from > b.last {
		return chain.Encode(&answer), nil
	}

	last := min(b.last, from+3)
	answer.Blocks, answer.Certificate = b.history.Blocks(from, last)
	for _, state := range b.history.states[from : last+1] {
		answer.Sets = append(answer.Sets, state.Set)
	}
	if b.falsify != nil {
		b.falsify(&answer)
	}
	return chain.Encode(&answer), nil
}

func (n *fakeNode) RawState(ctx context.Context, height uint64) ([]byte, error) {
	b, err := n.connect(ctx)
	if err != nil {
		return nil, err
	}
	isNew := height == 0
	if isNew {
		n.mu.Lock()
		n.pins = append(n.pins, time.Now())
		n.mu.Unlock()
		height = cmp.Or(b.pinned, b.last)
	}

	described := b.history.states[height].Described()
	if pins := n.pinTimes(); isNew || time.Since(pins[len(pins)-1]) < b.listing {
		described.Manifest = nil
	}
	if b.noProof {
		described.Proof = nil
	}
	return chain.Encode(described), nil
}

func (n *fakeNode) RawChunk(ctx context.Context, height, index uint64) ([]byte, error) {
	b, err := n.connect(ctx)
	if err != nil {
		return nil, err
	}
	return b.history.states[height].Chunks[index], sleep(ctx, b.stateDelay)
}

// faultyBucket is a bucket in memory whose requests can fail.
type faultyBucket struct {
	*archivetest.Bucket

	mu      sync.Mutex
	written []string
	// onPut, if set, is given the function that stores the object.
	onPut func(name string, store func() error) error
	down  bool
	// writeOnly refuses to read objects, like a bucket that gives a writer only the rights that it needs.
	writeOnly bool
	// cold is a part of the names of the directories that have an object in cold storage; empty: none has.
	cold string
}

func (b *faultyBucket) ColdIn(dir string) string {
	if b.cold == "" || !strings.Contains(dir, b.cold) {
		return ""
	}
	return "object"
}

func (b *faultyBucket) set(down bool, onPut func(name string, store func() error) error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.down, b.onPut = down, onPut
}

func refuseAll(string, func() error) error { return errRefused }

func (b *faultyBucket) Put(ctx context.Context, name string, content []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	store := func() error {
		b.written = append(b.written, name)
		return b.Bucket.Put(ctx, name, content)
	}

	switch {
	case b.down:
		return errDown
	case ctx.Err() != nil:
		return ctx.Err()
	case b.onPut != nil:
		return b.onPut(name, store)
	}
	return store()
}

func (b *faultyBucket) Get(ctx context.Context, name string, limit int) ([]byte, error) {
	if b.writeOnly {
		return nil, errRefused
	}
	return b.Bucket.Get(ctx, name, limit)
}

// take removes the objects whose names have a part, and returns them.
func (b *faultyBucket) take(part string) map[string][]byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := map[string][]byte{}
	for name, content := range b.Objects {
		if strings.Contains(name, part) {
			taken[name] = content
			delete(b.Objects, name)
		}
	}
	return taken
}

// give puts back what take has returned.
func (b *faultyBucket) give(objects map[string][]byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.Copy(b.Objects, objects)
}

func (b *faultyBucket) List(ctx context.Context, dir string) ([]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, errDown
	}
	return b.Bucket.List(ctx, dir)
}

func (b *faultyBucket) ListFrom(ctx context.Context, dir, first string) ([]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, errDown
	}
	return b.Bucket.ListFrom(ctx, dir, first)
}

func (b *faultyBucket) Entries(ctx context.Context, dir string) ([]bucket.Entry, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, errDown
	}
	return b.Bucket.Entries(ctx, dir)
}

// clone returns a bucket with the present objects. A writer may be running.
func (b *faultyBucket) clone() *archivetest.Bucket {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Clone()
}

// listings returns how many there have been. A writer may be running.
func (b *faultyBucket) listings() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Listings
}

// count returns how often an object was stored whose name has a part.
func (b *faultyBucket) count(part string) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, name := range b.written {
		if strings.Contains(name, part) {
			n++
		}
	}
	return n
}

// world is nodes, a bucket and the settings of writers, under a fake clock.
type world struct {
	t       *testing.T
	history *history
	nodes   []*fakeNode
	bucket  *faultyBucket

	identity *age.X25519Identity // nil: writers have no recipient
	cfg      Config
	// losesObjects means that a writer may report a block whose object the test has just removed.
	losesObjects bool
}

// inWorld runs a test from the time of a block on.
func inWorld(t *testing.T, h *history, at uint64, nodes int, test func(*world)) *world {
	t.Helper()
	w := &world{history: h, bucket: &faultyBucket{Bucket: archivetest.NewBucket()}}
	for i := range nodes {
		n := &fakeNode{name: fmt.Sprint("n", i), history: h, first: 1, last: h.Height()}
		w.nodes = append(w.nodes, n)
		w.cfg.Nodes = append(w.cfg.Nodes, n)
	}

	synctest.Test(t, func(t *testing.T) {
		w.t = t
		time.Sleep(time.Until(h.Time(at)))
		test(w)
	})
	w.t = t
	return w
}

func (w *world) setAll(change func(*behaviour)) {
	for _, n := range w.nodes {
		n.set(change)
	}
}

func (w *world) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (w *world) archive() *archive.Archive {
	w.t.Helper()
	cfg := archive.Config{Bucket: w.bucket, Genesis: w.history.Hash, Recoveries: w.history.Recoveries, Strict: true}
	if w.identity != nil {
		cfg.Keys = archive.Keys{Recipients: []age.Recipient{w.identity.Recipient()}, Identities: []age.Identity{w.identity}}
	}
	a, err := archive.New(cfg)
	if err != nil {
		w.t.Fatal(err)
	}
	return a
}

// running is a writer in a goroutine.
type running struct {
	*Writer
	cancel context.CancelFunc
	wait   func() error
}

func (r *running) stop() error {
	r.cancel()
	return r.wait()
}

// start runs a writer until the test ends. The test fails if the writer reports a block that no object has.
func (w *world) start() *running {
	cfg, t, h, losesObjects := w.cfg, w.t, w.history, w.losesObjects
	cfg.Archive = w.archive()
	cfg.OnProgress = func(s progress.Status) {
		if s.Height > 0 && s.Hash != h.BlockHash(s.Height) {
			t.Errorf("the writer reports %s, which is no block of the chain", s.Archived())
		}
		if losesObjects {
			return
		}
		if e, err := cfg.Archive.Extent(context.Background()); err == nil && e.Height < s.Height {
			t.Errorf("the writer reports %s, and the archive ends at %d", s.Archived(), e.Height)
		}
	}

	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	r := &running{Writer: New(cfg), cancel: cancel, wait: sync.OnceValue(func() error { return <-result })}
	go func() { result <- r.Run(ctx) }()
	t.Cleanup(func() { _ = r.stop() })
	return r
}

// once runs a writer with [Config.Once].
func (w *world) once() (progress.Status, error) {
	w.cfg.Once = true
	r := w.start()
	w.cfg.Once = false
	err := r.wait()
	return r.Status(), err
}

func (w *world) mustOnce() progress.Status {
	w.t.Helper()
	status, err := w.once()
	if err != nil {
		w.t.Fatal(err)
	}
	return status
}

// healthy fails the test unless the writer has the blocks from first to last, and knows that there are no more.
func (w *world) healthy(r *running, first, last uint64) {
	w.t.Helper()
	s := r.Status()
	hasBlocks := s.FirstHeight == first && s.Height == last && s.Time.Equal(w.history.Time(last))
	if !hasBlocks || s.Problem != "" || s.SnapshotProblem != "" || s.Lag(time.Now()) > 2*time.Second {
		w.t.Errorf("want the blocks %d to %d, got a lag of %s and %+v", first, last, s.Lag(time.Now()), s)
	}
}

// failing fails the test unless the writer stands at a height, with a problem that says something.
func (w *world) failing(r *running, height uint64, says string) {
	w.t.Helper()
	if s := r.Status(); s.Height != height || !strings.Contains(s.Problem, says) || s.Failures == 0 {
		w.t.Errorf("want height %d and the problem %q, got %+v", height, says, s)
	}
}

// hasGap fails the test unless the writer's newest gap is from first to last.
func (w *world) hasGap(r *running, first, last uint64) {
	w.t.Helper()
	if gap := r.Status().Gap; gap == nil || *gap != (progress.Gap{First: first, Last: last}) {
		w.t.Errorf("want the gap %d to %d, got %v", first, last, gap)
	}
}

// letsPrune fails the test unless the writer's mark is a block.
func (w *world) letsPrune(r *running, height uint64) {
	w.t.Helper()
	s := r.Status()
	if want := (progress.Mark{Height: height, Hash: w.history.BlockHash(height)}); s.Mark() != want {
		w.t.Errorf("want the mark %s, got %s", want, s.Mark())
	}
}

// warns fails the test unless one of the writer's warnings says something.
func (w *world) warns(r *running, says string) {
	w.t.Helper()
	if got := r.Status().Warnings; !strings.Contains(strings.Join(got, " "), says) {
		w.t.Errorf("want the warning %q, got %q", says, got)
	}
}

// verifies executes the archive. Call it outside the fake clock.
func (w *world) verifies(first, last uint64) *replay.Result {
	w.t.Helper()
	result, err := replay.Verify(w.t.Context(), replay.Config{Archive: w.archive()}, filepath.Join(w.t.TempDir(), "db"))
	if err != nil {
		w.t.Fatal(err)
	}
	if result.FirstHeight != first || result.Height != last || result.Hash != w.history.BlockHash(last) {
		w.t.Errorf("the archive has the blocks %d to %d, want %d to %d", result.FirstHeight, result.Height, first, last)
	}
	return result
}

// segments lists the first and last height of each segment.
func (w *world) segments() string {
	w.t.Helper()
	var all []string
	for s, err := range w.archive().Segments(w.t.Context(), 1) {
		if err != nil {
			w.t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%d-%d", s.First, s.Last))
	}
	return strings.Join(all, " ")
}
