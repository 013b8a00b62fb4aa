package writer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/archive/wire"
)

const (
	// firstWindow is a guess at the number of blocks in a node's answer.
	firstWindow = 1024
	// fillRest is how long a node is not asked for missing blocks after copying them has failed.
	fillRest = time.Minute
)

// filler stores the blocks that are missing below the archive's end, one answer of a node at a time.
//
// It works downwards. The name of the segment above a hole has a hash, and each block has that of its parent. So it can
// prove that a block is the archive's even if no node has the block below the hole.
type filler struct {
	archive *archive.Archive
	asker   *asker
	sources *sources
	status  *reporter

	anchor  progress.Mark // the parent of the lowest block of the last step
	window  uint64        // the number of blocks in the last answer
	failure error         // of the last step, or nil
}

// step reports whether it has asked a node. Its errors are not those of the node.
func (f *filler) step(ctx context.Context, e *archive.Extent, out *output) (bool, error) {
	for _, span := range wanted(e, f.sources) {
		anchor := span.Above
		if span.Last <= f.anchor.Height && f.anchor.Height < anchor.Height {
			anchor = f.anchor
		}
		if node := f.sources.fillerOf(span, anchor); node != nil {
			return true, f.fill(ctx, e, out, node, span, anchor)
		}
	}
	return false, nil
}

func (f *filler) fill(
	ctx context.Context, e *archive.Extent, out *output, node *source, span archive.Range, anchor progress.Mark,
) error {
	blocks, err := f.fetch(ctx, node, span.First, anchor)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		f.fail(node, span.Gap, err)
	}
	if len(blocks) == 0 {
		return nil
	}

	lowest := &blocks[0].Header
	if lowest.Height <= span.Last {
		err := out.insert(ctx, blocks[:span.Last-lowest.Height+1], span.Apart)
		if _, isRefused := errors.AsType[writeError](err); isRefused && ctx.Err() == nil {
			f.fail(node, span.Gap, err) // an old directory may be read-only, which must not stop new blocks
			return nil
		}
		if err != nil {
			return err
		}
	}
	if anchor != f.anchor && !span.Apart {
		f.announce(e, span.Gap)
	}
	f.anchor, f.failure = progress.Mark{Height: lowest.Height - 1, Hash: lowest.Parent}, nil
	return nil
}

// fetch returns verified blocks that end with the anchor, and begin no lower than first. It returns none if it has learnt
// that it must ask for fewer.
func (f *filler) fetch(ctx context.Context, node *source, first uint64, anchor progress.Mark) ([]archive.Block, error) {
	from := max(first, node.first, anchor.Height+1-min(f.window, anchor.Height))
	answer, err := f.asker.ask(ctx, node, from)
	if err != nil {
		return nil, err
	}
	if answer.First > from { // it has pruned since its last answer
		node.first = answer.First
		return nil, nil
	}

	blocks, err := decodeAnswer(f.archive, answer, from)
	if err != nil {
		return nil, err
	}
	f.window = uint64(len(blocks))
	if from+f.window <= anchor.Height {
		return nil, nil
	}

	blocks = blocks[:anchor.Height-from+1]
	if err := f.verify(blocks, answer, anchor); err != nil {
		return nil, err
	}
	return blocks, nil
}

// verify checks consecutive blocks that must end with the anchor. The hashes do not cover all signatures.
func (f *filler) verify(blocks []archive.Block, answer *wire.Blocks, anchor progress.Mark) error {
	if last := &blocks[len(blocks)-1]; last.Hash != anchor.Hash {
		return fmt.Errorf("its block %d is %s, and the archive's is %s", anchor.Height, last.Hash.Short(), anchor.Hash.Short())
	}

	sets, err := setsOf(answer)
	if err != nil {
		return err
	}
	for i := range blocks {
		if err := checkFinal(f.archive, &blocks[i], sets[blocks[i].Header.Set]); err != nil {
			return err
		}
	}
	return nil
}

// announce warns of a hole that the writer has begun to fill. One below a base needs no explanation: the writer made it.
func (f *filler) announce(e *archive.Extent, gap progress.Gap) {
	isBelowBase := slices.ContainsFunc(e.Bases, func(base archive.Snapshot) bool {
		return base.Height == gap.Last || base.Height == gap.Last+1
	})
	if !isBelowBase {
		f.status.warn("missing blocks are stored again", lossWarningLife, fmt.Sprintf(
			"The blocks %d to %d were missing from the archive, and the writer stores again what nodes still have. "+
				"Check that no lifecycle rule deletes objects, and that the archive's volume or server has not changed.",
			gap.First, gap.Last))
	}
}

func (f *filler) fail(node *source, gap progress.Gap, err error) {
	node.fillFailedAt = time.Now()
	f.failure = fmt.Errorf("copy the missing blocks %d to %d from %s: %w", gap.First, gap.Last, node.Address(), err)
	f.status.warn("failed to store missing blocks", 2*fillRest,
		fmt.Sprintf("The writer could not %v. Correct that; it tries again each minute.", f.failure))
}
