package exporter

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// open waits for other exporters of the schema, and loads its export or begins one.
func (s *session) open(ctx context.Context) error {
	if err := s.awaitLeadership(ctx); err != nil {
		return err
	}
	if err := s.load(ctx); err != nil {
		return err
	}
	if err := s.adopt(ctx); err != nil {
		return err
	}
	if err := s.describeStored(ctx); err != nil {
		return err
	}

	s.publishState()
	s.log.Info("exporting", "database", s.target.Database, "schema", s.target.Schema, "cursor", s.books.State().Cursor)
	if state := s.books.State(); state.BeginsAfterFirstBlock() {
		s.log.Warn("the books are incomplete: they lack the entries before their first block", "from", state.From,
			"advice", "for those, export to another --schema: "+advice.AskForOldBlocks)
	}
	if !s.books.IsGuardedAgainstRestores() {
		s.log.Warn("the books are not guarded against a wrong restore, because this role may not change their views and triggers",
			"advice", "start the exporter once with the role that owns the tables: see "+database.RestoreGuide)
	}
	if !s.books.GuardsPeriods() {
		s.log.Warn("balance_at answers for periods whose end the books have not seen, because this role may not change it",
			"advice", "start the exporter once with the role that owns the tables")
	}
	if !s.books.KeepsLostEntries() {
		s.log.Warn("the export cannot continue after a loss of entries, because this role may not create the view lost_entries",
			"advice", "start the exporter once with the role that owns the tables: see "+database.LossGuide)
	}
	return nil
}

// load reads the books. Only a process that has never seen any begins new ones, which would be in the way of a restore.
func (s *session) load(ctx context.Context) error {
	err := s.books.Load(ctx, s.scope)
	switch {
	case errors.Is(err, database.ErrIncomplete):
		s.hadBooks = true
		s.metrics.clearState()
	case errors.Is(err, database.ErrNoBooks) && s.hadBooks:
		s.metrics.clearState()
		return fmt.Errorf("the books have vanished from schema %s: restore them, or restart the exporter to begin new ones: see %s",
			s.target.Schema, database.RestoreGuide)
	case errors.Is(err, database.ErrNoBooks):
		return s.create(ctx)
	}
	return err
}

// adopt makes a check due if this process was not the last to write the books.
func (s *session) adopt(ctx context.Context) error {
	s.hadBooks = true
	found := s.books.Version()
	if found == s.version {
		return nil
	}

	s.needsCheck = true
	s.metrics.setBooks(s.books.State())
	if !found.Replaces(s.version) {
		return nil
	}
	s.log.Warn("the books were restored or rewritten, and count as incomplete until they are checked", "height", s.books.State().Height)
	return s.books.InvalidateCheck(ctx)
}

// create begins an export. It first asks the node, so that a wrong flag leaves nothing in the database.
func (s *session) create(ctx context.Context) error {
	from, err := s.firstBlock(ctx)
	if err != nil {
		return err
	}
	opening, err := s.timeBefore(ctx, from)
	if err != nil {
		return nodeFailure(err)
	}

	scope := s.scope
	scope.From = from
	return s.books.Create(ctx, scope, opening)
}

// firstBlock is the block of --from, by default 1. It fails unless a node answers with its entries.
func (s *session) firstBlock(ctx context.Context) (uint64, error) {
	status, err := s.node.Status(ctx)
	if err != nil {
		return 0, nodeFailure(err)
	}
	from := max(s.scope.From, 1)
	if from > max(status.Height, 1) {
		if from <= status.SyncTarget {
			return 0, fmt.Errorf("%w: it is at block %d, and --from is %d", errNodeBehind, status.Height, from)
		}
		return 0, stopError{fmt.Errorf("--from %d: the chain ends at block %d", from, status.Height)}
	}

	_, err = s.node.Entries(ctx, s.probe(from, chain.Hash{}))
	if err == nil {
		return from, nil
	}
	if client.Code(err) != api.CodePruned {
		return 0, nodeFailure(err)
	}

	page, err := s.fetch(ctx, api.EntryQuery{Limit: 1})
	if err != nil {
		return 0, err
	}
	cause := fmt.Errorf("no node that answered has the entries of block %d, with which the export would begin; "+
		"those of %s begin at block %d", from, s.node.Address(), page.FirstHeight)
	otherwise := fmt.Sprintf(", or accept books without the earlier entries with --from %d", page.FirstHeight)
	return 0, stopError{advice.ForOldBlocks(cause, otherwise)}
}

// probe is a small query that fails unless a node has the entries of a block, after a block with this hash if it is set.
func (s *session) probe(height uint64, previous chain.Hash) api.EntryQuery {
	query := s.entriesFrom(api.CursorAt(s.scope.Genesis, height), previous)
	query.Limit = 1
	return query
}

// timeBefore is the time of the opening balances: that of the genesis, or of the block before the first. If no node has that
// block, it is the millisecond before the first.
func (s *session) timeBefore(ctx context.Context, first uint64) (api.Timestamp, error) {
	if first == 1 {
		genesis, _, err := s.node.Genesis(ctx)
		if err != nil {
			return api.Timestamp{}, err
		}
		return api.TimeOfMillis(genesis.Time), nil
	}

	// A period may begin between the two blocks, and must then open with these balances. A node that began with a snapshot has
	// the block of the snapshot.
	if last, err := s.node.Block(ctx, strconv.FormatUint(first-1, 10)); err == nil {
		return last.Time, nil
	}

	block, err := s.node.Block(ctx, strconv.FormatUint(first, 10))
	if err != nil {
		return api.Timestamp{}, err
	}
	return api.TimeOf(block.Time.Add(-time.Millisecond)), nil
}
