package writer

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

var errEmptied = errors.New("the archive's genesis has disappeared: objects of the archive are being deleted")

// output stores the blocks of a session.
type output struct {
	archive *archive.Archive
	status  *reporter
	log     *slog.Logger

	genesis  *chain.Genesis // nil until a node has sent it
	private  bool           // a node has said so
	prepared bool           // this session has found or written the genesis
	batch    batch
}

// prepare stores what must exist before any block. It runs before each segment, so that a bucket that was emptied is
// noticed before nodes are told that they may prune.
func (o *output) prepare(ctx context.Context) error {
	root, err := o.archive.ReadRoot(ctx)
	if err != nil {
		return err
	}
	if o.prepared && !root.Genesis {
		return errEmptied
	}
	if o.private && !root.Private {
		if err := o.archive.MarkPrivate(ctx); err != nil {
			return err
		}
	}
	if o.prepared {
		return nil
	}

	if !root.Genesis {
		if err := o.archive.WriteGenesis(ctx, o.genesis); err != nil {
			return err
		}
	}
	if err := o.archive.WriteRecoveries(ctx); err != nil {
		return err
	}
	o.prepared = true
	return nil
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
	segment, err := o.archive.WriteSegment(ctx, o.batch.blocks, o.private)
	if err != nil {
		return err
	}

	o.log.Debug("segment stored", "first_height", segment.First, "height", segment.Last, "bytes", o.batch.bytes)
	o.status.complete(o.batch.completeAt)
	o.status.stored(&o.batch.blocks[len(o.batch.blocks)-1])
	o.status.resume()
	o.batch = batch{}
	return nil
}
