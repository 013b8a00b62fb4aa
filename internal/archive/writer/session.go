package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// pollInterval is the pause after a node has sent all that it has.
	pollInterval = 250 * time.Millisecond
	// sessionLife is when the archive's outline is listed again: objects may have been deleted, or copied into a gap.
	sessionLife = time.Hour
	// finishTimeout is how long a writer that is stopped tries to store its last blocks.
	finishTimeout = 10 * time.Second
	// doubtPatience is how long no node may confirm the end of the chain before that is a problem.
	doubtPatience = 5 * time.Minute
)

// errListAgain ends a session that has not failed.
var errListAgain = errors.New("the archive must be listed again")

// session follows the chain from the end of the archive.
type session struct {
	*Writer
	began  time.Time
	output *output

	extent *archive.Extent // as it was listed
	cursor cursor
	atEnd  bool  // the node that was asked last has the cursor's block as its tip, and no node is known to have more
	stuck  error // why no node gives the next block, or nil
}

func newSession(w *Writer) *session {
	return &session{
		Writer: w,
		began:  time.Now(),
		output: &output{
			archive: w.cfg.Archive, asker: w.asker, left: w.left, audit: w.audit, rivals: w.rivals, status: w.status,
			log: w.cfg.Log, unencrypted: w.cfg.Unencrypted,
		},
	}
}

// run stores the verified blocks when ctx ends. Before that it returns nil only if [Config.Once] is satisfied.
func (s *session) run(ctx context.Context) error {
	err := s.follow(ctx)
	s.copies.stop()
	if ctx.Err() == nil || err == nil {
		return err
	}

	finishing, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
	defer cancel()
	if err := s.output.flush(finishing); err != nil {
		s.cfg.Log.Error("failed to store the last blocks; the next writer fetches them again", "error", err)
	}
	return ctx.Err()
}

