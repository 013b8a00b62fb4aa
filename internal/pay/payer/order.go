package payer

import (
	"context"
	"errors"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Order is what a caller wants to happen once.
type Order struct {
	// Name is the idempotency key: an order with the same name continues the same payment. Without a name, each order
	// is a new payment.
	Name string
	// Tx is the transaction without its nonce, fee and expiry. A zero sender means the signer's account.
	Tx chain.Tx
	// Summary describes an order whose transaction depends on the state of the chain. It is stored, and a repeated order
	// is recognised by it.
	Summary string
	// Again has the ascending indices of the payments that are made even if their invoice is paid. It needs a name.
	Again []byte

	// Nonce is an ordinary nonce that the caller has chosen; 0 means the account's next. A new name cannot have one.
	Nonce uint64
	// Reusable is for a notarisation, whose name may pay again after [Result.ReleaseName]. A ticket can be used only
	// once, so such a name gets an ordinary nonce, unless UseTicket is set too.
	Reusable, UseTicket bool
	// ChangesSet means that the transaction can change the validator set, and must pass [Terms.KeepsQuorum].
	ChangesSet bool

	// Prepare, if set, fills in the parts of Tx that must be looked up first, such as an asset. It is for transactions
	// that need protocol version 3. It runs at most once, before Tx is compared with an earlier transaction of the
	// name.
	Prepare func(ctx context.Context, tx *chain.Tx) error
	// MarkAgain, if set, returns Again for the transaction that Prepare has filled in.
	MarkAgain func(tx *chain.Tx) []byte
	// Fill, if set, adds what depends on the chain, just before a new transaction is signed. inFlight are the payments
	// whose outcome is unknown.
	Fill func(ctx context.Context, from *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error

	Terms
}

// Terms say how a call signs, sends and waits. Only paying and cancelling need a signer; the rest is optional.
type Terms struct {
	Signer *Signer
	// InPayroll means that the name is a [settlement.DealName], and that the transaction is that deal of its run. It has
	// the field name already, unless the run is nameless.
	InPayroll bool
	// Account is the paying account of the names that [Engine.Resume] looks up on the chain, where a ticket belongs to
	// an account. Zero means the account for which the outbox has the name, or else the signer's.
	Account chain.Address
	// Fee is an amount of POS, such as 0.01. The default is the least that the network accepts.
	Fee    string
	Expiry Expiry
	// Wait makes the call last until the outcome is certain, or its context ends.
	Wait bool
	// Insists pays an order without a name while an equal one is pending, begins a name that differs from a used one only
	// in letter case, and approves a file that a later one has corrected.
	Insists bool
	// ProposeAs, if set, makes the call send nothing, and return a [Proposal]: a transaction with a ticket, for others
	// to approve. The value is what messages call the proposal, such as the path of its file.
	ProposeAs string

	// Preread, if set, spares the deals of a run most of their requests. A call that sends needs it anew: see [Preread.For].
	Preread *Preread

	// Review is called with a transaction and its sender before it is signed for the first time. An error stops the call.
	Review func(ctx context.Context, from *api.Account, tx *chain.Tx) error
	// KeepsQuorum is called with a change of the validator set before it is sent. An error stops the call.
	KeepsQuorum func(ctx context.Context, from *api.Account, tx *chain.Tx) error
	// Warn receives what the caller should know, but does not change the outcome.
	Warn func(text string)
	// NextStep replaces the advice to resume a payment with an ordinary nonce.
	NextStep string
	// NamePart, if set, returns what an error calls the payment with an index, such as "line 7".
	NamePart func(index int) string
	// Audience is where the errors are shown, which decides the remedies that they name.
	Audience audience.Audience
}

// Check refuses an order that contradicts itself.
func (o *Order) Check() error {
	switch {
	case o.ProposeAs != "" && o.Nonce != 0:
		return ErrNonceWithName
	case len(o.Again) > 0 && o.Name == "":
		return ErrAgainWithoutName
	case o.Nonce >= chain.FirstTicket:
		return errors.New("--nonce is in the range that stands for names: give --once NAME instead. " +
			"To raise the fee of such a payment, repeat its command with --fee")
	}
	return nil
}

// ErrAgainWithoutName is the error of [Order.Again] without a name.
var ErrAgainWithoutName = errors.New("--again needs --once NAME, so that a retry does not pay the invoice a third time")

// ErrNonceWithName is the error of a new name with [Order.Nonce].
var ErrNonceWithName = errors.New("the chain records the name of this transaction in place of a nonce: leave --nonce out, " +
	"and use --wait if the order of payments matters")

// wantsTicket reports whether a new transaction of the order gets a ticket, and not an ordinary nonce.
func (o *Order) wantsTicket() bool {
	return o.ProposeAs != "" || o.Name != "" && (!o.Reusable || o.UseTicket)
}

// NeedsOutbox reports whether only an outbox can keep the order from being paid twice.
func (o *Order) NeedsOutbox() bool { return o.Name != "" && !o.wantsTicket() }

// Subject selects the order's payment, to classify an error that occurs before any node has been asked. If the order
// pays with a ticket, another machine may have paid it, so such an error is [Unknown].
func (o *Order) Subject() Subject {
	return Named(o.Name).MaybePaidElsewhere(o.wantsTicket() && o.ProposeAs == "")
}

// SetPayments puts the payments into tx. A single payment of POS from the sender becomes a plain transfer, so that a
// recipient that only watches for transfers notices it. Anything else becomes a deal, as does a payment that has a memo
// besides that of tx.
func SetPayments(tx *chain.Tx, parts []chain.Part) {
	first := parts[0]
	twoMemos := len(first.Memo) > 0 && len(tx.Memo) > 0
	if len(parts) > 1 || first.Asset != chain.POS || first.From != tx.From || twoMemos {
		tx.Kind = chain.TxDeal
		tx.Payload = chain.DealPayload(parts)
		return
	}

	tx.Kind = chain.TxTransfer
	tx.To = first.To
	tx.Amount = first.Amount
	if len(first.Memo) > 0 {
		tx.Memo = first.Memo
	}
}
