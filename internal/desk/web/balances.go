package web

import (
	"context"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxBalances is how many assets of each account the first page shows.
const maxBalances = 100

// funds is what one of the desk's accounts holds.
type funds struct {
	Account party
	// Main has the assets that requests need or whose issuers are in the address book, and then POS. Anyone can send an
	// account the Others, also a lookalike.
	Main, Others []balance
	HasMore      bool // it holds more than [maxBalances] assets
}

// balance is what an account holds of an asset.
type balance struct {
	Amount          amount
	Needed          *amount // by the open requests, or nil
	Frozen, IsShort bool
}

// treasury is the balances of the desk's accounts.
type treasury struct {
	Accounts  []funds
	spendable map[desk.Holding]uint64 // without the assets that an account mints
}

// treasuryOf reads the balances, and compares them with what the open requests need.
func (s *site) treasuryOf(ctx context.Context, catalog *amounts.Catalog, book *addressbook.Book, open []*desk.Entry) (*treasury, error) {
	needs := desk.Needs{}
	for _, e := range open {
		needs.Add(e.Opened.UnpaidRows())
	}

	t := &treasury{spendable: map[desk.Holding]uint64{}}
	for _, account := range s.desk.Accounts() {
		query := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: maxBalances}
		held, err := s.desk.Nodes().Balances(ctx, query)
		if err != nil {
			return nil, err
		}

		f := funds{Account: partyOf(book, account), HasMore: held.Next != ""}
		var pos []balance
		for _, b := range held.Balances {
			asset, err := catalog.Named(ctx, b.Asset)
			if err != nil {
				return nil, err
			}
			shown := t.add(b, asset, needs)

			switch {
			case asset == amounts.POS:
				pos = append(pos, shown)
			case shown.Needed != nil || book.Name(asset.Issuer) != "":
				f.Main = append(f.Main, shown)
			case b.Amount != 0:
				f.Others = append(f.Others, shown)
			}
		}
		f.Main = append(f.Main, pos...)
		t.Accounts = append(t.Accounts, f)
	}
	return t, nil
}

// add notes what a holding can pay, and describes it.
func (t *treasury) add(b api.Balance, asset amounts.Asset, needs desk.Needs) balance {
	shown := balance{Amount: amountOf(asset, api.Units(max(b.Amount, -b.Amount))), Frozen: b.Frozen}
	if b.Amount < 0 { // an issuer's
		shown.Amount.Number = "−" + shown.Amount.Number
	}

	holding := desk.Holding{Account: b.Account, Asset: asset.ID}
	if needs[holding] > 0 {
		shown.Needed = new(amountOf(asset, api.Units(needs[holding])))
	}
	if asset.Issuer != b.Account {
		t.spendable[holding] = uint64(max(b.Amount, 0))
		shown.IsShort = needs[holding] > t.spendable[holding]
	}
	return shown
}

// isExceededBy reports whether a request alone needs more than a balance.
func (t *treasury) isExceededBy(e *desk.Entry) bool {
	needs := desk.Needs{}
	needs.Add(e.Opened.UnpaidRows())
	for holding, need := range needs {
		if has, isKnown := t.spendable[holding]; isKnown && has < need {
			return true
		}
	}
	return false
}
