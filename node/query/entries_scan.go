package query

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/entries"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi/api"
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

	found []api.Entry
	rest  span // what is not read yet
}

func newEntryScan(q *api.EntryQuery, blocks *paidBlocks, whole span) *entryScan {
	s := &entryScan{query: q, accounts: map[chain.Address]bool{}, blocks: blocks, found: []api.Entry{}, rest: whole}
	for _, account := range q.Accounts {
		s.accounts[account] = true
	}
	return s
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

// readIndexed reads the positions that the index has for the accounts, so blocks without them cost nothing.
func (s *entryScan) readIndexed(ctx context.Context, index *history.Index) error {
	if s.rest.isEmpty() {
		return nil
	}
	places, searched, err := s.findPlaces(ctx, index)
	if err != nil {
		return historyError(err)
	}
	if err := index.CheckComplete(searched.from, searched.to); err != nil {
		return historyError(err)
	}

	for i, at := range places {
		if i > 0 && s.isFull() {
			return nil
		}
		if err := s.read(ctx, at); err != nil {
			return err
		}
	}

	s.skip(searched)
	return nil
}

// skip removes a span that has no further entries from the start of the rest, in the order of the query.
func (s *entryScan) skip(done span) {
	switch {
	case done.isEmpty():
	case s.query.Descending:
		s.rest.to = done.from
	default:
		s.rest.from = done.to
	}
}

// findPlaces returns the first positions of the accounts, as many as the limit, in the order of the query. The span has
// no other position of them.
func (s *entryScan) findPlaces(ctx context.Context, index *history.Index) ([]store.TxLocation, span, error) {
	limit, descending := s.query.Limit, s.query.Descending
	searched := s.rest

	var places []store.TxLocation
	for _, account := range s.query.Accounts {
		if err := ctx.Err(); err != nil {
			return nil, searched, err
		}
		for _, direction := range []store.Direction{store.Sent, store.Received, store.Staked, store.Forged} {
			some, err := index.Find(account, direction, searched.from, searched.to, limit+1, descending)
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
	s.found, err = entries.Append(s.found, b, paid, int(at.Index), nil)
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
