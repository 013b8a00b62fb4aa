package exporter

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// followLosses takes out of the books what new losses have undone, and stores the node's list of losses.
func (s *session) followLosses(ctx context.Context, status *api.Status) error {
	seen := s.books.Losses()
	first, changed := status.Losses.FirstLostSince(seen)
	if !changed {
		return nil
	}

	// The first lost height is below that of the oldest new loss if the chain was restored from before one that was seen.
	unseen := slices.Clone(status.Losses.Since(seen))
	unseen[0].FirstHeight = first
	last := s.books.State().LastBlock()
	unseen = slices.DeleteFunc(unseen, func(loss api.Loss) bool { return loss.FirstHeight > last })

	loss, err := s.findLoss(ctx, status, unseen)
	if err != nil {
		return describeLoss(unseen[0], err)
	}
	if loss != nil {
		if err := s.undo(ctx, status, *loss); err != nil {
			return describeLoss(*loss, err)
		}
		return nil
	}

	if err := s.books.SetLosses(ctx, status.Losses); err != nil {
		return err
	}
	s.publishState()
	return nil
}

func describeLoss(loss api.Loss, err error) error {
	return fmt.Errorf("recovery %s has undone blocks, and the first lost height is %d: %w", loss.Recovery.Short(), loss.FirstHeight, err)
}

// findLoss returns the oldest of these losses that has undone an exported block, or nil. The heights cannot decide that,
// because the books may have been written after a loss without storing it. Unless the chain has their last block, they
// count as not complete afterwards.
func (s *session) findLoss(ctx context.Context, status *api.Status, unseen api.Losses) (*api.Loss, error) {
	if len(unseen) == 0 {
		return nil, nil
	}
	isIntact, lookupErr := s.chainHasLastBlock(ctx, status)
	if isIntact {
		return nil, nil
	}
	if err := s.invalidateCheck(ctx); err != nil {
		return nil, err
	}
	if lookupErr != nil {
		return nil, lookupErr
	}

	// Times increase with heights. So a row above the node's last block is lost if it is older than that block.
	state := s.books.State()
	mayLag := status.Height < state.LastBlock() && !status.BlockTime.After(state.ExportedUntil)
	if mayLag {
		return nil, fmt.Errorf("%w: it is at block %d, and the books reach block %d", errNodeBehind, status.Height, state.LastBlock())
	}

	for i := range unseen {
		isPast, err := s.wasWrittenAfter(ctx, status, unseen[i], unseen[i+1:])
		if err != nil {
			return nil, err
		}
		if !isPast {
			return &unseen[i], nil
		}
	}
	return nil, nil
}

func (s *session) chainHasLastBlock(ctx context.Context, status *api.Status) (bool, error) {
	state := s.books.State()
	if state.BlockHash.IsZero() { // nothing is exported yet
		return true, nil
	}
	if state.LastBlock() > status.Height {
		return false, nil
	}

	block, err := s.block(ctx, state.LastBlock())
	if err != nil {
		return false, err
	}
	return block.Hash == state.BlockHash, nil
}

// wasWrittenAfter reports whether the books have followed the chain through a loss, up to the first of some later ones.
func (s *session) wasWrittenAfter(ctx context.Context, status *api.Status, loss api.Loss, later api.Losses) (bool, error) {
	end := uint64(math.MaxUint64)
	if len(later) > 0 {
		end = later[0].FirstHeight
	}

	// The block at the first lost height proves nothing, because the recovery may have carried it.
	rows, err := s.books.FirstRowsFrom(ctx, loss.FirstHeight+1)
	if err != nil {
		return false, err
	}
	if rows.Height != 0 && rows.Height < end {
		return s.chainHasRows(ctx, status, rows)
	}
	if len(later) == 0 {
		return false, nil
	}

	// No row lies between the two losses, so the answer only decides which of them is named, and where the export resumes.
	block, err := s.block(ctx, loss.FirstHeight+1)
	if err != nil {
		return false, err
	}
	return s.books.State().ExportedUntil.After(block.Time.Time), nil
}

// chainHasRows reports whether the chain's block at the height of some rows has exactly these entries.
func (s *session) chainHasRows(ctx context.Context, status *api.Status, rows database.BlockRows) (bool, error) {
	if rows.Height > status.Height {
		return false, nil
	}

	var entries []api.Entry
	query := s.entriesFrom(api.CursorAt(s.scope.Genesis, rows.Height), chain.Hash{})
	for {
		page, err := s.fetch(ctx, query)
		if err != nil {
			return false, err
		}
		entries = append(entries, page.Entries...)
		if !page.More || page.CompleteHeight() >= rows.Height {
			break
		}
		query = query.After(page)
	}
	return rows.Equal(slices.DeleteFunc(entries, func(e api.Entry) bool { return e.Height != rows.Height })), nil
}

// undo returns the books to the last block that they share with the chain.
func (s *session) undo(ctx context.Context, status *api.Status, loss api.Loss) error {
	from, err := s.firstChangedHeight(ctx, status, loss)
	if err != nil {
		return err
	}
	resumeAt := max(from, s.books.State().From)
	if resumeAt > status.Height {
		return fmt.Errorf("waiting for block %d, at which the books begin again", resumeAt)
	}
	resume, err := s.block(ctx, resumeAt)
	if err != nil {
		return err
	}

	moved, err := s.books.Undo(ctx, &database.Undo{Loss: loss, Losses: status.Losses, From: from, Resume: resume})
	if err != nil {
		return err
	}
	s.described = nil // the name of a lost asset may be issued again
	s.needsCheck = true
	s.publishState()

	log := s.log.With("first_lost_height", loss.FirstHeight, "recovery", loss.Recovery.String())
	if moved == 0 {
		log.Info("a recovery has undone blocks, of which the books had no entry")
		return nil
	}
	log.Warn("a recovery has undone blocks, and their entries have moved to the view lost_entries", "entries", moved,
		"advice", "find the payments that were not repeated: see "+database.LossGuide)
	return nil
}

// firstChangedHeight is the first lost height, or the next one if the recovery has carried the block that the books have.
func (s *session) firstChangedHeight(ctx context.Context, status *api.Status, loss api.Loss) (uint64, error) {
	rows, err := s.books.FirstRowsFrom(ctx, loss.FirstHeight)
	if err != nil || rows.Height != loss.FirstHeight {
		return loss.FirstHeight, err
	}

	isCarried, err := s.chainHasRows(ctx, status, rows)
	if err != nil || !isCarried {
		return loss.FirstHeight, err
	}
	return loss.FirstHeight + 1, nil
}

func (s *session) block(ctx context.Context, height uint64) (*api.Block, error) {
	block, err := s.node.Block(ctx, strconv.FormatUint(height, 10))
	if err != nil {
		return nil, nodeFailure(err)
	}
	return block, nil
}
