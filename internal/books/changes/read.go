package changes

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

// List is the lines of a period, oldest first.
type List struct {
	// Incomplete are transactions from before the node recorded payouts. Their Balance is unknown.
	Incomplete []Line
	Period     statement.Period // as asked for
	Opening    api.SignedUnits  // the balance before the first of Lines
	From       uint64           // the height from which on Lines are complete
	Lines      []Line
	Gap        *statement.Gap // nil if the node knows all changes of the period
}

// Request asks for a list.
type Request struct {
	Account    chain.Address
	Period     statement.Period
	MaxChanges int               // how many changes are read at most; 0: all
	Progress   func(changes int) // called now and then, if set
}

// ErrTooLong means that there are more changes than [Request.MaxChanges].
var ErrTooLong = errors.New("the account has a long history")

// walk is a list that is being read, from the newest change to the oldest.
type walk struct {
	Request
	node string // its address, for errors

	height  uint64          // of the balance with which the walk began
	balance api.SignedUnits // before the oldest change
	oldest  uint64          // the height of the oldest change that was subtracted from the balance
	count   int             // of the changes that were read
	list    List            // with its lines newest first
}

// Read makes a list. It reads backwards from the first balance that the node knows after the period.
func Read(ctx context.Context, c *client.Client, request Request) (*List, error) {
	account, err := c.Account(ctx, request.Account, false)
	if err != nil {
		return nil, err
	}
	w := &walk{
		Request: request,
		node:    c.Address(),
		height:  account.Height,
		balance: api.SignedUnits(account.Balance),
		oldest:  math.MaxUint64,
		list:    List{Period: request.Period},
	}

	s := newSteps(c, request, account.Protocol)
	if earlier := earlierBalance(ctx, c, request, account); earlier != nil {
		w.height = earlier.Height
		w.oldest = earlier.Height + 1 // the node must know the changes up to that balance
		w.balance = earlier.Balances[0].Amount
		s.endWith(earlier.Time.Time)
	}
	for {
		next, err := s.next(ctx)
		if err != nil {
			return nil, err
		}
		if s.completeFrom > w.oldest {
			return nil, fmt.Errorf("%s: %w", w.node, statement.ErrPrunedMeanwhile)
		}
		w.list.From = s.completeFrom

		if next == nil {
			break
		}
		if err := w.undo(next); err != nil {
			return nil, err
		}
	}

	list := &w.list
	list.Opening = w.balance
	slices.Reverse(list.Lines)
	slices.Reverse(list.Incomplete)
	list.Gap, err = statement.FindGap(ctx, c.BlockTime, s.firstBlock, list.From, list.Period.Since)
	return list, err
}

// earlierBalance returns the account's balance soon after a period that has ended, or nil.
func earlierBalance(ctx context.Context, c *client.Client, request Request, now *api.Account) *api.BalancePage {
	if now.BlockTime == nil || !request.Period.EndsBy(now.BlockTime.Time) {
		return nil
	}
	page := statement.BalanceAfter(ctx, c, api.BalanceQuery{Accounts: []chain.Address{request.Account}}, request.Period)
	if page == nil || len(page.Balances) != 1 {
		return nil
	}
	return page
}

// progressEvery is the number of changes between two reports.
const progressEvery = 100

// undo subtracts a step from the balance, and adds its lines to the list.
func (w *walk) undo(s *step) error {
	w.count++
	if w.MaxChanges > 0 && w.count > w.MaxChanges {
		return fmt.Errorf("%w: more than %d changes", ErrTooLong, w.MaxChanges)
	}
	if w.Progress != nil && w.count%progressEvery == 0 {
		w.Progress(w.count)
	}
	if s.height > w.height { // it came after the balance was read
		return nil
	}

	for _, line := range s.lines(w.Account) {
		wanted := !w.Period.EndsBy(line.Time)
		if s.height < w.list.From {
			if wanted {
				w.list.Incomplete = append(w.list.Incomplete, line)
			}
			continue
		}

		line.Balance = w.balance
		w.balance -= line.Change
		w.oldest = s.height
		if w.balance < 0 {
			return fmt.Errorf("the history of %s does not match its balance at %s: ask another node with --node",
				w.Account, w.node)
		}
		if wanted {
			w.list.add(line)
		}
	}
	return nil
}

// add appends an older line. Consecutive forged blocks of one day are one line, since there may be thousands.
func (l *List) add(line Line) {
	if len(l.Lines) > 0 && line.Kind == api.EntryForged {
		later := &l.Lines[len(l.Lines)-1]
		if later.Kind == api.EntryForged && l.Period.SameDay(later.Time, line.Time) {
			later.Blocks++
			later.Change += line.Change
			return
		}
	}
	l.Lines = append(l.Lines, line)
}
