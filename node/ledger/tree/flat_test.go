package tree

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"unsafe"

	"pgregory.net/rapid"
)

// loadAll is the [Loader] of a stored tree.
func (m memory) loadAll(keys []NodeKey) ([]*Node, error) {
	nodes := make([]*Node, len(keys))
	for i, key := range keys {
		n, err := m.Get(key)
		if err != nil {
			return nil, err
		}
		nodes[i] = n
	}
	return nodes, nil
}

func mustCommit(t testing.TB, f *Flat, version Version, updates []Update) Change {
	t.Helper()
	_, delta, err := f.Apply(f.Version(), version, updates)
	if err != nil {
		t.Fatal(err)
	}
	change, err := f.Commit(delta)
	if err != nil {
		t.Fatal(err)
	}
	return change
}

// twins are a flat tree and the reference, which get the same batches. Each has a store of its own: that of the flat
// tree gets only what is left of a generation of batches.
type twins struct {
	reference memory
	flat      *Flat
	disk      memory
	written   Version
	stale     []NodeKey // of the disk, since written
	keys      []Hash    // that any batch had
}

func newTwins() *twins {
	w := &twins{reference: memory{}, disk: memory{}, written: NoVersion}
	w.flat = NewFlat(w.disk.loadAll)
	return w
}

// commit applies a batch to both, beside a rival batch that is not committed.
func (w *twins) commit(version Version, updates, rival []Update) error {
	base := w.flat.Version()
	want, made, err := Apply(w.reference, base, version, updates)
	if err != nil {
		return err
	}
	if err := w.reference.store(version, made); err != nil {
		return err
	}

	given := slices.Clone(updates)
	root, delta, err := w.flat.Apply(base, version, updates)
	if err != nil {
		return err
	}
	_, other, err := w.flat.Apply(base, version, rival)
	if err != nil {
		return err
	}
	change, err := w.flat.Commit(delta)
	if err != nil {
		return err
	}

	if _, err := w.flat.Commit(other); !errors.Is(err, ErrVersion) {
		return fmt.Errorf("the commit of a rival gave %w", err)
	}
	switch {
	case root != want || w.flat.Root() != want:
		return fmt.Errorf("root %x, after the commit %x, want %x", root, w.flat.Root(), want)
	case change.Made != len(made.New):
		return fmt.Errorf("%d nodes were made, want %d", change.Made, len(made.New))
	case !slices.Equal(sortedKeys(change.Stale), sortedKeys(made.Stale)):
		return fmt.Errorf("stale nodes %v, want %v", change.Stale, made.Stale)
	case !slices.Equal(given, updates):
		return errors.New("the updates given were changed")
	}

	for _, key := range made.Stale {
		delete(w.reference, key)
	}
	w.stale = append(w.stale, change.Stale...)
	for _, u := range updates {
		w.keys = append(w.keys, u.Key)
	}
	return nil
}

func sortedKeys(keys []NodeKey) []NodeKey {
	return slices.SortedFunc(slices.Values(keys), func(a, b NodeKey) int { return bytes.Compare(a.AppendTo(nil), b.AppendTo(nil)) })
}

// write stores a generation and prunes the one before. Both stores must then have the same bytes.
func (w *twins) write() error {
	var keys []NodeKey
	for _, n := range w.flat.Since(w.written + 1) {
		stored := n.AppendTo(nil)
		if size := len(n.Key().AppendTo(stored)); int64(size) > n.Size() {
			return fmt.Errorf("node %v has %d bytes, and a size of %d", n.Key(), size, n.Size())
		}
		if w.disk[n.Key()] != nil {
			return fmt.Errorf("node %v is written twice", n.Key())
		}
		w.disk[n.Key()] = stored
		keys = append(keys, n.Key())
	}
	for _, key := range w.stale {
		delete(w.disk, key)
	}
	w.written = w.flat.Version()
	w.stale = nil

	if !slices.Equal(keys, sortedKeys(keys)) {
		return fmt.Errorf("the nodes are out of order: %v", keys)
	}
	if !maps.EqualFunc(w.disk, w.reference, bytes.Equal) {
		return fmt.Errorf("%d nodes are stored, which are not the %d of the reference", len(w.disk), len(w.reference))
	}
	return nil
}

