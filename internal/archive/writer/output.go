package writer

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

const (
	// checkInterval is how often the last segment is checked while no block is stored, and the root while blocks are.
	checkInterval = time.Minute
	// idleInterval is how often the root and the newest directory are listed while no block is stored.
	idleInterval = 5 * time.Minute
)

var errEmptied = errors.New("the archive's genesis has disappeared: objects of the archive are being deleted")

// output stores the blocks of a session.
type output struct {
	archive *archive.Archive
	asker   *asker
	left    *leftBranches
	audit   *audit
	rivals  *rivals
	status  *reporter
	log     *slog.Logger

	unencrypted bool // see [Config.Unencrypted]

	genesis       *chain.Genesis // nil until a node has sent it
	continues     bool           // the listing had blocks
	prepared      bool           // this session has found or written the genesis
	markedPrivate bool           // the private mark existed at rootListedAt
	rootListedAt  time.Time      // when the root was last found or made complete; zero: that is due
	checkedAt     time.Time      // of the last successful prepare
	batch         batch

	last      *archive.Segment  // the one that the batch continues, or nil
	lastBlock *archive.Block    // the last block of that segment; nil until a node has sent it
	others    []archive.Segment // that other writers had stored after last, at the latest prepare
	// overlaps means that another writer has used the name of a batch. Segments then begin one block earlier.
	overlaps bool
}

// needsCheck reports whether prepare is due, so that a broken bucket is noticed also without new blocks.
func (o *output) needsCheck() bool { return time.Since(o.checkedAt) >= checkInterval }

// prepare stores what must exist before any block, and checks that the last segment still exists. It runs before each
// segment, so that a bucket that was emptied or exchanged is noticed before nodes are told that they may prune.
func (o *output) prepare(ctx context.Context) error {
	if err := o.asker.checkPrivacy(); err != nil {
		return err
	}
	if err := o.left.check(ctx); err != nil {
		return err
	}

	lacksMark := o.asker.private.Load() && !o.markedPrivate
	if time.Since(o.rootListedAt) >= idleInterval || lacksMark || o.last == nil {
		if err := o.prepareRoot(ctx); err != nil {
			return err
		}
	}
	if err := o.checkLast(ctx); err != nil {
		return err
	}
	o.checkedAt = time.Now()
	return nil
}

// checkLast returns [archive.ErrShrunk] if the last segment is gone, and notes what other writers have stored after it.
func (o *output) checkLast(ctx context.Context) error {
	if o.last == nil {
		return nil
	}
	others, err := o.archive.SegmentsAfter(ctx, *o.last)
	if err != nil {
		return err
	}
	o.others = others
	if len(others) > 0 {
		o.rivals.noteSegment(others[0].Last)
	}
	return nil
}

func (o *output) prepareRoot(ctx context.Context) error {
	root, err := o.archive.ReadRoot(ctx)
	if err != nil {
		return err
	}
	if o.prepared && !root.Genesis {
		return errEmptied
	}
	if !o.prepared && !root.Empty {
		if err := o.checkEncryption(ctx); err != nil {
			return err
		}
	}

	isPrivate := o.asker.private.Load() || o.markedPrivate
	if isPrivate && !root.Private {
		if err := o.archive.MarkPrivate(ctx); err != nil {
			return err
		}
	}
	if !o.prepared {
		if err := o.begin(ctx, root); err != nil {
			return err
		}
	}
	o.prepared, o.markedPrivate, o.rootListedAt = true, isPrivate || root.Private, time.Now()
	return nil
}

// checkEncryption returns [ErrEncrypted] if this writer would stop encrypting the archive without being asked to.
func (o *output) checkEncryption(ctx context.Context) error {
	if o.archive.Encrypts() || o.unencrypted {
		return nil
	}
	encrypted, err := o.archive.IsEncrypted(ctx, o.genesis, o.last)
	if err == nil && encrypted {
		return ErrEncrypted
	}
	return err
}

