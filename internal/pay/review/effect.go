// Package review describes what people sign. Everything comes from the transaction's encoded fields. The nodes add only
// what those refer to: the names and decimals of assets, and the present rules and keys. An address book adds the names
// of accounts.
package review

import (
	"context"
	"encoding/hex"
	"slices"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Effect is the payload of a transaction of protocol version 3. Amounts are in base units.
type Effect struct {
	Kind    chain.TxKind    `json:"kind"`
	Parts   []Part          `json:"parts,omitempty"`
	Totals  []Total         `json:"totals,omitempty"` // what each account pays in a deal
	Issue   *Issue          `json:"issue,omitempty"`
	Keys    *Keys           `json:"keys,omitempty"`
	Holding *Holding        `json:"holding,omitempty"`
	Assets  []amounts.Asset `json:"assets,omitempty"` // those that it names, except POS

	AssetTotals []AssetTotal `json:"assetTotals,omitempty"`

	isTransfer bool // it is a deal in which only its sender pays, once
}

// IsTransfer reports whether a deal is one payment by its sender, which people know as a transfer. e may be nil.
func (e *Effect) IsTransfer() bool { return e != nil && e.isTransfer }

// Memo is a memo as text, and in hexadecimal if it is not UTF-8.
type Memo struct {
	Text string `json:"memo,omitempty"`
	Hex  string `json:"memoHex,omitempty"`
}

func memoOf(memo []byte) Memo {
	if utf8.Valid(memo) {
		return Memo{Text: string(memo)}
	}
	return Memo{Text: string(memo), Hex: hex.EncodeToString(memo)}
}

// Part is a payment of a deal. Without a memo of its own, it has that of the transaction.
type Part struct {
	From   chain.Address `json:"from"`
	To     chain.Address `json:"to"`
	Asset  string        `json:"asset"`
	Amount api.Units     `json:"amount"`
	Memo
}

// Total is all that an account pays in an asset.
type Total struct {
	Account chain.Address `json:"account"`
	Asset   string        `json:"asset"`
	Amount  api.Units     `json:"amount"`
}

// AssetTotal is the sum of a deal's payments in an asset.
type AssetTotal struct {
	Asset  string    `json:"asset"`
	Amount api.Units `json:"amount"`
}

// Issue is a new asset.
type Issue struct {
	Name     string        `json:"name"`
	Decimals uint64        `json:"decimals"`
	Limit    api.Units     `json:"limit"`
	Control  chain.Control `json:"control"`
}

// Keys are the new keys of an account.
type Keys struct {
	Account chain.Address `json:"account"`
	*api.Keys
	// Present are the keys that these would replace. Only [Of] sets them, and only while the account has not had this change.
	Present *api.Keys `json:"present,omitempty"`
}

// Changes returns the keys that the account gains and loses. There are none without [Keys.Present].
func (k *Keys) Changes() (joining, leaving []chain.Address) {
	if k.Present == nil {
		return nil, nil
	}
	return without(k.Keys.Keys, k.Present.Keys), without(k.Present.Keys, k.Keys.Keys)
}

func without(keys, others []chain.Address) []chain.Address {
	return slices.DeleteFunc(slices.Clone(keys), func(key chain.Address) bool { return slices.Contains(others, key) })
}

// Holding is one that its issuer freezes, unfreezes or takes from.
type Holding struct {
	Account chain.Address `json:"account"`
	Asset   string        `json:"asset"`
	Frozen  *bool         `json:"frozen,omitempty"`
	Taken   api.Units     `json:"taken,omitempty"`
}

// EffectOf decodes the payload of a checked transaction. Of the kinds before version 3 it has only the kind.
func EffectOf(ctx context.Context, catalog *amounts.Catalog, tx *chain.Tx) (*Effect, error) {
	e := &Effect{Kind: tx.Kind}

	var err error
	switch tx.Kind {
	case chain.TxDeal:
		err = e.readDeal(ctx, catalog, tx)
	case chain.TxIssue:
		err = e.readIssue(tx)
	case chain.TxKeys:
		err = e.readKeys(tx)
	case chain.TxFreeze:
		err = e.readFreeze(ctx, catalog, tx)
	case chain.TxTake:
		err = e.readTake(ctx, catalog, tx)
	}
	if err != nil {
		return nil, err
	}
	return e, nil
}

func (e *Effect) readDeal(ctx context.Context, catalog *amounts.Catalog, tx *chain.Tx) error {
	parts := tx.Payments()
	e.isTransfer = len(parts) == 1 && parts[0].From == tx.From
	for _, p := range parts {
		name, err := e.addAsset(ctx, catalog, p.Asset)
		if err != nil {
			return err
		}
		e.Parts = append(e.Parts, Part{From: p.From, To: p.To, Asset: name, Amount: api.Units(p.Amount), Memo: memoOf(p.Memo)})
	}

	for _, debit := range chain.Debits(parts) {
		total := Total{Account: debit.Account, Asset: e.Parts[debit.Part].Asset, Amount: api.Units(debit.Amount)}
		e.Totals = append(e.Totals, total)
	}
	e.AssetTotals = assetTotals(e.Parts)
	return nil
}

// assetTotals adds up the parts of each asset. It leaves out a sum that has more than 64 bits.
func assetTotals(parts []Part) []AssetTotal {
	var names []string
	sums := map[string]api.Units{}
	overflows := map[string]bool{}
	for _, p := range parts {
		names = addMissing(names, p.Asset)
		sums[p.Asset] += p.Amount
		if sums[p.Asset] < p.Amount {
			overflows[p.Asset] = true
		}
	}

	var totals []AssetTotal
	for _, name := range names {
		if !overflows[name] {
			totals = append(totals, AssetTotal{Asset: name, Amount: sums[name]})
		}
	}
	return totals
}

func (e *Effect) readIssue(tx *chain.Tx) error {
	issue, err := tx.Issue()
	e.Issue = &Issue{Name: issue.Name, Decimals: issue.Decimals, Limit: api.Units(issue.Limit), Control: issue.Control}
	return err
}

func (e *Effect) readKeys(tx *chain.Tx) error {
	change, err := tx.KeysChange()
	e.Keys = &Keys{Account: tx.To, Keys: api.KeysOf(change.Keys, change.Serial)}
	return err
}

func (e *Effect) readFreeze(ctx context.Context, catalog *amounts.Catalog, tx *chain.Tx) error {
	freeze, err := tx.Freeze()
	if err != nil {
		return err
	}
	name, err := e.addAsset(ctx, catalog, freeze.Asset)
	e.Holding = &Holding{Account: tx.To, Asset: name, Frozen: &freeze.Frozen}
	return err
}

func (e *Effect) readTake(ctx context.Context, catalog *amounts.Catalog, tx *chain.Tx) error {
	take, err := tx.Take()
	if err != nil {
		return err
	}
	name, err := e.addAsset(ctx, catalog, take.Asset)
	e.Holding = &Holding{Account: tx.To, Asset: name, Taken: api.Units(take.Amount)}
	return err
}

// addAsset lists an asset, and returns its ID.
func (e *Effect) addAsset(ctx context.Context, catalog *amounts.Catalog, id chain.AssetID) (string, error) {
	asset, err := catalog.Numbered(ctx, id)
	if err != nil {
		return "", err
	}
	if id != chain.POS && !slices.Contains(e.Assets, asset) {
		e.Assets = append(e.Assets, asset)
	}
	return asset.Name, nil
}

// asset returns a listed asset, or POS.
func (e *Effect) asset(name string) amounts.Asset {
	at := slices.IndexFunc(e.Assets, func(a amounts.Asset) bool { return a.Name == name })
	if at < 0 {
		return amounts.POS
	}
	return e.Assets[at]
}
