package replay

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/chain"
)

func TestOverlappingSegmentsAreExecutedOnce(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 12)
	for _, s := range [][2]uint64{{1, 4}, {1, 2}, {2, 3}, {3, 9}, {4, 4}, {5, 6}, {5, 9}, {9, 10}, {10, 10}, {10, 12}} {
		w.Segment(s[0], s[1])
	}

	all := r.both().cover(c, 1, 12)
	all.warn("")
	if got := all[0].result; got.Blocks != 12 || got.Transactions != 12 || !got.Time.Equal(c.Time(12)) {
		t.Errorf("got %+v", got)
	}
}

func TestTwoFinalBlocksOfOneHeightAreAFork(t *testing.T) {
	t.Parallel()
	_, w, r := newWorld(t, 6)
	w.Segment(1, 6)
	fork := archivetest.New(t, "test").GrowTo(3)
	fork.Pace = time.Minute
	withState := r.without()

	segment := fork.GrowTo(6).WriteTo(r.bucket).Segment(3, 5)
	r.both().fail(segment, "final block 4", "forked")
	r.with(until(4)).both().fail(segment, "forked")

	state := fork.WriteTo(withState.bucket).State(5)
	withState.verify().blames(state)
	withState.with(Config{Since: Latest}).both().fail("final block 5", "forked")
}

func TestAnArchiveWithoutBlocksIsAnError(t *testing.T) {
	t.Parallel()
	c, _, r := newWorld(t, 0)
	r.both().fail("has no blocks")
	r.genesis = chain.Hash{1}
	r.both().fail("there is no archive of this chain", "has archives of "+c.Hash.String())
}

func TestAGapFailsVerifyUntilItIsFilled(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 10)
	w.Segment(1, 3)
	base, after := w.Base(8), w.Segment(8, 10)

	o := r.verify().fails("the blocks 4 to 7 are missing", after)
	if gap, ok := errors.AsType[*GapError](o.err); !ok || gap.Snapshot != 8 {
		t.Errorf("%v does not lead to the base", o.err)
	}
	r.restore().covers(c, 8, 10)
	r.with(since(9)).both().cover(c, 8, 10)
	r.with(until(3)).both().cover(c, 1, 3)
	r.with(since(5)).both().fail("the blocks 4 to 7 are missing")
	r.withDamaged(base + "chunk-00001").restore().blames(base + "chunk-00001")

	w.Segment(6, 7)
	r.restore().covers(c, 8, 10)
	w.Segment(4, 5)
	r.both().cover(c, 1, 10).warn("")
}

func TestALateStartBeginsAtItsOldestBase(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 10)
	w.Base(7)
	r.both().cover(c, 7, 7)

	w.Segment(7, 10)
	w.Base(8) // of a second writer
	state := w.State(7)
	r.both().cover(c, 7, 10).warn("")
	r.withDamaged(state + "chunk-00000").verify().blames(state + "chunk-00000")
	r.with(until(5)).both().fail("the blocks 1 to 6 are missing")
	r.with(since(1)).both().fail("the blocks 1 to 6 are missing")
}

func TestSinceAndUntilSelectTheBlocks(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 12)
	w.Segment(1, 5)
	w.Segment(6, 12)
	w.State(4)
	w.State(9)
	at := func(height uint64, later time.Duration) Point { return Point{Time: c.Time(height).Add(later)} }

	for _, want := range []struct {
		cfg         Config
		first, last uint64
	}{
		{since(4), 1, 12}, // the state before block 4 is needed
		{since(5), 4, 12},
		{Config{Since: Latest}, 9, 12},
		{Config{Since: at(9, 0)}, 4, 12},
		{Config{Since: at(9, time.Millisecond)}, 9, 12},
		{until(7), 1, 7},
		{Config{Until: at(7, 0)}, 1, 7},
		{Config{Until: at(7, time.Millisecond)}, 1, 8},
		{Config{Since: Latest, Until: Point{Height: 8}}, 4, 8},
		{Config{Since: Latest, Until: Point{Height: 9}}, 9, 9},
	} {
		r.with(want.cfg).both().cover(c, want.first, want.last)
	}

	r.with(until(13)).both().fail("ends with block 12", "before block 13")
	r.with(Config{Until: at(12, time.Second)}).both().fail("ends with block 12", "before 2026-01-01T00:00:13Z")
	r.with(Config{Until: at(7, 0), MinHeight: 8}).both().fail("below the minimum height 8")
}

