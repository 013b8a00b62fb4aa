package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Node has entries, balances and assets. Both the client of the API and the chain behind the API are one.
type Node interface {
	assets.Node
	Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error)
	Balances(ctx context.Context, q api.BalanceQuery) (*api.BalancePage, error)
}

// Reader makes statements. It keeps no state, so that many goroutines can use one.
type Reader struct {
	Node      Node
	Genesis   *chain.Genesis // of the node's chain
	BlockTime BlockTime
	// Moment is asked if the node has no block after the end of a period. The node's later answers must not be older.
	Moment func(context.Context) (*client.Moment, error)
	// Now is the reader's own clock. Nil is [time.Now].
	Now func() time.Time

	// PageEnd, unless it is zero, ends the statement at this time within its period. It is for a later page, which is
	// refused like the first if the end of the whole period is unseen.
	PageEnd time.Time
	// MaxEntries ends reading with the block that reaches so many entries, counted from the newest. 0 is no limit.
	MaxEntries int
	// MaxRows ends reading with the block that exceeds so many rows, not counting those of the newest row's block. It is
	// for a caller that shows a statement in pages. 0 is no limit.
	MaxRows int
	// MaxPages ends reading with the block that so many pages reach. It bounds the search for the entries of one asset
	// among many of other assets. 0 is no limit.
	MaxPages int
	// OmitOtherAssets leaves [Statement.OtherAssets] empty. Strangers can make that list as long as they like.
	OmitOtherAssets bool
	// Progress, if set, is called after each page with the number of entries that have been read.
	Progress func(entries int)
}

// Errors of [Reader.Read].
var (
	// ErrNotOneAsset means that the asset is a list or a wildcard.
	ErrNotOneAsset = errors.New("a statement is of one asset")
	// ErrTooLong means that a limit of the reader was reached before the end of the period.
	ErrTooLong = errors.New("the account has too many entries after this period")
	// ErrMismatch means that the node's entries and balances contradict each other, or the genesis.
	ErrMismatch = errors.New("the entries do not add up to the balance")
	// ErrPrunedMeanwhile means that the node has removed blocks that were being read.
	ErrPrunedMeanwhile = errors.New("the node removed blocks while they were read: try again")
)

// Read makes the statement of an account. An empty asset is POS. Besides the errors above and those of the node, it
// fails with an [*UnknownPeriodError] or an [*UnseenEndError].
func (r *Reader) Read(ctx context.Context, account chain.Address, asset string, period Period) (*Statement, error) {
	asset = cmp.Or(asset, api.AssetPOS)
	if strings.ContainsAny(asset, ","+api.AllAssets) {
		return nil, fmt.Errorf("%q: %w", asset, ErrNotOneAsset)
	}

	unit, err := assets.NewCatalog(r.Node).Unit(ctx, asset)
	if err != nil {
		return nil, err
	}
	asset = unit.Asset

	balance := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{asset}}
	now, _, err := r.balancesAfter(ctx, balance, period.Until)
	if err != nil {
		return nil, err
	}
	if !r.PageEnd.IsZero() {
		period.Until = r.PageEnd
	}

	known := now
	if period.EndsBy(now.Time.Time) {
		known = cmp.Or(BalanceAfter(ctx, r.Node, balance, period), now)
	}
	w := &walk{account: account, asset: asset, period: period, height: known.Height}
	if len(known.Balances) > 0 {
		w.balance = known.Balances[0].Amount
	}

	if err := r.walkBack(ctx, w); err != nil {
		return nil, err
	}
	if err := r.check(w); err != nil {
		return nil, err
	}

	s := w.statement()
	s.Height = max(now.Height, known.Height)
	s.Decimals = unit.Decimals
	if err := r.setStart(ctx, s, w); err != nil {
		return nil, err
	}
	s.setEnd(period, now.Time.Time)

	if r.OmitOtherAssets {
		return s, nil
	}
	s.OtherAssets, err = r.otherAssets(ctx, account, asset)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// BalanceAfter returns the balance of a query at a block soon after a period that has ended. It returns nil if the node
// does not tell: the current balance then serves too, with more entries to subtract.
func BalanceAfter(ctx context.Context, node Node, q api.BalanceQuery, period Period) *api.BalancePage {
	q.NotBefore = period.Until
	page, err := node.Balances(ctx, q)
	if err == nil && period.EndsBy(page.Time.Time) {
		return page
	}
	return nil
}

// walkBack subtracts entries until the start of the period, the node's first block, or the limit.
func (r *Reader) walkBack(ctx context.Context, w *walk) error {
	q := api.EntryQuery{
		Accounts:   []chain.Address{w.account},
		Assets:     []string{w.asset},
		Since:      w.period.Since,
		Descending: true,
		Cursor:     api.CursorAt(r.Genesis.Hash(), w.height+1), // later blocks are not in the balance
		Limit:      r.firstPageSize(),
	}
	for pages := 1; ; pages++ {
		page, err := r.Node.Entries(ctx, q)
		if err != nil {
			return fmt.Errorf("read entries: %w", err)
		}
		if w.count > 0 && page.FirstHeight > w.oldest.Height {
			return ErrPrunedMeanwhile
		}
		w.firstHeight = page.FirstHeight

		for i := range page.Entries {
			entry := &page.Entries[i]
			if entry.Height < w.lowest {
				w.shortened = true
				return nil
			}
			w.subtract(entry)
			if r.MaxRows > 0 && w.olderRows > r.MaxRows {
				w.hasPage = true
			}
			if w.count == r.MaxEntries || w.hasPage {
				w.lowest = entry.Height
			}
		}

		if r.Progress != nil {
			r.Progress(w.count)
		}
		if !page.More {
			return nil
		}

		if r.MaxPages > 0 && pages >= r.MaxPages {
			reached := heightOf(page.Next)
			if reached < w.lowest {
				w.shortened = true
				return nil
			}
			w.lowest = reached
		}
		q = q.After(page)
		q.Limit = min(2*q.Limit, PageSize)
	}
}

