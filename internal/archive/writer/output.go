package writer

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// checkInterval is how often the bucket is checked while no block is stored.
const checkInterval = time.Minute

var errEmptied = errors.New("the archive's genesis has disappeared: objects of the archive are being deleted")

// output stores the blocks of a session.
type output struct {
	archive *archive.Archive
	asker   *asker
	left    *leftBranches
	status  *reporter
	log     *slog.Logger

	genesis   *chain.Genesis // nil until a node has sent it
	continues bool           // the listing had blocks
	prepared  bool           // this session has found or written the genesis
	checkedAt time.Time      // of the last successful prepare
	batch     batch
}

// needsCheck reports whether prepare is due, so that a broken bucket is noticed also without new blocks.
func (o *output) needsCheck() bool { return time.Since(o.checkedAt) >= checkInterval }

// prepare stores what must exist before any block. It runs before each segment, so that a bucket that was emptied is
// noticed before nodes are told that they may prune.
func (o *output) prepare(ctx context.Context) error {
	if err := o.asker.checkPrivacy(); err != nil {
		return err
	}
	if err := o.left.check(ctx); err != nil {
		return err
	}
	root, err := o.archive.ReadRoot(ctx)
	if err != nil {
		return err
	}
	if o.prepared && !root.Genesis {
		return errEmptied
	}

	if o.asker.private.Load() && !root.Private {
		if err := o.archive.MarkPrivate(ctx); err != nil {
			return err
		}
	}
	if !o.prepared {
		if err := o.begin(ctx, root); err != nil {
			return err
		}
	}
	o.prepared, o.checkedAt = true, time.Now()
	return nil
}

// begin stores the genesis and the recoveries, unless they exist.
func (o *output) begin(ctx context.Context, root archive.Root) error {
	if !root.Genesis {
		if err := o.archive.WriteGenesis(ctx, o.genesis); err != nil {
			return err
		}
		if o.continues { // the blocks may have gone with it, after the listing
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
	if err := o.prepare(ctx); err != nil {
		return err
	}
	segment, err := o.archive.WriteSegment(ctx, o.batch.blocks, o.asker.private.Load())
	if err != nil {
		return err
	}

	o.log.Debug("segment stored", "first_height", segment.First, "height", segment.Last, "bytes", o.batch.bytes)
	o.status.stored(&o.batch.blocks[len(o.batch.blocks)-1])
	o.status.complete(o.batch.completeAt)
	o.status.resume()
	o.batch = batch{}
	return nil
}
