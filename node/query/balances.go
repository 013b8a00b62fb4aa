package query

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/store"
)

// Balances implements httpapi.Chain. A cursor is the last slot of the page before. If it were the first of the next
// page, a balance that is created between the two would be on neither.
func (c *Chain) Balances(_ context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	view, state, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	tip, err := view.Tip()
	if err != nil {
		return nil, err
	}

	scan, err := newBalanceScan(view, &q)
	if err != nil {
		return nil, err
	}
	page := &api.BalancePage{Height: tip.Height, BlockHash: c.hashOfTip(tip), Time: api.TimeOfMillis(state.Time)}
	if !q.NotBefore.IsZero() {
		if err := c.rewind(scan, &q, page); err != nil {
			return nil, err
		}
	}

	if len(q.Accounts) == 0 {
		err = scan.readAll()
	} else {
		err = scan.readAccounts(q.Accounts)
	}
	if err != nil {
		return nil, err
	}
	return page, scan.fill(page)
}

// slot is an account and an asset: the place of a balance in the list.
type slot struct {
	account chain.Address
	asset   chain.AssetID
}

func (s slot) compare(other slot) int {
	return cmp.Or(s.account.Compare(other.account), cmp.Compare(s.asset, other.asset))
}

// cursor is the text of a slot. For POS it is the address alone.
func (s slot) cursor() string {
	if s.asset == chain.POS {
		return s.account.String()
	}
	return s.account.String() + cursorSeparator + strconv.FormatUint(uint64(s.asset), 10)
}

func parseSlot(cursor string) (s slot, err error) {
	account, digits, hasAsset := strings.Cut(cursor, cursorSeparator)
	if s.account.UnmarshalText([]byte(account)) != nil {
		return s, httpapi.ErrBadCursor
	}
	if !hasAsset {
		return s, nil
	}

	number, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		return s, httpapi.ErrBadCursor
	}
	s.asset = chain.AssetID(number)
	return s, nil
}

// fill sets the balances and the cursor of a page.
func (s *balanceScan) fill(page *api.BalancePage) error {
	rows := s.rows
	slices.SortFunc(rows, func(a, b balanceRow) int { return a.compare(b.slot) })
	if s.searchedTo != nil {
		rows = slices.DeleteFunc(rows, func(row balanceRow) bool { return row.compare(*s.searchedTo) > 0 })
		page.Next = s.searchedTo.cursor()
	}
	if len(rows) > s.limit {
		rows = rows[:s.limit]
		page.Next = rows[s.limit-1].cursor()
	}

	page.Balances = make([]api.Balance, len(rows))
	for i := range rows {
		balance, err := s.describe(&rows[i])
		if err != nil {
			return err
		}
		page.Balances[i] = balance
	}
	return nil
}

func (s *balanceScan) describe(row *balanceRow) (api.Balance, error) {
	balance := api.Balance{
		Account: row.account, Asset: api.AssetPOS, Decimals: chain.POSDecimals,
		Amount: api.SignedUnits(row.Amount), Frozen: row.Frozen,
	}
	if row.asset == chain.POS {
		return balance, nil
	}

	held, err := s.assets.read(row.asset)
	if err != nil {
		return balance, err
	}
	balance.Asset = held.id
	balance.Decimals = int(held.Decimals)
	if row.account == held.Issuer {
		balance.Amount = -balance.Amount
	}
	return balance, nil
}

// hashOfTip is the hash of the last block, or the genesis hash before the first.
func (c *Chain) hashOfTip(tip store.Tip) chain.Hash {
	if tip.Height == 0 {
		return c.from.Hash
	}
	return tip.Hash
}