func TestAMissingEndIsShownByMinHeightOrByASnapshot(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 6)
	w.Segment(1, 3)
	r.with(Config{MinHeight: 3}).both().cover(c, 1, 3)
	r.with(Config{MinHeight: 6}).both().fail("the blocks 4 to 6 are missing")

	state := w.State(5)
	r.both().fail("the blocks 4 to 5 are missing", state)
	r.without(state+"manifest", state+"done").verify().covers(c, 1, 3).warns(state + "manifest") // an interrupted upload
}

func TestASnapshotAfterChangesOfTheValidatorsIsProvenFromTheGenesis(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 10)
	if steps := len(c.State(9).Proof); steps < 3 {
		t.Fatalf("the proof has %d steps, and the validators have changed twice", steps)
	}
	w.Base(9)
	w.Segment(9, 10)
	r.both().cover(c, 9, 10).warn("")
}

func TestASnapshotWithoutAProofNeedsATrustedHash(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 10)
	base := w.Base(8, func(s *archivetest.State) { s.Proof = nil })
	w.Segment(8, 10)

	r.both().fail(base+"manifest", ErrUnproven.Error())
	r.with(Config{TrustHash: c.BlockHash(8)}).both().cover(c, 8, 10)
	r.with(Config{TrustHash: c.BlockHash(10)}).both().cover(c, 8, 10)
	r.with(Config{TrustHash: c.BlockHash(7)}).both().fail("none of the blocks 8 to 10 has the trusted hash")

	w.Segment(1, 7)
	r.verify().covers(c, 1, 10).warns("must trust the hash " + c.BlockHash(8).String())
	r.with(Config{Since: Latest}).restore().covers(c, 1, 10).warns("beginning earlier")
}

func TestRestorePassesOverDamageOnlyIfOtherObjectsHaveTheData(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 10)
	genesis := c.Key("genesis.json")
	first, middle, last, older, newer := w.Segment(1, 3), w.Segment(4, 7), w.Segment(8, 10), w.State(3), w.State(9)
	latest := r.with(Config{Since: Latest})

	for _, segment := range []string{first, middle, last} {
		r.withDamaged(segment).restore().blames(segment)
	}
	r.withDamaged(genesis).restore().covers(c, 1, 10).warns(genesis)
	r.without(older, newer).withDamaged(genesis).restore().blames(genesis)
	r.with(until(7)).withDamaged(last).both().cover(c, 1, 7).warn("")

	for _, part := range []string{newer + "manifest", newer + "chunk-00001"} {
		latest.withDamaged(part).restore().covers(c, 3, 10).warns(part)
		latest.without(part, older).restore().covers(c, 1, 10).warns(part)
		latest.without(middle).withDamaged(part).restore().blames(part)
		latest.withDamaged(part).verify().blames(part)
	}

	w.Segment(4, 5)
	r.withDamaged(middle).restore().blames(middle)
	w.Segment(5, 8)
	r.withDamaged(middle).restore().covers(c, 1, 10).warns(middle)
}

func TestNewRecipientsReadFromTheirFirstSnapshotOn(t *testing.T) {
	t.Parallel()
	c, _, r := newWorld(t, 8)
	older, newer := archivetest.Identity(t, "older"), archivetest.Identity(t, "newer")
	w := c.WriteTo(r.bucket, newer.Recipient())
	w.Segment(4, 8)
	w.State(6)
	c.WriteTo(r.bucket, older.Recipient()).Segment(1, 3)

	r.identities = []age.Identity{newer}
	r.both().blame(c.Key("genesis.json"))
	r = r.with(Config{Since: Latest})
	r.both().cover(c, 6, 8)
	for _, name := range []string{c.Key("genesis.json"), c.Key("private")} {
		r.without(name).verify().blames(name)
	}
	if o := r.without(c.Key("private")).restore().covers(c, 6, 8); !o.result.Private {
		t.Error("a deleted mark has made the chain public")
	}

	r.identities = append(r.identities, older)
	r.with(Config{}).both().cover(c, 1, 8)
}

// daily returns an archive with a block and a state for each day, and the directories of the states by height.
func daily(t *testing.T, days uint64) (*archivetest.Chain, reader, map[uint64]string) {
	c, w, r := newWorld(t, 0)
	c.Pace = stateInterval
	c.GrowTo(days)
	w.Segment(1, days)
	states := map[uint64]string{}
	for height := uint64(1); height <= days; height++ {
		states[height] = w.State(height)
	}
	return c, r, states
}