// firstPageSize is enough for most statements that have a low limit, with the rest of their last block.
func (r *Reader) firstPageSize() int {
	return min(PageSize, 2*cmp.Or(r.MaxRows, r.MaxEntries, PageSize))
}

// heightOf returns the height in a position such as 812.3.c1571854.
func heightOf(position string) uint64 {
	digits, _, _ := strings.Cut(position, ".")
	height, _ := strconv.ParseUint(digits, 10, 64) // the node refuses a wrong position in the next request
	return height
}

// PageSize is the most entries that one request asks for. The node may have to read a block for each.
const PageSize = 1000

// check fails if the opening balance is impossible.
func (r *Reader) check(w *walk) error {
	if w.asset == api.AssetPOS && w.balance < 0 {
		return fmt.Errorf("%w: they lead back to %d base units", ErrMismatch, w.balance)
	}

	fromGenesis := w.firstHeight <= 1 && !w.shortened && !w.period.Since.After(r.genesisTime())
	if !fromGenesis {
		return nil
	}
	want := r.genesisBalance(w.account, w.asset)
	if w.balance != want {
		return fmt.Errorf("%w: they lead back to %d base units, and the genesis has %d", ErrMismatch, w.balance, want)
	}
	return nil
}

func (r *Reader) genesisTime() time.Time { return time.UnixMilli(int64(r.Genesis.Time)) }

func (r *Reader) genesisBalance(account chain.Address, asset string) api.SignedUnits {
	i := slices.IndexFunc(r.Genesis.Accounts, func(a chain.GenesisAccount) bool { return a.Address == account })
	if i < 0 || asset != api.AssetPOS {
		return 0
	}
	return api.SignedUnits(r.Genesis.Accounts[i].Balance)
}

// setStart dates the opening balance. It fails if the node lacks a part of a stated period.
func (r *Reader) setStart(ctx context.Context, s *Statement, w *walk) error {
	if w.shortened {
		return r.setShortenedStart(ctx, s, w)
	}

	gap, err := r.findGap(ctx, w)
	switch {
	case err != nil:
		return err
	case gap.Refusal(w.period) != nil:
		return gap.Refusal(w.period)
	case gap != nil:
		s.Gap = gap
		s.Start = gap.End
	case w.period.Since.Before(r.genesisTime()):
		s.Start = api.TimeOf(r.genesisTime())
	default:
		s.Start = api.TimeOf(w.period.Since)
	}
	return nil
}

func (r *Reader) findGap(ctx context.Context, w *walk) (*Gap, error) {
	stored := min(w.firstHeight, w.height) // right after an update, the first block with entries is yet to come
	gap, err := FindGap(ctx, r.BlockTime, stored, w.firstHeight, w.period.Since)
	if err != nil || gap == nil {
		return nil, err
	}

	// A node that began with a snapshot has the block of the snapshot, but not its entries. Other nodes lack that block.
	last, err := r.BlockTime(ctx, w.firstHeight-1)
	if err == nil && w.period.Since.After(last) {
		return nil, nil
	}
	return gap, nil
}

// setShortenedStart begins a statement with the oldest block that was read.
func (r *Reader) setShortenedStart(ctx context.Context, s *Statement, w *walk) error {
	start, err := r.BlockTime(ctx, w.lowest)
	if err != nil {
		return fmt.Errorf("find where the statement begins: %w", err)
	}
	if w.period.EndsBy(start) {
		return ErrTooLong
	}

	s.Start = api.TimeOf(start)
	s.StartHeight = w.lowest
	if w.hasPage { // each page says what the node lacks
		s.Gap, err = r.findGap(ctx, w)
	}
	return cmp.Or(err, s.Gap.Refusal(w.period))
}

// setEnd dates the closing balance, given the time of the last final block.
func (s *Statement) setEnd(period Period, last time.Time) {
	s.Provisional = !period.EndsBy(last)
	s.End = api.TimeOf(last)
	if !s.Provisional {
		s.End = api.TimeOf(period.Until.Add(-time.Nanosecond))
	}
	if s.End.Before(s.Start.Time) {
		s.End = s.Start
	}
}

func (r *Reader) otherAssets(ctx context.Context, account chain.Address, asset string) ([]string, error) {
	others := []string{}
	q := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: PageSize}
	for {
		page, err := r.Node.Balances(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read the account's other assets: %w", err)
		}
		for _, balance := range page.Balances {
			if balance.Asset != asset && balance.Amount != 0 {
				others = append(others, balance.Asset)
			}
		}

		if page.Next == "" {
			return others, nil
		}
		q.Cursor = page.Next
	}
}
