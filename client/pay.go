package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// Payment is what to pay. Amounts are in base units: 1 POS is 1,000,000.
type Payment struct {
	To     chain.Address
	Amount uint64
	Memo   string // at most 128 bytes, public; it need not be text
	Fee    uint64 // 0: the lowest that the network accepts

	// Again makes the payment even if its invoice is paid: see [InvoicePaidError]. The name still pays only once.
	Again bool
	// Asset is POS or an ID such as EURB.812.3, and Amount is in its base units. It is required.
	Asset string
	// For is the account that pays, if it is not the key's own. The account must accept the signature of this key alone;
	// if it needs several, see [Network.Propose].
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
// Such an error says nothing about a request that another process has sent, also an earlier run of this program. So after
// a crash or an [ErrOutcomeUnknown], retry until the payment is paid or cancelled, or use [Network.Cancel] before you pay in
// another way.
var (
	// ErrOutcomeUnknown means that the payment may have happened, or may still happen. Call Pay again with the same name.
	ErrOutcomeUnknown = errors.New("its outcome is unknown")
	// ErrCancelled means that the payment was cancelled, as by 'posnet tx cancel'. Its name never pays again.
	ErrCancelled = errors.New("it was cancelled")
	// ErrOtherPayment means that the name was used for another payment before. The error says what differs.
	ErrOtherPayment = errors.New("the name was given to another payment")
)

// EqualPaymentError comes with [ErrOutcomeUnknown] when an [Outbox] holds the payment without a ticket, and its nonce was
// used by an equal payment that is not in the outbox. That may be this payment, resent by hand, or a separate one. The
// client cannot tell, so a retry does not help: find out who has sent that transaction.
type EqualPaymentError = settlement.EqualPaymentError

// TicketUsedError comes with [ErrOtherPayment] and [ErrPaid], and names the transaction that used the name's ticket.
type TicketUsedError = settlement.TicketUsedError

// UnreadableTicketError comes with [ErrOutcomeUnknown] when a release up to 0.11.0 has used the name's ticket, and the nodes
// have pruned that transaction. Ask a node that has its block.
type UnreadableTicketError = settlement.UnreadableTicketError

// Pay makes a payment once, and returns when it is final. name is its idempotency key: after any error or timeout,
// retry with the same name, also in another process, and the call continues the same payment. Concurrent calls with one
// name pay once too. The receipt may be that of an earlier call; [OnEarlier] reports that. box is nil, unless an earlier
// release has left an [Outbox].
//
// The chain also pays each invoice once, under whatever name: see [InvoicePaidError].
//
// Pay refuses a new payment to the paying account itself, on a chain before protocol version 4, or with a name that
// [settlement.CheckNewName] refuses. Before the chain's first block, it waits for that block.
func (n *Network) Pay(ctx context.Context, key keys.PrivateKey, name string, p Payment, box Outbox) (*Receipt, error) {
	return n.PayWith(ctx, KeySigner(key), name, p, box)
}

// PayWith is [Network.Pay] with an Ed25519 key that is elsewhere, such as in a KMS or an HSM. The signer gets the whole
// message, with [crypto.Hash] 0. PayWith stops waiting for the signer up to three seconds before the deadline of ctx.
// If the signer fails or returns a wrong signature, nothing is sent. The signer may be asked for a name that is already paid,
// and more than once in a call, as when the transaction has expired or the network has raised its minimum fee.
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

	return n.pay(ctx, key, o, box)
}

// pay pays an order. If the chain is known, it signs and sends at once, and reads the name only after a failure.
func (n *Network) pay(ctx context.Context, key signingKey, o *order, box Outbox) (*Receipt, error) {
	if err := o.check(); err != nil {
		return nil, fmt.Errorf("payment %s: %w", o.name.Text, err)
	}
	n.findStaleNodes(ctx)

	call := &ticketCall{order: o, net: n, key: &key, entry: n.readOutbox(ctx, box, o), view: n.recallChain()}
	first := call.read
	if call.entry == nil && call.view != nil && o.admit(call.view) == nil {
		first = call.sign
	}

	receipt, err := call.run(ctx, first)
	if err != nil {
		return nil, fmt.Errorf("payment %s: %w", o.name.Text, err)
	}
	return receipt, nil
}

// unknown wraps err in [ErrOutcomeUnknown]: the payment may have happened. Two kinds of error are kept only as text,
// because a caller would mistake them for this payment's outcome: a node's refusal, and a result such as [ErrCancelled],
// which another payment may have left as the cause of a shared context.
func unknown(err error) error {
	if client.Refused(err) || isVerdict(err) {
		return fmt.Errorf("%w: %v", ErrOutcomeUnknown, err)
	}
	return fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
}
