package client

import (
	"context"
	"crypto"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Deal is 1 to 100 payments, of which all happen or none. The chain executes the sender's deal of one name (its
// idempotency key) at most once.
type Deal struct {
	Parts []Part
	Memo  string        // at most 128 bytes; also the memo of each part that has none
	Fee   uint64        // in base units of POS; 0: the lowest that the network accepts
	For   chain.Address // the sender, who pays the fee and whose ticket is used; zero: the account of the signing key
}

// Part is one payment of a [Deal].
type Part struct {
	From   chain.Address // zero: the deal's sender
	To     chain.Address
	Asset  string // POS, or an ID such as EURB.812.3; required
	Amount uint64 // in the asset's base units
	Memo   string // at most 40 bytes
	Again  bool   // pay it even if its invoice is paid: see [InvoicePaidError]
}

// PayDeal is [Network.PayWith] for a deal in which only the sender pays. A deal that needs more than one signature
// begins with [Network.Propose].
func (n *Network) PayDeal(ctx context.Context, signer crypto.Signer, name string, d Deal, box Outbox) (*Receipt, error) {
	key, err := keyOf(signer)
	if err != nil {
		return nil, fmt.Errorf("payment %s: %w", name, err)
	}

	from := orElse(d.For, key.address)
	for i, p := range d.Parts {
		if orElse(p.From, from) != from {
			return nil, fmt.Errorf("payment %s: part %d needs the approval of %s: use Propose", name, i+1, p.From)
		}
	}

	o, err := n.dealOrder(from, name, d)
	if err != nil {
		return nil, err
	}
	return n.pay(ctx, key, o, box)
}

// Asset returns the record of the asset with an ID, such as EURB.812.3: its issuer, its decimals, and what the
// issuer can do to holdings. The error has the code asset_not_found if there is none. [Network.Balances] reads holdings.
//
// The record of POS has only its name, its decimals and its control, and needs no request.
func (n *Network) Asset(ctx context.Context, name string) (*api.Asset, error) {
	full, err := chain.ParseAssetName(name)
	if err != nil {
		return nil, err
	}
	if full.ID == chain.POS {
		return &api.Asset{Asset: api.AssetPOS, Name: api.AssetPOS, Decimals: chain.POSDecimals, Control: api.ControlNone}, nil
	}
	return n.RetryingNode().Asset(ctx, full.String(), false)
}
