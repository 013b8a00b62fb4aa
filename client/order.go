package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// order is the transaction that a caller asks for, before it is signed. Its name is the caller's idempotency key. Its
// nonce is a ticket, which is derived from the name, so every retry of the order has the same nonce.
type order struct {
	name   settlement.Name // of the payment, or of the run of which it is a deal; zero if a file lacks it
	want   chain.Tx        // its fee and expiry count only if it was signed before the call
	origin origin
	// cancels means that the order is a cancellation. A payment to its own sender has the same form.
	cancels bool

	assets []string // the IDs of its assets other than POS; only a node can confirm them
	fee    uint64   // the fee that the caller has asked for; the network's minimum is paid if that is higher
	asked  *order   // the caller's order, if a transaction of the outbox has taken its place
}

// origin says where an order comes from. Only a name that begins with the call must be allowed as a new one.
type origin int

const (
	originCaller      origin = iota
	originOutbox             // an earlier release has signed it with its ticket
	originFailedNonce        // the caller, for a name whose transaction in the outbox has an ordinary nonce and has failed
	originFile
)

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

// newOrder completes a payment with the ticket and the field of a name. again has the indices of the payments that are made
// even if their invoice is paid.
func (n *Network) newOrder(name string, want chain.Tx, fee uint64, again []byte) (*order, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}

	o := &order{name: settlement.NameOf(n.genesis, name), want: want, fee: fee}
	o.name.SetSingle(&o.want, again)
	return o, nil
}

// cancellationOrder is the order that cancels a name on a chain of protocol version 4.
func (n *Network) cancellationOrder(from chain.Address, name string) (*order, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}

	o := &order{name: settlement.NameOf(n.genesis, name), want: *settlement.TicketCancellation(from, 0, 0, 0), cancels: true}
	o.name.SetCancellation(&o.want)
	return o, nil
}

// orderOf is the order of a transaction from a file or an outbox. name is that of its ticket, or "" if it is not known.
func (n *Network) orderOf(tx *chain.Tx, name string, from origin) *order {
	o := &order{want: *tx, origin: from}
	o.cancels = from == originFile && (cancelsName(tx) || (isNameless(tx) && settlement.CancelsTicket(tx)))

	// A nameless transaction does not say whether it is a deal of a run. That matters only for the first deal, which a
	// single payment under the run's name excludes.
	run, index, namesDeal := settlement.PayrollOf(name)
	if settlement.IsDealOfRun(tx) || (isNameless(tx) && namesDeal && index == 0) {
		name = run
	}
	if name != "" {
		o.name = settlement.NameOf(n.genesis, name)
	}
	return o
}

// paymentOrder is the order of one payment.
func (n *Network) paymentOrder(from chain.Address, name string, p Payment) (*order, error) {
	if p.Asset == "" {
		return nil, fmt.Errorf("payment %s: %w", name, errNoAsset)
	}

	parts := []Part{{To: p.To, Asset: p.Asset, Amount: p.Amount, Again: p.Again}}
	if p.Asset != chain.POS.String() {
		return n.dealOrder(from, name, Deal{Parts: parts, Memo: p.Memo, Fee: p.Fee})
	}
	transfer := chain.Tx{Kind: chain.TxTransfer, From: from, To: p.To, Amount: p.Amount, Memo: []byte(p.Memo)}
	return n.newOrder(name, transfer, p.Fee, paidAgain(parts))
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

	o, err := n.newOrder(name, want, d.Fee, paidAgain(d.Parts))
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

// paidAgain returns the indices of the parts that have Again. [order.check] refuses more parts than a byte can count.
func paidAgain(parts []Part) (indices []byte) {
	for i, p := range parts {
		if p.Again {
			indices = append(indices, byte(i))
		}
	}
	return indices
}

var errNoAsset = errors.New("it names no asset: set Asset to POS, or to an ID such as EURB.812.3")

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

// confirmAssets fails unless a node confirms the ID of each asset of the order. The transaction has only the
// assets' numbers, so without this check a name with a wrong number could pay in another asset.
func (o *order) confirmAssets(ctx context.Context, names *assetNames) error {
	for _, name := range o.assets {
		if err := names.confirm(ctx, name); err != nil {
			return fmt.Errorf("read the asset %s: %w", name, err)
		}
	}
	return nil
}

// isDealOfRun reports whether the order has the ticket of NAME#i, and not that of its name.
func (o *order) isDealOfRun() bool { return o.name.Text != "" && o.want.Nonce != o.name.Ticket() }

// tickets returns the tickets that decide the order: that of its name, and that of its deal or else of the first deal.
func (o *order) tickets() []uint64 {
	switch {
	case o.name.Text == "":
		return []uint64{o.want.Nonce}
	case o.isDealOfRun():
		return []uint64{o.name.Ticket(), o.want.Nonce}
	}
	return []uint64{o.want.Nonce, o.name.DealTicket(0)}
}

// leastFee is the fee for a transaction of the order with this weight. That of a cancellation replaces a pending payment.
func (o *order) leastFee(v *nameView, weight uint64) uint64 {
	if o.cancels {
		return settlement.CancellationFee(client.Fee(v.account), weight, v.ticket(o.want.Nonce).Pending)
	}
	return max(o.fee, client.Fee(v.account)*weight)
}

// isMadeBy reports whether a pending transaction, which may be nil, makes the order's payments.
func (o *order) isMadeBy(pending *api.Transaction) bool {
	return pending != nil && settlement.SamePayments(settlement.TxOf(&pending.Tx), &o.want)
}

// sharesInvoices reports whether a paid invoice that ends the order ends tx too.
func (o *order) sharesInvoices(tx *chain.Tx) bool { return equivalent(tx, &o.want) }

// isNameless reports whether a transaction lacks the field name, as all of releases up to 0.11.0 do.
func isNameless(tx *chain.Tx) bool { return len(tx.Name) == 0 }

// cancelsName reports whether a transaction is a cancellation with the field.
func cancelsName(tx *chain.Tx) bool {
	field := settlement.FieldOf(tx)
	return field.Cancels()
}
