package query

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/entries"
	"github.com/posnet/posnet/node/store"
)

// A page of entries ends once it has read so many blocks, or so many bytes of their transactions.
const (
	maxEntryBlocks = 1024
	maxEntryBytes  = 16 << 20
)

// entryScan fills one page of entries, position by position, in the order of the query.
type entryScan struct {
	query    *api.EntryQuery
	accounts map[chain.Address]bool // of the query; empty: all
	blocks   *paidBlocks
	assets   *assets

	found []api.Entry
	rest  span // what is not read yet

	// asset is the subject of the only asset of a query of accounts, if that is not POS; otherwise nil.
	asset *chain.Address
}

func newEntryScan(q *api.EntryQuery, blocks *paidBlocks, whole span) *entryScan {
	s := &entryScan{
		query: q, accounts: map[chain.Address]bool{}, blocks: blocks, assets: newAssets(blocks.view),
		found: []api.Entry{}, rest: whole,
	}
	for _, account := range q.Accounts {
		s.accounts[account] = true
	}
	return s
}

// The directions of the index in which an account has entries: of any asset, and of one other than POS.
var (
	allDirections = []store.Direction{
		store.Sent, store.Received, store.Staked, store.Forged, store.SentWithTicket, store.Dealt, store.Gave, store.Got,
	}
	assetDirections = []store.Direction{store.Dealt, store.Gave, store.Got}
)

// fill reads the page, through the index where that finds the positions. index is nil if the node has none.
func (s *entryScan) fill(ctx context.Context, index *history.Index) error {
	filter, err := s.assets.filter(s.query.Assets)
	if err != nil {
		return err
	}

	hasAccounts := len(s.query.Accounts) > 0
	switch {
	case !filter.pos && len(filter.named) == 0: // none of the assets exists
		s.skip(s.rest)
		return nil
	case hasAccounts && filter.pos:
		return s.readIndexed(ctx, index, s.query.Accounts, allDirections)
	case hasAccounts:
		if len(filter.named) == 1 {
			s.asset = new(store.AssetSubject(filter.named[0]))
		}
		return s.readIndexed(ctx, index, s.query.Accounts, assetDirections)
	case filter.pos || index == nil:
		return s.readAll(ctx)
	}

	subjects := make([]chain.Address, len(filter.named))
	for i, number := range filter.named {
		subjects[i] = store.AssetSubject(number)
	}
	return s.readIndexed(ctx, index, subjects, []store.Direction{store.Moved})
}

func (s *entryScan) isFull() bool {
	return len(s.found) >= s.query.Limit || s.blocks.count >= maxEntryBlocks || s.blocks.bytes >= maxEntryBytes
}

// readAll reads every position, and at least one, until the page is full.
func (s *entryScan) readAll(ctx context.Context) error {
	for !s.rest.isEmpty() {
		at, err := s.nextPosition()
		if err != nil {
			return err
		}
		if err := s.read(ctx, at); err != nil {
			return err
		}
		if s.isFull() {
			break
		}
	}
	return nil
}

// nextPosition returns the first position of the rest, in the order of the query.
func (s *entryScan) nextPosition() (store.TxLocation, error) {
	if !s.query.Descending {
		return s.rest.from.TxLocation, nil
	}

	end := s.rest.to
	if end.Index > 0 {
		return store.TxLocation{Height: end.Height, Index: end.Index - 1}, nil
	}
	b, _, err := s.blocks.at(end.Height - 1)
	if err != nil {
		return store.TxLocation{}, err
	}
	return store.TxLocation{Height: end.Height - 1, Index: uint32(len(b.Txs))}, nil
}

