package exporter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// session is the exporter during one connection to the database.
type session struct {
	*exporter
	node  *client.Client
	books *database.Books

	genesis   *chain.Genesis  // kept only while the openings of an export from block 1 are written
	described map[string]bool // the assets that this session has looked up
	hasWaited bool            // for another exporter
	// staleSince is since when the node has had no new block, and has not known that there is none. It is zero otherwise.
	staleSince time.Time
	markedAt   time.Time // when the node was asked for the last moment that this session has recorded
}

// step exports up to the newest block, and compares one page of balances if a check is due.
func (s *session) step(ctx context.Context) error {
	err := s.advance(ctx)
	if client.Code(err) == api.CodeCursorAhead {
		return s.handleOtherBlock(ctx, err)
	}
	return err
}

func (s *session) advance(ctx context.Context) error {
	if err := s.books.Confirm(ctx); err != nil {
		return err
	}
	s.publishState()

	asked := time.Now()
	moment, err := s.currentMoment(ctx)
	if err != nil {
		return err
	}
	status := &moment.Status
	s.noteFreshness(status)
	if err := s.followLosses(ctx, status); err != nil {
		return err
	}
	if err := s.awaitRecovery(ctx, status); err != nil {
		return err
	}

	err = s.exportTo(ctx, status.Height, status.BlockTime.Time)
	if errors.Is(err, client.ErrCallTimeout) {
		return s.handleTimeout(ctx, status, err)
	}
	if err != nil {
		return err
	}
	if knowsNewestBlock(status) {
		s.metrics.setSynced(asked)
	}
	if err := s.markCurrent(ctx, asked, moment); err != nil {
		return err
	}

	if !s.checkIsDue() {
		return nil
	}
	return s.checkPage(ctx)
}

// knowsNewestBlock is false for a node that is behind or cut off. The export is no more recent than its node.
func knowsNewestBlock(status *api.Status) bool {
	return status.HearsQuorum() && !status.CatchingUp
}

// errNodeBehind means that a node's entries end before a block that a node has reported.
var errNodeBehind = errors.New("the node lacks blocks that are final")

// exportTo stores entries until it has all of the block with this height and time. It always asks for one page, so that
// the node compares the last exported block with its own.
func (s *session) exportTo(ctx context.Context, height uint64, blockTime time.Time) error {
	s.metrics.chainHeight.Set(float64(height))
	state := s.books.State()
	progress := newProgress(s.log, state.Height, height, time.Now())

	query := s.entriesFrom(state.Cursor, state.BlockHash)
	page, err := s.fetch(ctx, query)
	if err != nil {
		return err
	}

	for page.More && page.CompleteHeight() < height {
		query = query.After(page)
		next, err := s.storeAndFetch(ctx, page, query)
		if err != nil {
			return err
		}
		progress.add(page, time.Now())
		s.succeeded()
		page = next
	}

	if page.CompleteHeight() < height {
		return fmt.Errorf("%w: its entries end before block %d", errNodeBehind, height)
	}
	if err := s.store(ctx, page, blockTime); err != nil {
		return err
	}
	progress.finish(page)
	return nil
}

// entriesFrom is the query for the entries of this export at a cursor.
func (s *session) entriesFrom(cursor string, blockHash chain.Hash) api.EntryQuery {
	return api.EntryQuery{
		Accounts: s.scope.Accounts, Assets: []string{api.AllAssets},
		Cursor: cursor, BlockHash: blockHash, Limit: s.pageSize,
	}
}

func (s *session) fetch(ctx context.Context, query api.EntryQuery) (*api.EntryPage, error) {
	page, err := s.node.Entries(ctx, query)
	if err != nil {
		return nil, nodeFailure(err)
	}
	return page, nil
}

// storeAndFetch stores a page while it fetches the next one, so that node and database work at the same time.
func (s *session) storeAndFetch(ctx context.Context, page *api.EntryPage, query api.EntryQuery) (next *api.EntryPage, err error) {
	both, untilFailure := errgroup.WithContext(ctx)
	both.Go(func() error { return s.store(ctx, page, time.Time{}) })
	both.Go(func() (err error) {
		next, err = s.fetch(untilFailure, query)
		return err
	})

	err = both.Wait()
	return next, err
}

// store appends a page, unless the chain has nothing new.
func (s *session) store(ctx context.Context, page *api.EntryPage, until time.Time) error {
	if page.Next == s.books.State().Cursor {
		return nil
	}
	for i := range page.Entries {
		if err := s.describe(ctx, page.Entries[i].Asset); err != nil {
			return err
		}
	}
	if err := s.books.Append(ctx, page, until); err != nil {
		return err
	}

	s.metrics.entries.Add(float64(len(page.Entries)))
	s.publishState()
	return nil
}

// publishState updates what mirrors the database: the metrics, and the version that the next session expects.
func (s *session) publishState() {
	s.version = s.books.Version()
	s.metrics.setState(s.books.State(), s.checkDueAt())
}
