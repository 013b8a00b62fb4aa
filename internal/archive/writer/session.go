package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/wire"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/stake"
)

const (
	// pollInterval is the pause after a node has sent all that it has.
	pollInterval = 250 * time.Millisecond
	// sessionLife is when the archive is listed again: objects may have been deleted, or a gap may have been filled.
	sessionLife = time.Hour
	// finishTimeout is how long a writer that is stopped tries to store its last blocks.
	finishTimeout = 10 * time.Second
)

var (
	// errListAgain ends a session that has not failed.
	errListAgain      = errors.New("the archive must be listed again")
	errGenesisDiffers = errors.New("it has another genesis")
)

// session follows the chain from the end of the archive.
type session struct {
	cfg     *Config
	status  *reporter
	began   time.Time
	sources *sources
	output  *output
	copies  snapshotter

	extent  *archive.Extent // as it was listed
	cursor  cursor
	current bool  // the last answer has shown that the cursor is at the end of the chain
	stuck   error // why no node gives the next block, or nil
}

func newSession(cfg *Config, status *reporter) *session {
	return &session{
		cfg:     cfg,
		status:  status,
		began:   time.Now(),
		sources: newSources(cfg.Nodes),
		output:  &output{archive: cfg.Archive, status: status, log: cfg.Log},
		copies:  snapshotter{archive: cfg.Archive, status: status},
	}
}

// run returns nil when ctx has ended and all verified blocks are stored, or when [Config.Once] is satisfied.
func (s *session) run(ctx context.Context) error {
	err := s.follow(ctx)
	s.copies.stop()
	if ctx.Err() == nil {
		return err
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
	defer cancel()
	return s.output.flush(ctx)
}

func (s *session) follow(ctx context.Context) (err error) {
	if err := s.cfg.Archive.CheckBranches(ctx); err != nil {
		return err
	}
	s.extent, err = s.cfg.Archive.Extent(ctx)
	if err != nil {
		return err
	}
	s.status.listed(s.extent)
	s.cursor = cursor{height: s.extent.Height, hash: s.extent.Hash}

	for {
		if err := s.fetchAll(ctx, s.sources.next(s.stuck == nil)); err != nil {
			return err
		}
		if s.needsBase() {
			return s.writeBase(ctx)
		}
		if err := s.store(ctx); err != nil {
			return err
		}

		isIdle := s.output.batch.isEmpty() && !s.copies.isBusy()
		switch {
		case s.stuck != nil && (s.cfg.Once || isPermanent(s.stuck)):
			return s.stuck
		case s.cfg.Once && s.current && isIdle:
			return s.copies.failure
		case isIdle && time.Since(s.began) > sessionLife:
			return errListAgain
		}

		if s.sources.allAsked() && !pause.For(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// fetchAll takes blocks from one node until it has no more, or fails. Its errors are not those of the node.
func (s *session) fetchAll(ctx context.Context, node *source) error {
	s.current = false
	for more := true; more; more = node.has(s.cursor.needed()) {
		if err := s.fetch(ctx, node); err != nil {
			return err
		}
	}
	s.stuck = s.sources.problem(s.cursor.needed(), s.cursor.height)
	return ctx.Err()
}

// fetch asks a node once, and passes the valid blocks of its answer on.
func (s *session) fetch(ctx context.Context, node *source) error {
	asked := time.Now()
	answer, err := s.ask(ctx, node)
	switch {
	case errors.Is(err, errGenesisDiffers):
		node.rejected(err)
		return nil
	case err != nil:
		node.failed(err)
		return nil
	case answer.Private && !s.cfg.Archive.Encrypts() && !s.cfg.Unencrypted:
		return ErrNoRecipients
	}
	s.output.private = s.output.private || answer.Private
	node.answered(answer.First, answer.Tip)

	if node.has(s.cursor.needed()) {
		if err := s.take(ctx, node, answer); err != nil {
			return err
		}
	}

	// A node that hears no quorum may be cut off from those that have failed.
	seesEnd := node.err == nil && node.tip == s.cursor.height && (answer.Synced || s.sources.allAnswer())
	s.current = seesEnd && s.cursor.knowsNextSet() && s.sources.haveNothingAbove(s.cursor.height)
	if s.current {
		s.output.noteComplete(asked)
	}
	return nil
}

// ask returns a node's answer about the block that the cursor needs. The first node also supplies the genesis.
func (s *session) ask(ctx context.Context, node Node) (*wire.Blocks, error) {
	raw, err := node.RawBlocks(ctx, s.cursor.needed())
	if err != nil {
		return nil, err
	}
	answer, err := wire.DecodeBlocks(raw)
	if err != nil {
		return nil, err
	}
	if answer.Genesis != s.cfg.Archive.GenesisHash() {
		return nil, fmt.Errorf("%w, %s", errGenesisDiffers, answer.Genesis)
	}

	if s.output.genesis == nil {
		return answer, s.learnGenesis(ctx, node)
	}
	return answer, nil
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

// take verifies the blocks of an answer, and adds those to the output that no segment has.
func (s *session) take(ctx context.Context, node *source, answer *wire.Blocks) error {
	blocks, next, err := s.cursor.advance(s.cfg.Archive, answer)
	if err != nil {
		node.rejected(err)
	}
	s.cursor = next

	for i := range blocks {
		b := &blocks[i]
		if b.Header.Height == s.extent.Height && !s.extent.OnlyInBase {
			s.status.endsAt(b.Time())
			continue
		}
		if err := s.output.add(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

// store writes the blocks and the snapshot that are due, and reports whether the writer works.
func (s *session) store(ctx context.Context) error {
	if s.current && !s.output.prepared { // finds a bucket that refuses writes before the first block does
		if err := s.output.prepare(ctx); err != nil {
			return err
		}
	}

	copied := s.copies.poll()
	canComplete := copied != nil && copied.Height <= s.cursor.height
	isEnding := s.cfg.Once && s.current && !s.copies.isBusy()
	if s.output.batch.isDue() || s.stuck != nil || canComplete || isEnding {
		if err := s.output.flush(ctx); err != nil {
			return err
		}
	}
	if canComplete {
		s.copies.complete(ctx)
	}
	if s.current && s.cursor.height > 0 {
		s.copies.startIfDue(ctx, s.sources.answering(), s.output.genesis)
	}

	switch {
	case s.stuck != nil && !s.cfg.Once && !isPermanent(s.stuck):
		s.status.fail(s.stuck)
	case s.current && s.output.batch.isEmpty():
		s.status.resume()
	}
	return nil
}

// needsBase reports whether the next blocks are useless without a state: those before them are lost, or the archive's
// first objects were deleted.
func (s *session) needsBase() bool {
	lacksStart := s.extent.Height > 0 && s.extent.First == 0
	return s.sources.haveLost(s.cursor.needed()) || lacksStart && s.current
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
	state, err := copyState(ctx, s.cfg.Archive, s.sources.answering(), s.output.genesis, true)
	if err == nil {
		err = s.cfg.Archive.CompleteSnapshot(ctx, state)
	}
	if err != nil {
		return fmt.Errorf("store a snapshot to continue from: %w", err)
	}
	s.status.snapshotStored(state)

	pause.For(ctx, firstRetry) // in case this base does not help
	return errListAgain
}