// check compares the proofs of recent keys and their neighbours, and the counts of the flat tree with what it reaches.
func (w *twins) check() error {
	for _, key := range w.keys[max(0, len(w.keys)-40):] {
		neighbour := key
		neighbour[31] ^= 4
		for _, k := range []Hash{key, neighbour} {
			want, err := proveStored(w.reference, w.flat.Version(), k)
			if err != nil {
				return err
			}
			got, err := w.flat.Path(k).Prove(w.disk)
			if err != nil || !reflect.DeepEqual(got, want) {
				return errors.Join(fmt.Errorf("the proof of %x differs", k), err)
			}
		}
	}

	var reached census
	reached.count(w.flat, w.flat.root.link, 0)
	counted := census{forks: w.flat.forks.used(), leaves: w.flat.leaves.used(), nodes: w.flat.nodes, oldest: reached.oldest}
	if reached != counted {
		return fmt.Errorf("the tree reaches %+v, and counts %+v", reached, counted)
	}
	return nil
}

// census is what a tree has in memory.
type census struct {
	forks, leaves, nodes int64
	oldest               Version // of the nodes; 0: there is none
}

func (c *census) count(f *Flat, l link, depth int) {
	switch l.tag() {
	case toLeaf:
		c.leaves++
	case toFork:
		c.forks++
		top := f.forks.at(l.slot())
		if beginsNode(depth) {
			c.nodes++
			if c.oldest == 0 || top.version < c.oldest {
				c.oldest = top.version
			}
		}
		c.count(f, top.sides[0].link, depth+1)
		c.count(f, top.sides[1].link, depth+1)
	}
}

// evict evicts, after which the tree fits or has nothing left that is written.
func (w *twins) evict(maxBytes int64) error {
	w.flat.Evict(w.written, maxBytes)

	var left census
	left.count(w.flat, w.flat.root.link, 0)
	if w.flat.Bytes() > maxBytes && left.nodes > 0 && left.oldest <= w.written {
		return fmt.Errorf("%d bytes are left of %d allowed, with a node of version %d", w.flat.Bytes(), maxBytes, left.oldest)
	}
	return nil
}

// drawSpreadBatch draws keys as the state has them, from so few that most batches change existing ones.
func drawSpreadBatch(t *rapid.T) []Update {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Update {
		return Update{
			Key:       numbered("key", rapid.IntRange(0, 600).Draw(t, "key")),
			ValueHash: numbered("value", rapid.IntRange(0, 3).Draw(t, "value")),
			Delete:    rapid.IntRange(0, 5).Draw(t, "delete") == 0,
		}
	}), rapid.SampledFrom([]int{0, 100}).Draw(t, "least"), 300).Draw(t, "batch")
}

// drawChangesOf draws updates of keys that earlier batches had.
func drawChangesOf(t *rapid.T, keys []Hash) []Update {
	if len(keys) == 0 {
		return nil
	}
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Update {
		return Update{
			Key:       rapid.SampledFrom(keys).Draw(t, "key"),
			ValueHash: numbered("value", rapid.IntRange(0, 3).Draw(t, "value")),
			Delete:    rapid.Bool().Draw(t, "delete"),
		}
	}), 0, 20).Draw(t, "changes")
}

// Whatever is written, evicted and opened again in between.
func TestAFlatTreeHasTheRootsProofsAndStoredBytesOfTheReference(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		w, version := newTwins(), Version(0)
		draw := drawBatch
		if rapid.Bool().Draw(t, "spread") {
			draw = drawSpreadBatch
		}

		for range rapid.IntRange(1, 10).Draw(t, "batches") {
			version += rapid.Uint64Range(1, 300).Draw(t, "step")
			must(w.commit(version, append(draw(t), drawChangesOf(t, w.keys)...), drawChangesOf(t, w.keys)))

			action := rapid.SampledFrom([]string{"nothing", "write", "reopen"}).Draw(t, "then")
			if action != "nothing" {
				must(w.write())
			}
			if action == "reopen" {
				var err error
				w.flat, err = OpenFlat(w.disk.loadAll, version)
				must(err)
			}
			if w.written != NoVersion {
				must(w.evict(rapid.SampledFrom([]int64{0, 3_000, 20_000, 1 << 30}).Draw(t, "bytes")))
			}
			must(w.check())
		}
		must(w.write())
	})
}

// storedFlat returns a tree of 1,000 leaves at version 5, of which only the root is in memory.
func storedFlat(t *testing.T) (*Flat, memory) {
	t.Helper()
	m := memory{}
	mustApply(t, m, NoVersion, 5, numberedUpdates(1000, 0))
	f, err := OpenFlat(m.loadAll, 5)
	if err != nil {
		t.Fatal(err)
	}
	return f, m
}

