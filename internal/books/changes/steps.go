package changes

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

// position is a place in the chain, in a form that can be compared.
type position struct{ height, index uint64 }

// parsePosition reads the index from a position such as 812.3.c1571854.
func parsePosition(height uint64, text string) position {
	_, rest, _ := strings.Cut(text, ".")
	digits, _, _ := strings.Cut(rest, ".")
	index, _ := strconv.ParseUint(digits, 10, 64) // a wrong one cannot change the sum of a block
	return position{height, index}
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.height, other.height), cmp.Compare(p.index, other.index))
}

// step is what a transaction did to an account, or what a block itself paid to it.
type step struct {
	position
	tx      *api.HistoryTx // nil if the history has none here
	entries []api.Entry    // in the order of the chain
}

// steps merges the history and the entries of an account, newest first.
type steps struct {
	client  *client.Client
	account chain.Address

	history      []step     // read and not returned yet
	historyQuery url.Values // for the next page; nil after the last one

	entries    []step          // read and not returned yet
	entryQuery *api.EntryQuery // for the next page; nil after the last one

	firstBlock   uint64 // the first block that the node has
	completeFrom uint64 // the first block of which the node knows all changes; it only grows
}

func newSteps(c *client.Client, request Request, protocol uint64) *steps {
	s := &steps{client: c, account: request.Account}

	since := request.Period.Since
	s.historyQuery = url.Values{"payouts": {"stake"}, "limit": {"100"}} // forged blocks are far more, and entries have larger pages
	if !since.IsZero() {
		s.historyQuery.Set("since", since.Format(time.RFC3339Nano))
	}

	if protocol >= chain.Version3 {
		s.historyQuery.Set("kinds", "all")
	}
	s.entryQuery = &api.EntryQuery{
		Accounts: []chain.Address{request.Account}, Since: since, Descending: true, Limit: statement.PageSize,
	}
	return s
}

// endWith leaves out the blocks after a time. Call it before the first step.
func (s *steps) endWith(last time.Time) {
	until := last.Add(time.Millisecond)
	s.historyQuery.Set("until", until.UTC().Format(time.RFC3339Nano))
	s.entryQuery.Until = until
}

// next returns the next older step, or nil after the oldest.
func (s *steps) next(ctx context.Context) (*step, error) {
	if err := s.readHistory(ctx); err != nil {
		return nil, err
	}
	if err := s.readEntries(ctx); err != nil {
		return nil, err
	}

	var order int // above 0: the step of the history is newer
	switch {
	case len(s.history) == 0 && len(s.entries) == 0:
		return nil, nil
	case len(s.entries) == 0:
		order = 1
	case len(s.history) == 0:
		order = -1
	default:
		order = s.history[0].compare(s.entries[0].position)
	}

	var fromHistory, fromEntries step
	if order >= 0 {
		fromHistory = s.history[0]
		s.history = s.history[1:]
	}
	if order <= 0 {
		fromEntries = s.entries[0]
		s.entries = s.entries[1:]
	}

	at := cmp.Or(fromHistory.position, fromEntries.position)
	if at.height < s.completeFrom {
		return &step{position: at, tx: fromHistory.tx, entries: fromHistory.entries}, nil
	}
	return &step{position: at, tx: fromHistory.tx, entries: fromEntries.entries}, nil
}

// readHistory reads pages until there is a step, or the history has ended.
func (s *steps) readHistory(ctx context.Context) error {
	for len(s.history) == 0 && s.historyQuery != nil {
		page, err := s.client.History(ctx, s.account, s.historyQuery)
		if err != nil {
			return err
		}
		s.firstBlock = page.FirstHeight
		s.completeFrom = max(s.completeFrom, page.FirstHeight, page.PayoutsFrom)
		s.history = stepsOfHistory(page, s.account)

		if page.Next == nil {
			s.historyQuery = nil
			break
		}
		s.historyQuery.Set("cursor", *page.Next)
	}
	return nil
}

// readEntries reads pages until there is a step, or the entries have ended.
func (s *steps) readEntries(ctx context.Context) error {
	for len(s.entries) == 0 && s.entryQuery != nil {
		page, err := s.client.Entries(ctx, *s.entryQuery)
		if err != nil {
			return err
		}
		s.completeFrom = max(s.completeFrom, page.FirstHeight)
		s.entries = stepsOfEntries(page.Entries)

		if !page.More {
			s.entryQuery = nil
			break
		}
		*s.entryQuery = s.entryQuery.After(page)
	}
	return nil
}

// stepsOfEntries groups a page, newest first, by position. No position is in two pages.
func stepsOfEntries(entries []api.Entry) []step {
	var all []step
	for len(entries) > 0 {
		first := entries[0]
		n := 1
		for n < len(entries) && entries[n].Position == first.Position {
			n++
		}

		slices.Reverse(entries[:n])
		all = append(all, step{position: parsePosition(first.Height, first.Position), entries: entries[:n]})
		entries = entries[n:]
	}
	return all
}
