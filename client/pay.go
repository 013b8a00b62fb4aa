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

	// Ticket has no effect: every payment uses the ticket of its name.
	Ticket bool
	// Asset is POS or a full name such as EURB.812.3, and Amount is in its base units. It is required.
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
// Such an error says nothing about a request that another process has sent without this outbox. So once a call has
// returned [ErrOutcomeUnknown], retry until the payment is paid or cancelled, or use [Network.Cancel] before you pay in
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

// UnreadableTicketError comes with [ErrOutcomeUnknown] when the nodes have pruned the transaction that used the name's
// ticket. Ask a node that has its block.
type UnreadableTicketError = settlement.UnreadableTicketError

// Pay makes a payment once, and returns when it is final. name is its idempotency key: after any error or timeout,
// retry with the same name, also in another process, and the call continues the same payment. Concurrent calls with one
// name pay once too. The receipt may be that of an earlier call; [OnEarlier] reports that. box may be nil, and otherwise
// stores the signed transaction before it is sent.
//
// Pay refuses a new payment to the paying account itself, on a chain before protocol version 3, or with a name that
// [settlement.CheckNewName] refuses. Before the chain's first block, it waits for that block.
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

	return n.pay(ctx, key, o, box)
}

// maxAttempts limits how often a call starts over. Only an outbox that keeps changing reaches it.
const maxAttempts = 6

// pay pays an order with the ticket of its name. It starts over if the outbox holds the payment under the visible form of
// the name, or with an ordinary nonce that turns out to have failed.
func (n *Network) pay(ctx context.Context, key signingKey, o *order, box Outbox) (*Receipt, error) {
	if err := o.check(); err != nil {
		return nil, fmt.Errorf("payment %s: %w", o.name, err)
	}
	n.findStaleNodes(ctx)

	name := o.name
	var failed []byte
	for range maxAttempts {
		call := &ticketCall{order: o, key: &key, box: box, failed: failed, net: n, node: n.RetryingNode()}
		receipt, err := call.run(ctx)
		if call.withNonce != nil {
			receipt, err = n.followNonce(ctx, o, box, call.withNonce)
		}

		switch {
		case errors.Is(err, errVisibleName):
			o, failed = n.visibleOrder(o), nil
		case err != nil:
			return nil, fmt.Errorf("payment %s: %w", name, err)
		case receipt == nil:
			failed = call.withNonce.raw
		case o.name != name:
			n.warnOfAlias(ctx, name, o.name, receipt)
			return receipt, nil
		default:
			return receipt, nil
		}
	}
	return nil, fmt.Errorf("payment %s: %w", name, unknown(errors.New("the outbox keeps changing")))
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
