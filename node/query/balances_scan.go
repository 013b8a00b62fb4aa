package query

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// balanceScan collects the balances of one page, and at least one more if there is a next page.
type balanceScan struct {
	view   *store.View
	state  ledger.Reader // of the balances that are read by their keys
	assets *assets
	filter assetFilter
	limit  int

	hasCursor bool
	after     slot // the cursor; zero without one

	rows       []balanceRow
	searchedTo *slot // where the search for holdings has ended early; nil if it has not
}

type balanceRow struct {
	slot
	ledger.Holding
}

func newBalanceScan(view *store.View, q *api.BalanceQuery) (s *balanceScan, err error) {
	s = &balanceScan{
		view: view, state: view.StateReader(), assets: newAssets(view),
		limit: cmp.Or(q.Limit, api.DefaultEntries), hasCursor: q.Cursor != "",
	}
	if s.hasCursor {
		s.after, err = parseSlot(q.Cursor)
		if err != nil {
			return nil, err
		}
	}
	s.filter, err = s.assets.filter(q.Assets)
	return s, err
}

// add adds a balance, unless an earlier page had it.
func (s *balanceScan) add(at slot, h ledger.Holding) {
	if !s.hasCursor || at.compare(s.after) > 0 {
		s.rows = append(s.rows, balanceRow{at, h})
	}
}

// readAll reads the balances of all accounts. An account can have holdings and no record of its own, so both are scanned.
func (s *balanceScan) readAll() error {
	if s.filter.pos {
		if err := s.scanAccounts(); err != nil {
			return err
		}
	}
	if s.filter.all || len(s.filter.named) > 0 {
		return s.scanHoldings()
	}
	return nil
}

func (s *balanceScan) scanAccounts() error {
	first := ledger.AccountKey(s.after.account)

	var damaged error
	err := s.view.ScanState(first[:1], first[1:], func(key, value []byte) bool {
		var account ledger.Account
		if len(key) != len(first) || !account.Decode(value) {
			damaged = fmt.Errorf("account %x: %w", key[1:], store.ErrCorrupt)
			return false
		}
		s.add(slot{account: chain.Address(key[1:])}, ledger.Holding{Amount: account.Balance})
		return len(s.rows) <= s.limit
	})
	return errors.Join(err, damaged)
}

func (s *balanceScan) scanHoldings() error {
	first := ledger.HoldingKey(s.after.account, s.after.asset)
	enough := len(s.rows) + s.limit + 1
	scanned := 0

	var damaged error
	err := s.view.ScanState(first[:1], first[1:], func(key, value []byte) bool {
		var holding ledger.Holding
		if len(key) != len(first) || !holding.Decode(value) {
			damaged = fmt.Errorf("holding %x: %w", key[1:], store.ErrCorrupt)
			return false
		}

		at := slot{account: chain.Address(key[1:]), asset: chain.AssetID(binary.BigEndian.Uint64(key[len(key)-8:]))}
		if s.filter.includes(at.asset) {
			s.add(at, holding)
		}
		scanned++
		if scanned == maxScanned {
			s.searchedTo = new(at)
		}
		return len(s.rows) < enough && s.searchedTo == nil
	})
	return errors.Join(err, damaged)
}

// readAccounts reads the balances of some accounts.
func (s *balanceScan) readAccounts(accounts []chain.Address) error {
	sorted := slices.Compact(slices.SortedFunc(slices.Values(accounts), chain.Address.Compare))
	first, _ := slices.BinarySearchFunc(sorted, s.after.account, chain.Address.Compare)

	for _, account := range sorted[first:] {
		if len(s.rows) > s.limit {
			break
		}
		if err := s.readAccount(account); err != nil {
			return err
		}
	}
	return nil
}

// readAccount reads an account's balances of POS and of the named assets whether or not they have a record.
func (s *balanceScan) readAccount(account chain.Address) error {
	if s.filter.pos {
		record, err := ledger.ReadAccount(s.state, account)
		if err != nil {
			return err
		}
		s.add(slot{account: account}, ledger.Holding{Amount: record.Balance})
	}

	for _, number := range s.filter.named {
		named, err := s.assets.read(number)
		if err != nil {
			return err
		}
		holding, err := ledger.ReadHolding(s.state, account, number, named.Asset)
		if err != nil {
			return err
		}
		s.add(slot{account, number}, holding)
	}

	if !s.filter.all {
		return nil
	}
	from := chain.POS
	if account == s.after.account {
		from = s.after.asset
	}
	return ledger.ScanHoldings(s.view, account, from, func(number chain.AssetID, holding ledger.Holding) bool {
		s.add(slot{account, number}, holding)
		return len(s.rows) <= s.limit
	})
}