// begin stores the genesis and the recoveries, unless they exist.
func (o *output) begin(ctx context.Context, root archive.Root) error {
	if !root.Genesis {
		if err := o.archive.WriteGenesis(ctx, o.genesis); err != nil {
			return err
		}
		if o.continues { // the blocks may have gone with it, after the listing
			o.status.warn("the genesis is stored again", lossWarningLife,
				"The archive's genesis.json was missing, and the writer has stored it again. Check that nothing deletes objects.")
			return errEmptied
		}
	}
	return o.archive.WriteRecoveries(ctx)
}

// add takes the next block, and stores the segment that it fills or ends.
func (o *output) add(ctx context.Context, b *archive.Block) error {
	if !o.batch.hasRoomFor(b) {
		if err := o.flush(ctx); err != nil {
			return err
		}
	}

	o.batch.add(b)
	if o.archive.EndsSegment(b.Header.Height) {
		return o.flush(ctx)
	}
	return nil
}

// noteComplete records that no final block existed at a time beyond those that were added.
func (o *output) noteComplete(at time.Time) {
	if o.batch.isEmpty() {
		o.status.complete(at)
	} else {
		o.batch.completeAt = at
	}
}

// flush stores the batch, if there is one.
func (o *output) flush(ctx context.Context) error {
	if o.batch.isEmpty() {
		return nil
	}
	if time.Since(o.rootListedAt) >= checkInterval {
		o.rootListedAt = time.Time{}
	}
	if err := o.prepare(ctx); err != nil {
		return err
	}
	segment, err := o.archive.WriteSegment(ctx, o.segmentBlocks(), o.asker.private.Load())
	if err != nil {
		return err
	}

	o.log.Debug("segment stored", "first_height", segment.First, "height", segment.Last, "bytes", o.batch.bytes)
	o.last, o.lastBlock = &segment, new(o.batch.blocks[len(o.batch.blocks)-1])
	o.audit.grew(segment)
	o.status.stored(o.lastBlock)
	o.status.complete(o.batch.completeAt)
	o.status.resume()
	o.batch = batch{}
	return nil
}

// segmentBlocks returns the batch, after the block before it if another writer closes its segments at the same heights. The
// names then differ, so neither replaces an object that only the other's recipients can read.
func (o *output) segmentBlocks() []archive.Block {
	blocks := o.batch.blocks
	first, last := blocks[0].Header.Height, blocks[len(blocks)-1].Header.Height
	isTaken := func(first uint64) bool {
		return slices.ContainsFunc(o.others, func(s archive.Segment) bool { return s.First == first && s.Last == last })
	}
	o.overlaps = o.overlaps || isTaken(first)

	canOverlap := o.lastBlock != nil && !o.archive.EndsSegment(first-1) && o.batch.hasRoomFor(o.lastBlock)
	if o.overlaps && canOverlap && !isTaken(first-1) {
		return append([]archive.Block{*o.lastBlock}, blocks...)
	}
	return blocks
}

// insert stores consecutive blocks that are missing below the archive's end. A crash leaves some of them missing. An
// object that the bucket refuses is a [writeError].
func (o *output) insert(ctx context.Context, blocks []archive.Block, apart bool) error {
	write := o.archive.WriteSegment
	if apart {
		write = o.archive.WriteEarlier
	}

	var part batch
	for i := range blocks {
		part.add(&blocks[i])
		isFull := i == len(blocks)-1 || !part.hasRoomFor(&blocks[i+1]) || o.archive.EndsSegment(blocks[i].Header.Height)
		if !isFull {
			continue
		}

		if err := o.prepare(ctx); err != nil {
			return err
		}
		segment, err := write(ctx, part.blocks, o.asker.private.Load())
		if err != nil {
			return writeError{err}
		}
		o.log.Debug("missing blocks stored", "first_height", segment.First, "height", segment.Last)
		o.audit.stored(segment)
		part = batch{}
	}
	return nil
}
