package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// Payment is what to pay. Amounts are in base units: 1 POS is 1,000,000.
type Payment struct {
	To     chain.Address
	Amount uint64
	Memo   string // at most 128 bytes, public; it need not be text
	Fee    uint64 // 0: the lowest that the network accepts

	// Ticket makes the payment use the ticket of its name, a nonce that is derived from the name. The chain accepts
	// each ticket once per account, so the name is paid once even from several machines, and the outbox may be nil. It
	// needs protocol version 3. The chain does not know names that were paid without a ticket. Where the chain has
	// tickets, a [TicketOutbox], such as a new [DirOutbox], can make them the default.
	Ticket bool
	// Asset is POS or a full name such as EURB.812.3, and Amount is in its base units. "" is POS too, with one warning for
	// each Network. Any other asset implies Ticket.
	Asset string
	// For is the account that pays, if it is not the key's own. That implies Ticket. The account must accept the
	// signature of this key alone; if it needs several, see [Network.Propose].
	For chain.Address
}

// Receipt is the position of a payment on the chain.
type Receipt struct {
	ID     chain.Hash
	Height uint64
}

// Errors of [Network.Pay], [Network.PayDeal] and [Network.Send]. Any other error means that the payment was refused or
// not sent: no node has accepted it from this call, or from an earlier one that the [Network] or the outbox knows of.
//
// Such an error says nothing about a request that another process has sent without this outbox. So once a call has
// returned [ErrOutcomeUnknown], retry until the payment is paid or cancelled, or use [Network.Cancel] before you pay in
// another way.
var (
	// ErrOutcomeUnknown means that the payment may have happened, or may still happen. Call Pay again with the same name.
	ErrOutcomeUnknown = errors.New("its outcome is unknown")
	// ErrCancelled means that the payment was cancelled, as by 'posnet tx cancel'. Its name never pays again.
	ErrCancelled = errors.New("it was cancelled")
	// ErrOtherPayment means that the name was used for another payment before.
	ErrOtherPayment = errors.New("the name was given to another payment")
)

// EqualPaymentError comes with [ErrOutcomeUnknown] when the payment's nonce was used by an equal payment that is not in
// the outbox. That may be this payment, resent by hand, or a separate one. The client cannot tell, so a retry does not
// help. If it was sent in place of this payment, the payment is made. Otherwise pay under a new name.
type EqualPaymentError = settlement.EqualPaymentError

// TicketUsedError comes with [ErrOtherPayment] and [ErrPaid], and names the transaction that used the name's ticket.
type TicketUsedError = settlement.TicketUsedError

// UnreadableTicketError comes with [ErrOutcomeUnknown] when the nodes have pruned the transaction that used the name's
// ticket. Ask a node that has its block.
type UnreadableTicketError = settlement.UnreadableTicketError

// Pay makes a payment once, and returns when it is final. name is its idempotency key: after any error or timeout,
// retry with the same name, also in another process, and the call continues the same payment. box stores the signed
// transaction before it is sent. Concurrent calls with one name also pay once, if they share the outbox or use a ticket
// (see [Payment.Ticket]). If the outbox already holds the payment, it keeps its ticket or its ordinary nonce, whatever
// p.Ticket says.
//
// A name and its [settlement.Aliases] are one payment. The receipt may be that of an earlier call; [OnEarlier] reports
// that. Pay logs a warning with [log/slog] in two cases in which the caller may have meant a new payment: the payment
// was made under an alias, or it was made with another outbox and p does not ask for a ticket.
func (n *Network) Pay(ctx context.Context, key keys.PrivateKey, name string, p Payment, box Outbox) (*Receipt, error) {
	return n.PayWith(ctx, KeySigner(key), name, p, box)
}

// PayWith is [Network.Pay] with an Ed25519 key that is elsewhere, such as in a KMS or an HSM. The signer gets the whole
// message, with [crypto.Hash] 0. PayWith stops waiting for the signer when ctx ends. If the signer fails or returns a
// wrong signature, nothing is stored or sent. A retry resends the stored transaction without asking the signer, unless
// it must be signed again, as when it has expired or the network has raised its minimum fee.
func (n *Network) PayWith(ctx context.Context, signer crypto.Signer, name string, p Payment, box Outbox) (*Receipt, error) {
	key, err := keyOf(signer)
	if err != nil {
		return nil, fmt.Errorf("payment %s: %w", name, err)
	}

	from := orElse(p.For, key.address)
	o, err := n.paymentOrder(from, name, p)
	if err != nil {
		return nil, err
	}

	n.warnIfPOSIsImplied(ctx, name, Part{Asset: p.Asset})
	withTicket := p.Ticket || !isPOS(p.Asset) || from != key.address
	if !withTicket && box == nil {
		return nil, fmt.Errorf("payment %s: a payment of POS needs an outbox or a ticket", name)
	}
	return n.pay(ctx, key, o, withTicket, box)
}