func numberedUpdates(n, value int) (updates []Update) {
	for i := range n {
		updates = append(updates, set1(numbered("key", i), numbered("value", value)))
	}
	return updates
}

func TestAFlatTreeRefusesBatches(t *testing.T) {
	t.Parallel()
	firstBelowRoot := keyAt(5, 1, new(numbered("key", 0)))
	for name, c := range map[string]struct {
		base, version Version
		damage        func(memory)
		want          error
	}{
		"the same version again":   {5, 5, nil, ErrVersion},
		"no version":               {5, NoVersion, nil, ErrVersion},
		"a version above a link":   {5, maxVersion + 1, nil, ErrVersion},
		"another base":             {4, 6, nil, ErrVersion},
		"a node that is missing":   {5, 6, func(m memory) { delete(m, firstBelowRoot) }, ErrMissing},
		"a node that is cut short": {5, 6, func(m memory) { m[firstBelowRoot] = m[firstBelowRoot][:20] }, ErrCorrupt},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, m := storedFlat(t)
			whole := maps.Clone(m)
			if c.damage != nil {
				c.damage(m)
			}
			if _, _, err := f.Apply(c.base, c.version, numberedUpdates(100, 1)); !errors.Is(err, c.want) {
				t.Fatalf("got %v, want %v", err, c.want)
			}

			maps.Copy(m, whole)
			mustCommit(t, f, 6, numberedUpdates(100, 1))
			if want, _ := mustApply(t, m, 5, 6, numberedUpdates(100, 1)); f.Root() != want {
				t.Errorf("after the failure the root is %x, want %x", f.Root(), want)
			}
		})
	}
}

// A delta names slots of the arrays, which mean something else in another tree and after an eviction.
func TestADeltaFitsOnlyTheArraysThatItWasComputedOn(t *testing.T) {
	t.Parallel()
	f, m := storedFlat(t)
	mustCommit(t, f, 6, numberedUpdates(100, 1))
	for _, n := range f.Since(6) {
		m[n.Key()] = n.AppendTo(nil)
	}
	_, delta, err := f.Apply(6, 7, numberedUpdates(1, 2))
	if err != nil {
		t.Fatal(err)
	}

	other, _ := storedFlat(t)
	mustCommit(t, other, 6, numberedUpdates(100, 1))
	if _, err := other.Commit(delta); !errors.Is(err, ErrVersion) {
		t.Errorf("another tree: %v", err)
	}
	if _, err := f.Commit(nil); !errors.Is(err, ErrVersion) {
		t.Errorf("no delta: %v", err)
	}
	f.Evict(6, 0)
	if _, err := f.Commit(delta); !errors.Is(err, ErrVersion) {
		t.Errorf("after an eviction: %v", err)
	}
}

func TestTheFirstDeltaFitsEveryEmptyTree(t *testing.T) {
	t.Parallel()
	root, delta, err := NewFlat(nil).Apply(NoVersion, 0, numberedUpdates(50, 0))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		f := NewFlat(nil)
		if _, err := f.Commit(delta); err != nil || f.Root() != root {
			t.Fatalf("root %x (%v), want %x", f.Root(), err, root)
		}
		mustCommit(t, f, 1, numberedUpdates(60, 1))
	}
}

// Proposals that are never decided must not fill the memory of a node.
func TestOnlyACommitKeepsLoadedNodes(t *testing.T) {
	t.Parallel()
	f, _ := storedFlat(t)
	before := f.Bytes()
	if _, _, err := f.Apply(5, 6, numberedUpdates(1000, 1)); err != nil {
		t.Fatal(err)
	}
	mustCommit(t, f, 6, numberedUpdates(1000, 0)) // the values that they have
	if f.Bytes() != before {
		t.Errorf("%d bytes are in memory, want %d", f.Bytes(), before)
	}
}

func TestTheArraysDoNotGrowWhileTheSameKeysChange(t *testing.T) {
	t.Parallel()
	f := NewFlat(nil)
	for version := range 20 {
		mustCommit(t, f, Version(version), numberedUpdates(500, version))
	}
	allocated := int64(f.forks.length)*int64(unsafe.Sizeof(fork{})) + int64(f.leaves.length)*int64(unsafe.Sizeof(Leaf{}))
	if allocated != f.Bytes() {
		t.Errorf("the arrays have %d bytes, and %d are counted", allocated, f.Bytes())
	}
}
