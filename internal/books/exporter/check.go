package exporter

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/httpapi/api"
)

// checkDueAt is when the next pass over the balances should begin, or when the current one should have begun.
func (s *session) checkDueAt() time.Time {
	state := s.books.State()
	if !state.Complete {
		return state.CheckedAt
	}
	return state.CheckedAt.Add(s.checkEvery)
}

func (s *session) checkIsDue() bool {
	state := s.books.State()
	isUnderWay := !state.Complete || state.NeedsRecheck || state.PassCursor != ""
	return isUnderWay || s.needsCheck || !time.Now().Before(s.checkDueAt())
}

// checkPage compares the next page of the chain's balances with the sums of the entries up to that page's height.
func (s *session) checkPage(ctx context.Context) error {
	page, err := s.reachBalances(ctx)
	if err != nil {
		return err
	}

	state := s.books.State()
	span := spanOf(page, state.PassAfter)
	sums, err := s.books.Sums(ctx, span, page.Height)
	if err != nil {
		return err
	}

	balances := unitsOf(page)
	openings, err := s.openings(ctx, span, balances, sums)
	if err != nil {
		return err
	}
	comparison := &database.Comparison{
		Span: span, Height: page.Height, Next: page.Next, Time: time.Now(),
		Openings: openings, Differences: differences(balances, sums, openings),
	}
	for key := range openings {
		if err := s.describe(ctx, key.Asset); err != nil {
			return err
		}
	}
	if err := s.books.Record(ctx, comparison); err != nil {
		return err
	}

	s.publishState()
	if state.PassCursor == "" { // a pass that was under way has not seen all of these books
		s.needsCheck = false
	}
	if page.Next == "" {
		s.finishCheck()
	}
	return nil
}

// reachBalances returns the next page of balances, once the export has reached its height.
func (s *session) reachBalances(ctx context.Context) (*api.BalancePage, error) {
	page, err := s.node.Balances(ctx, api.BalanceQuery{
		Accounts: s.scope.Accounts, Assets: []string{api.AllAssets}, Cursor: s.books.State().PassCursor, Limit: s.pageSize,
	})
	if err != nil {
		return nil, nodeFailure(err)
	}
	if err := s.exportTo(ctx, page.Height, page.Time.Time); err != nil {
		return nil, err
	}

	// If the chain was restored meanwhile, the page is of a block that the entries do not include.
	if _, err := s.fetch(ctx, s.probe(page.Height+1, page.BlockHash)); err != nil {
		return nil, err
	}
	return page, nil
}

// openings returns the opening balances that are missing in a span.
func (s *session) openings(ctx context.Context, span database.Span, balances, sums units) (units, error) {
	state := s.books.State()
	if state.Complete {
		return nil, nil // a later difference is reported, and never booked
	}
	if state.BeginsAfterFirstBlock() {
		return subtract(balances, sums), nil
	}

	// The balances minus all entries must equal the genesis. Booking the genesis makes anything else a difference.
	if s.genesis == nil {
		genesis, _, err := s.node.Genesis(ctx)
		if err != nil {
			return nil, nodeFailure(err)
		}
		s.genesis = genesis
	}
	return genesisUnits(s.genesis, s.scope.Accounts, span), nil
}

func (s *session) finishCheck() {
	s.genesis = nil

	state := s.books.State()
	if state.Differences > 0 {
		s.log.Error("the books differ from the chain: see the view differences", "balances", state.Differences,
			"advice", "do not rely on them; restore a good dump, or export to another --schema: see "+database.RestoreGuide)
		return
	}
	if state.BeginsAfterFirstBlock() {
		s.log.Info("the books match the chain in their balances, but lack the entries before their first block",
			"from", state.From, "height", state.Height)
		return
	}
	s.log.Info("the books match the chain", "height", state.Height)
}