// readIndexed reads the positions that the index has for some accounts or assets, so blocks without them cost nothing.
func (s *entryScan) readIndexed(ctx context.Context, index *history.Index, subjects []chain.Address, in []store.Direction) error {
	if s.rest.isEmpty() {
		return nil
	}
	places, searched, err := s.findPlaces(ctx, index, subjects, in)
	if err != nil {
		return historyError(err)
	}
	if err := index.CheckComplete(searched.from, searched.to); err != nil {
		return historyError(err)
	}

	missed := false // the last position had no entry
	for i, at := range places {
		if i > 0 && s.isFull() {
			return nil
		}
		if missed && s.asset != nil && s.rest.contains(at) {
			if err := s.skipOtherAssets(index, at); err != nil {
				return historyError(err)
			}
		}
		if !s.rest.contains(at) {
			continue
		}

		before := len(s.found)
		if err := s.read(ctx, at); err != nil {
			return err
		}
		missed = len(s.found) == before
	}

	s.skip(searched)
	return nil
}

// skipOtherAssets skips from the accounts' next position to the next one at which anyone has entries of the asset. So an
// account's transactions in other assets are not read.
func (s *entryScan) skipOtherAssets(index *history.Index, next store.TxLocation) error {
	descending := s.query.Descending
	skipped := s.rest
	if descending {
		skipped.to = history.After(next)
	} else {
		skipped.from.TxLocation = next
	}

	moved, err := index.Find(*s.asset, store.Moved, skipped.from, skipped.to, 1, descending)
	switch {
	case err != nil:
		return err
	case len(moved) == 0:
	case descending:
		skipped.from = history.After(moved[0])
	default:
		skipped.to.TxLocation = moved[0]
	}

	if err := index.CheckComplete(skipped.from, skipped.to); err != nil {
		return err
	}
	s.skip(skipped)
	return nil
}

// skip removes a span that has no further entries from the start of the rest, in the order of the query.
func (s *entryScan) skip(done span) {
	switch {
	case done.isEmpty():
	case s.query.Descending:
		s.rest.to = earlier(s.rest.to, done.from)
	default:
		s.rest.from = later(s.rest.from, done.to)
	}
}

// findPlaces returns the first positions of the subjects, as many as the limit, in the order of the query. The span has
// no other position of them.
func (s *entryScan) findPlaces(
	ctx context.Context, index *history.Index, subjects []chain.Address, in []store.Direction,
) ([]store.TxLocation, span, error) {
	limit, descending := s.query.Limit, s.query.Descending
	searched := s.rest

	var places []store.TxLocation
	for _, subject := range subjects {
		if err := ctx.Err(); err != nil {
			return nil, searched, err
		}
		for _, direction := range in {
			some, err := index.Find(subject, direction, searched.from, searched.to, limit+1, descending)
			if err != nil {
				return nil, searched, err
			}
			if len(some) == 0 {
				continue
			}

			places = append(places, some...)
			slices.SortFunc(places, store.TxLocation.Compare)
			places = slices.Compact(places)

			surplus := len(places) - limit
			switch {
			case surplus <= 0:
			case descending:
				places = places[surplus:]
				searched.from.TxLocation = places[0]
			default:
				searched.to.TxLocation = places[limit]
				places = places[:limit]
			}
		}
	}

	if descending {
		slices.Reverse(places)
	}
	return places, searched, nil
}

// read adds the entries of a position that the query asks for, and removes everything up to it from the rest.
func (s *entryScan) read(ctx context.Context, at store.TxLocation) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	b, paid, err := s.blocks.at(at.Height)
	if err != nil {
		return err
	}

	before := len(s.found)
	s.found, err = entries.Append(s.found, b, paid, int(at.Index), s.assets.name)
	if err != nil {
		return err
	}
	added := slices.DeleteFunc(s.found[before:], s.excludes)
	s.found = s.found[:before+len(added)]

	if s.query.Descending {
		slices.Reverse(added)
		s.rest.to.TxLocation = at
	} else {
		s.rest.from = positionBehind(b, at)
	}
	return nil
}

func (s *entryScan) excludes(e api.Entry) bool {
	isOtherAccount := len(s.accounts) > 0 && !s.accounts[e.Account]
	return isOtherAccount || !includesAsset(s.query.Assets, e.Asset)
}