func TestOnlyTheOldestStateMayBeExpiring(t *testing.T) {
	t.Parallel()
	c, r, states := daily(t, 3)
	for _, part := range []string{"chunk-00000", "manifest"} {
		r.without(states[1]+part).verify().covers(c, 1, 3).warns("seems to be expiring")
		r.without(states[2] + part).verify().blames(states[2] + part)
		r.without(states[1], states[2], states[3]+part).verify().blames(states[3] + part)
	}
	r.withDamaged(states[1] + "chunk-00000").verify().blames(states[1] + "chunk-00000")
	r.with(since(3)).without(states[1], states[2]+"chunk-00001").verify().covers(c, 1, 3).warns("seems to be expiring")
}

func TestAPeriodicSnapshotNeverExpiresAndLetsTheLastStateExpire(t *testing.T) {
	t.Parallel()
	c, r, states := daily(t, 2)
	periodic := c.WriteTo(r.bucket).Periodic(2)
	r.without(states[1], states[2]+"chunk-00000").verify().covers(c, 1, 2).warns("seems to be expiring")
	r.without(states[1], states[2], periodic+"chunk-00000").verify().blames(periodic + "chunk-00000")
}

func TestAPeriodicSnapshotHidesNoMissingBlocks(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 8)
	first := w.Segment(1, 4)
	w.Periodic(4)
	w.Segment(5, 8)

	r.both().cover(c, 1, 8).warn("")
	r.with(Config{Since: Latest}).both().cover(c, 4, 8).warn("")
	r.without(c.Key("bases/"+c.Hash.String()+"/.")).both().cover(c, 1, 8).warn("") // the marks are lost
	r.bucket.Remove(first)
	r.both().fail("the blocks 1 to 4 are missing")

	w.Base(4) // in its place
	r.both().cover(c, 4, 8)
	w.Periodic(4)
	r.both().cover(c, 4, 8)
}

func TestStatesMayExpireDuringAVerify(t *testing.T) {
	t.Parallel()
	c, r, states := daily(t, 3)
	expire := func(p Progress) {
		r.bucket.Remove(states[1])
		if p.Chunk == 1 {
			r.bucket.Remove(states[2])
		}
	}
	if o := r.with(Config{OnProgress: expire}).verify().covers(c, 1, 3); o.result.Snapshots != 1 {
		t.Errorf("%d snapshots are counted", o.result.Snapshots)
	}
}

func TestTheLatestStateIsFoundWithoutListingTheOthers(t *testing.T) {
	t.Parallel()
	listings := func(days uint64) int {
		c, r, _ := daily(t, days)
		r.with(Config{Since: Latest}).both().cover(c, days, days)
		return r.bucket.Listings
	}
	if few, many := listings(2), listings(12); many != few {
		t.Errorf("2 days need %d listings, and 12 days %d", few, many)
	}
}

func TestProgressCountsChunksAndThenBlocks(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 5)
	w.Base(3)
	w.Segment(3, 5)

	var got []Progress
	r.with(Config{Until: Point{Height: 4}, OnProgress: func(p Progress) { got = append(got, p) }}).restore().covers(c, 3, 4)
	want := []Progress{
		{Height: 3, Target: 4, Chunk: 1, Chunks: 2}, {Height: 3, Target: 4, Chunk: 2, Chunks: 2},
		{First: 3, Height: 3, Target: 4}, {First: 3, Height: 4, Target: 4},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAReplayEndsWithItsContext(t *testing.T) {
	t.Parallel()
	_, w, r := newWorld(t, 5)
	w.Base(3)
	w.Segment(3, 5)

	for steps := 1; steps <= 4; steps++ {
		ctx, cancel := context.WithCancel(t.Context())
		left := steps
		o := r.with(Config{OnProgress: func(Progress) {
			if left--; left == 0 {
				cancel()
			}
		}}).run(ctx, false, Restore)
		cancel()
		if !errors.Is(o.err, context.Canceled) {
			t.Errorf("after %d steps: %v", steps, o.err)
		}
	}
}

func TestAFollowerComparesAndContinuesAfterItHasDroppedBlocks(t *testing.T) {
	t.Parallel()
	c, w, _ := newWorld(t, pruneEvery+2)
	blocks, err := w.Archive.DecodeBlocks(c.Blocks(1, c.Height()))
	must(t, err)
	f, err := openFollower(filepath.Join(t.TempDir(), "db"), c.Genesis, nil)
	must(t, err)
	defer f.close()

	for i := range blocks {
		b := &blocks[i]
		must(t, f.apply(t.Context(), b))
		if height := b.Header.Height; height == pruneEvery {
			f.added = dropEvery
			err := f.dropBlocks(t.Context(), height)
			hash, _, readErr := f.executed(height)
			if err != nil || readErr != nil || hash != b.Hash || f.store.Base() != height {
				t.Fatalf("it has the blocks from %d on: %v, %v", f.store.Base(), err, readErr)
			}
		}
	}
}
