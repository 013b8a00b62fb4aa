package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// order is the transaction that a caller asks for, before it is signed. Its name is the caller's idempotency key. Its
// nonce is the name's ticket, which is derived from the name, so every retry of the order has the same nonce.
type order struct {
	name   string
	want   chain.Tx // with the name's ticket, and without fee and expiry
	assets []string // the full names of its assets other than POS; only a node can confirm them
	fee    uint64   // the fee that the caller has asked for; the network's minimum is paid if that is higher
}

// checkName refuses a name that no payment can have.
func checkName(name string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return errors.New("the payment has no name: give each one a name of its own, such as order-4711")
	case strings.HasPrefix(name, indexPrefix):
		return fmt.Errorf("payment %s: names that begin with %s are reserved", name, indexPrefix)
	}
	return nil
}

// newOrder completes a transaction with the ticket of a name.
func (n *Network) newOrder(name string, want chain.Tx, fee uint64) (*order, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}

	ticket, err := chain.TicketFor(n.genesis, name)
	if err != nil {
		return nil, err
	}
	want.Nonce = ticket
	return &order{name: name, want: want, fee: fee}, nil
}

// renamed returns the same order under another name, which has this ticket.
func (o *order) renamed(name string, ticket uint64) *order {
	other := *o
	other.name = name
	other.want.Nonce = ticket
	return &other
}

// paymentOrder is the order of one payment.
func (n *Network) paymentOrder(from chain.Address, name string, p Payment) (*order, error) {
	if p.Asset == "" {
		return nil, fmt.Errorf("payment %s: %w", name, errNoAsset)
	}
	if p.Asset != chain.POS.String() {
		part := Part{To: p.To, Asset: p.Asset, Amount: p.Amount}
		return n.dealOrder(from, name, Deal{Parts: []Part{part}, Memo: p.Memo, Fee: p.Fee})
	}
	return n.newOrder(name, chain.Tx{Kind: chain.TxTransfer, From: from, To: p.To, Amount: p.Amount, Memo: []byte(p.Memo)}, p.Fee)
}

// dealOrder returns the order of a deal. If the deal is a single payment of POS by the sender, it is encoded as a plain
// transfer, which programs that do not know deals can read too.
func (n *Network) dealOrder(from chain.Address, name string, d Deal) (*order, error) {
	parts, assets, err := encodeParts(from, d.Parts)
	if err != nil {
		return nil, fmt.Errorf("payment %s: %w", name, err)
	}

	want := chain.Tx{Kind: chain.TxDeal, From: from, Memo: []byte(d.Memo), Payload: chain.DealPayload(parts)}
	if paid := want.Payments(); len(paid) == 1 && paid[0].Asset == chain.POS && paid[0].From == from {
		want = chain.Tx{Kind: chain.TxTransfer, From: from, To: paid[0].To, Amount: paid[0].Amount, Memo: paid[0].Memo}
	}

	o, err := n.newOrder(name, want, d.Fee)
	if err != nil {
		return nil, err
	}
	o.assets = assets
	return o, nil
}

// encodeParts returns the parts as the chain has them, and the names of their assets other than POS.
func encodeParts(sender chain.Address, parts []Part) (encoded []chain.Part, assets []string, err error) {
	for i, p := range parts {
		if p.Asset == "" {
			return nil, nil, fmt.Errorf("part %d: %w", i+1, errNoAsset)
		}
		asset, err := chain.ParseAssetName(p.Asset)
		if err != nil {
			return nil, nil, fmt.Errorf("part %d: %w", i+1, err)
		}
		if asset.ID != chain.POS && !slices.Contains(assets, asset.String()) {
			assets = append(assets, asset.String())
		}

		part := chain.Part{From: orElse(p.From, sender), To: p.To, Asset: asset.ID, Amount: p.Amount, Memo: []byte(p.Memo)}
		encoded = append(encoded, part)
	}
	return encoded, assets, nil
}

var errNoAsset = errors.New("it names no asset: set Asset to POS, or to a full name such as EURB.812.3")

// orElse returns an address, or its default if it is zero.
func orElse(address, fallback chain.Address) chain.Address {
	if address.IsZero() {
		return fallback
	}
	return address
}

// check refuses an order that no chain accepts.
func (o *order) check() error {
	tx := o.want
	tx.ValidUntil = 1
	tx.Fee = o.fee
	return tx.Check()
}

// confirmAssets fails unless a node confirms the full name of each asset of the order. The transaction has only the
// assets' numbers, so without this check a name with a wrong number could pay in another asset.
func (o *order) confirmAssets(ctx context.Context, names *assetNames) error {
	for _, name := range o.assets {
		if err := names.confirm(ctx, name); err != nil {
			return fmt.Errorf("read the asset %s: %w", name, err)
		}
	}
	return nil
}

// spends is how much POS the order takes from its sender, without the fee.
func (o *order) spends() (amount uint64) {
	for _, p := range o.want.Payments() {
		if p.From == o.want.From && p.Asset == chain.POS {
			amount += p.Amount
		}
	}
	return amount
}

func affords(account *api.Account, amount, fee uint64) bool {
	balance := uint64(account.Balance)
	return amount <= balance && fee <= balance-amount
}
