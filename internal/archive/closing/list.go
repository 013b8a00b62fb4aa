// Package closing makes the closing list of a state: what each account has of each asset, and each asset's total.
//
// A balance is that of the account's statement, so it excludes stake. The list is written while the state is read, and
// its memory depends neither on the number of accounts nor on that of assets.
package closing

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/store"
)

// The kinds of rows.
const (
	kindAccount = "account" // what an account has
	kindIssuer  = "issuer"  // minus the outstanding amount of an asset
	kindTotal   = "total"   // the sum of an asset's rows of kindAccount
	kindSupply  = "supply"  // all POS, also those that belong to no account
)

// row is one line of the list.
type row struct {
	kind    string
	account *chain.Address // nil in a total and in the supply
	unit    assets.Unit
	amounts
	frozen bool
}

// amounts are in base units. Only POS has others than the balance. No sum exceeds [chain.MaxSupply].
type amounts struct {
	balance, bonded, unbonding, earned api.SignedUnits
}

func (a *amounts) add(other amounts) {
	a.balance += other.balance
	a.bonded += other.bonded
	a.unbonding += other.unbonding
	a.earned += other.earned
}

// list reads the rows of a state.
type list struct {
	view   *store.View
	stake  staking.StateView
	system ledger.System
	queue  ledger.Unbonding

	emit     func(row) error
	totalPOS amounts // of the rows so far
}

func newList(view *store.View) (l *list, err error) {
	l = &list{view: view, stake: staking.StateView{State: view.StateReader()}}
	if _, err := ledger.Load(l.stake.State, ledger.SystemKey(), &l.system); err != nil {
		return nil, err
	}
	if _, err := ledger.Load(l.stake.State, ledger.ParamsKey(), &l.stake.Params); err != nil {
		return nil, err
	}
	l.queue, err = l.stake.Queue()
	return l, err
}

// read calls emit with each row: those of POS, those of other assets, and the totals. It omits accounts that have nothing.
func (l *list) read(ctx context.Context, emit func(row) error) error {
	l.emit = emit
	accountPrefix := ledger.AccountKey(chain.Address{})[0]
	if err := l.scan(ctx, accountPrefix, l.visitAccount); err != nil {
		return err
	}
	if err := l.scan(ctx, ledger.BondPrefix, l.visitBond); err != nil {
		return err
	}
	if err := l.scan(ctx, ledger.HoldingPrefix, l.visitHolding); err != nil {
		return err
	}

	if err := l.scan(ctx, ledger.AssetPrefix, l.visitAsset); err != nil {
		return err
	}
	if err := emit(row{kind: kindTotal, unit: assets.POS(), amounts: l.totalPOS}); err != nil {
		return err
	}
	return emit(row{kind: kindSupply, unit: assets.POS(), balance: api.SignedUnits(l.system.Supply)})
}

// scan visits the records of one kind. Their keys come without the prefix.
func (l *list) scan(ctx context.Context, prefix byte, visit func(key, value []byte) error) error {
	var failure error
	err := l.view.ScanState([]byte{prefix}, nil, func(key, value []byte) bool {
		failure = ctx.Err()
		if failure == nil {
			failure = visit(key[1:], value)
		}
		return failure == nil
	})
	return errors.Join(err, failure)
}

// addressBytes is the length of an address in a key.
const addressBytes = len(chain.Address{})

func (l *list) visitAccount(key, value []byte) error {
	var account ledger.Account
	if len(key) != addressBytes || !account.Decode(value) {
		return fmt.Errorf("account %x: %w", key, store.ErrCorrupt)
	}
	return l.emitPOS(chain.Address(key), account.Balance)
}

// visitBond finds the stakers of the genesis that have no record of an account. It lists each with its first bond.
func (l *list) visitBond(key, _ []byte) error {
	if len(key) != 2*addressBytes {
		return fmt.Errorf("bond %x: %w", key, store.ErrCorrupt)
	}
	validator, staker := chain.Address(key), chain.Address(key[addressBytes:])

	account, err := l.stake.State.Get(ledger.AccountKey(staker))
	if err != nil || account != nil {
		return err
	}
	validators, err := l.view.ValidatorsOf(staker)
	if err != nil || len(validators) == 0 || validators[0] != validator {
		return err
	}
	return l.emitPOS(staker, 0)
}

func (l *list) emitPOS(account chain.Address, balance uint64) error {
	has, err := l.stakeOf(account)
	if err != nil {
		return err
	}
	has.balance = api.SignedUnits(balance)
	if has == (amounts{}) {
		return nil
	}

	l.totalPOS.add(has)
	return l.emit(row{kind: kindAccount, account: &account, unit: assets.POS(), amounts: has})
}

// stakeOf returns the amounts of `posnet query stake`, however many entries of the unbonding queue the account has.
func (l *list) stakeOf(account chain.Address) (has amounts, err error) {
	validators, err := l.view.ValidatorsOf(account)
	if err != nil || len(validators) == 0 {
		return has, err
	}

	for from := l.queue.First; ; {
		leaving, err := l.view.LeavingOf(account, from, staking.MaxLeaving)
		if err != nil {
			return has, err
		}
		stake, err := l.stake.Account(account, validators, &l.queue, leaving)
		if err != nil {
			return has, err
		}

		has.bonded, has.earned = api.SignedUnits(stake.Total.Bonded), api.SignedUnits(stake.Total.Earned)
		has.unbonding += api.SignedUnits(stake.Total.Leaving)
		if len(leaving) < staking.MaxLeaving {
			return has, nil
		}
		from = leaving[len(leaving)-1] + 1
	}
}

func (l *list) visitHolding(key, value []byte) error {
	var holding ledger.Holding
	if len(key) != addressBytes+8 || !holding.Decode(value) {
		return fmt.Errorf("holding %x: %w", key, store.ErrCorrupt)
	}
	if holding.Amount == 0 {
		return nil
	}
	asset, unit, err := l.readAsset(assetID(key[addressBytes:]))
	if err != nil {
		return err
	}

	account := chain.Address(key)
	r := row{kind: kindAccount, account: &account, unit: unit, frozen: holding.Frozen, balance: api.SignedUnits(holding.Amount)}
	if account == asset.Issuer {
		r.kind, r.balance = kindIssuer, -r.balance
	}
	return l.emit(r)
}

// visitAsset lists a total. The ledger keeps the sum of all other holdings as that of the issuer.
func (l *list) visitAsset(key, _ []byte) error {
	if len(key) != 8 {
		return fmt.Errorf("asset %x: %w", key, store.ErrCorrupt)
	}
	asset, unit, err := l.readAsset(assetID(key))
	if err != nil {
		return err
	}
	outstanding, err := ledger.ReadHolding(l.stake.State, asset.Issuer, assetID(key), asset)
	if err != nil {
		return err
	}
	return l.emit(row{kind: kindTotal, unit: unit, balance: api.SignedUnits(outstanding.Amount)})
}

func assetID(key []byte) chain.AssetID { return chain.AssetID(binary.BigEndian.Uint64(key)) }

func (l *list) readAsset(id chain.AssetID) (*ledger.Asset, assets.Unit, error) {
	asset, err := ledger.ReadAsset(l.stake.State, id)
	if err != nil {
		return nil, assets.Unit{}, err
	}
	if asset == nil {
		return nil, assets.Unit{}, fmt.Errorf("asset %d: %w", id, store.ErrCorrupt)
	}

	name := chain.AssetName{Name: string(asset.Name), ID: id}
	return asset, assets.Unit{Asset: name.String(), Decimals: int(asset.Decimals)}, nil
}