func (s *session) follow(ctx context.Context) error {
	if err := s.list(ctx); err != nil {
		return err
	}
	if err := s.left.check(ctx); err != nil {
		return err
	}
	s.sources.survey(ctx) // before anything is written, because any node may know that the chain is private

	for {
		if err := s.fetchAll(ctx); err != nil {
			return err
		}
		if s.sources.checkLost(s.cursor.needed()) {
			if !s.copies.isResting() {
				return s.writeBase(ctx)
			}
			s.stuck = s.copies.failure
		}
		isRepairing, err := s.repair(ctx)
		if err != nil {
			return err
		}
		if err := s.store(ctx); err != nil {
			return err
		}
		s.report()

		isIdle := s.output.batch.isEmpty() && !s.copies.isBusy()
		switch {
		case s.stuck != nil && (s.cfg.Once || isPermanent(s.stuck)):
			return s.stuck
		case s.cfg.Once && s.atEnd && isIdle && !isRepairing:
			return s.finishOnce()
		case isIdle && time.Since(s.began) > sessionLife:
			return errListAgain
		}

		if s.sources.allAsked() && !isRepairing && !pause.For(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// list puts the cursor at the end of the archive.
func (s *session) list(ctx context.Context) (err error) {
	if err := s.neighbours.list(ctx); err != nil {
		return err
	}
	s.extent, err = s.audit.begin(ctx)
	if err != nil {
		return err
	}

	s.cursor = cursor{height: s.extent.Height, hash: s.extent.Hash}
	s.output.continues, s.output.last = s.extent.Height > 0, s.extent.Last
	return s.copies.checkRecipients(ctx, s.extent.Snapshot)
}

// fetchAll takes blocks from the next node until it has no more, or fails. Its errors are not those of the node.
func (s *session) fetchAll(ctx context.Context) error {
	s.atEnd = false
	node := s.sources.next(ctx)
	for more := node != nil; more; more = node.has(s.cursor.needed()) {
		if err := s.fetch(ctx, node); err != nil {
			return err
		}
	}

	s.stuck = s.sources.problem(s.cursor.needed(), s.cursor.height)
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.asker.checkPrivacy()
}

// fetch asks a node once, and passes the valid blocks of its answer on.
func (s *session) fetch(ctx context.Context, node *source) error {
	asked, from := time.Now(), s.cursor.needed()
	answer, err := s.asker.ask(ctx, node, from)
	if err == nil && s.output.genesis == nil {
		err = s.learnGenesis(ctx, node)
	}
	if errors.Is(err, errGenesisDiffers) {
		node.rejected(err)
		return nil
	}
	if err != nil {
		node.failed(err, fetchCooldown)
		return nil
	}

	var blocks []archive.Block
	if answer.First <= from && from <= answer.Tip {
		blocks, s.cursor, err = s.cursor.advance(s.cfg.Archive, answer)
	}
	if err != nil {
		node.rejected(err)
	} else {
		node.answered(answer.First, answer.Tip)
	}
	if err := s.take(ctx, blocks); err != nil {
		return err
	}

	s.atEnd = node.err == nil && node.tip == s.cursor.height && s.cursor.knowsNextSet() && s.sources.haveNothingAbove(node.tip)
	if s.atEnd {
		s.noteEnd(answer, asked)
	}
	return nil
}

// noteEnd records that the archive is complete, if the answer of a node without more blocks shows that. A node that hears no
// quorum may be cut off from those that have failed.
func (s *session) noteEnd(answer *wire.Blocks, asked time.Time) {
	isHalted := !answer.CatchingUp && s.sources.allAnswer()
	switch {
	case answer.Synced || isHalted:
		s.doubtSince = time.Time{}
		s.output.noteComplete(asked)
	case s.doubtSince.IsZero():
		s.doubtSince = asked
	}
}

func (s *session) learnGenesis(ctx context.Context, node Node) error {
	g, _, err := node.Genesis(ctx)
	if err != nil {
		return err
	}
	if hash := g.Hash(); hash != s.cfg.Archive.GenesisHash() {
		return fmt.Errorf("%w, %s", errGenesisDiffers, hash)
	}

	if s.cursor.height == 0 {
		set, err := stake.GenesisSet(g)
		if err != nil {
			return err
		}
		s.cursor.nextSet = set.Hash()
	}
	s.output.genesis = g
	return nil
}

// take adds those verified blocks to the output that no segment has.
func (s *session) take(ctx context.Context, blocks []archive.Block) error {
	for i := range blocks {
		b := &blocks[i]
		if b.Header.Height == s.extent.Height {
			s.status.endsAt(b.Time())
			if !s.extent.OnlyInBase {
				s.output.lastBlock = new(*b)
				continue
			}
		}
		if err := s.output.add(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

// repair checks a part of the archive, and fills a part of what it lacks. It reports whether the next call should follow at
// once.
func (s *session) repair(ctx context.Context) (bool, error) {
	if err := s.audit.step(ctx); err != nil {
		return false, err
	}
	hasAsked, err := s.filler.step(ctx, s.audit.inventory.Extent(), s.output)
	return hasAsked || s.cfg.Once && !s.audit.isComplete(), err
}

// finishOnce returns what has failed. A gap that no node can fill is no failure.
func (s *session) finishOnce() error {
	s.warnOfDoubt()
	if s.audit.inventory.Extent().Gap != nil && s.filler.failure != nil {
		return s.filler.failure
	}
	return s.copies.failure
}

// store writes the blocks and the snapshot that are due.
func (s *session) store(ctx context.Context) error {
	if s.atEnd && s.output.needsCheck() {
		if err := s.output.prepare(ctx); err != nil {
			return err
		}
	}

	copied := s.copies.poll()
	canComplete := copied != nil && copied.Height <= s.cursor.height
	isEnding := s.cfg.Once && s.atEnd && !s.copies.isBusy()
	hasProblem := s.stuck != nil || s.status.isFailing() // only a write shows that a bucket works again
	e := s.audit.inventory.Extent()
	lacksEnd := e.Gap != nil && e.Gap.Last > e.Height // a snapshot is above the last segment
	if s.output.batch.isDue(s.rivals.delay()) || hasProblem || lacksEnd || canComplete || isEnding {
		if err := s.output.flush(ctx); err != nil {
			return err
		}
	}
	if canComplete {
		return s.completeSnapshot(ctx, copied)
	}

	if s.atEnd {
		s.startSnapshot(ctx)
	}
	return nil
}

// startSnapshot begins the snapshot that is due. One for new recipients must be above all listed blocks: its reader also
// needs the segment with its block, and it must not replace a snapshot that the earlier recipients can read.
func (s *session) startSnapshot(ctx context.Context) {
	e := s.audit.inventory.Extent()
	c := s.newCopier(needsBase(e, s.sources), s.cursor)
	if s.copies.needsOwn {
		c.above = s.extent.Height
	}
	if c.base {
		c.above = max(c.above, e.Gap.Last-1)
	}
	if s.cursor.height > c.above {
		s.copies.startIfDue(ctx, s.sources.reaching(s.cursor.height), c)
	}
}

func (s *session) completeSnapshot(ctx context.Context, copied *archive.State) error {
	if err := s.output.prepare(ctx); err != nil { // its chunks may have been deleted
		return err
	}
	s.audit.inventory.AddSnapshot(copied)
	s.copies.complete(ctx)
	if copied.Base && s.copies.failure == nil {
		return errListAgain
	}
	return nil
}

// report sets or clears the problem of the status.
func (s *session) report() {
	switch {
	case s.stuck != nil && !s.cfg.Once && !isPermanent(s.stuck):
		s.status.fail(s.stuck)
	case !s.atEnd:
	case !s.doubtSince.IsZero() && time.Since(s.doubtSince) > doubtPatience:
		s.status.fail(fmt.Errorf("blocks above %d may exist, since no node that answers is synced: %s", s.cursor.height, s.sources))
	case s.output.batch.isEmpty():
		s.status.resume()
	}
}

func (s *session) warnOfDoubt() {
	if !s.doubtSince.IsZero() {
		s.cfg.Log.Warn("later blocks may exist, since no node that answers is synced", "nodes", s.sources.String())
	}
}

func (s *session) newCopier(base bool, anchor cursor) copier {
	return copier{archive: s.cfg.Archive, asker: s.asker, genesis: s.output.genesis, base: base, anchor: anchor}
}

// writeBase stores a recent state, from which the next session continues.
func (s *session) writeBase(ctx context.Context) error {
	s.copies.stop()
	if err := s.output.flush(ctx); err != nil {
		return err
	}
	if err := s.output.prepare(ctx); err != nil {
		return err
	}

	s.cfg.Log.Warn("earlier blocks are missing: the archive continues from a snapshot",
		"height", s.cursor.height, "nodes", s.sources.String())
	if err := s.copyBase(ctx); err != nil {
		err = fmt.Errorf("store a snapshot to continue from: %w", err)
		s.copies.noteResult(err)
		return err
	}
	s.copies.noteResult(nil)

	pause.For(ctx, firstRetry) // in case this base does not help
	return errListAgain
}

func (s *session) copyBase(ctx context.Context) error {
	state, err := s.newCopier(true, cursor{}).fromAny(ctx, s.sources.reaching(s.cursor.height+1))
	if err != nil {
		return err
	}

	// If another writer has continued the archive meanwhile, this base could make a gap.
	extent, err := s.cfg.Archive.Extent(ctx)
	if err != nil || extent.Height != s.cursor.height {
		return err
	}
	if err := s.output.prepare(ctx); err != nil {
		return err
	}
	if err := s.cfg.Archive.CompleteSnapshot(ctx, state); err != nil {
		return err
	}
	s.audit.inventory.AddSnapshot(state)
	s.copies.noteStored(state)
	return nil
}
