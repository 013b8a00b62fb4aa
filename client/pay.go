package client

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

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
}

// Receipt is the position of a payment on the chain.
type Receipt struct {
	ID     chain.Hash
	Height uint64
}

// Errors of [Network.Pay]. Any other error means that the payment was refused or not sent: no node has accepted it.
var (
	// ErrOutcomeUnknown means that the payment may have happened, or may still happen. Call Pay again with the same name.
	ErrOutcomeUnknown = errors.New("its outcome is unknown")
	// ErrCancelled means that the payment was cancelled, as by 'posnet tx cancel'. Its name never pays again.
	ErrCancelled = errors.New("it was cancelled")
	// ErrOtherPayment means that the name was used for another payment before.
	ErrOtherPayment = errors.New("the name was given to another payment")
)

// EqualPaymentError comes with [ErrOutcomeUnknown] when an equal payment that is not in the outbox used the nonce.
// Calling Pay again does not help. If that transaction was sent in place of this payment, the payment is made. Otherwise
// pay under a new name.
type EqualPaymentError = settlement.EqualPaymentError

// Pay makes the payment of this name happen once and returns when it is final. Call it again with the same name after
// any error, also in another process: it continues. Calls at the same time are one payment too, if they share the outbox.
func (n *Network) Pay(ctx context.Context, key keys.PrivateKey, name string, p Payment, box Outbox) (*Receipt, error) {
	return n.pay(ctx, key.Public(), settlement.KeySigner(key), name, p, box)
}

// PayWith is [Network.Pay] with an Ed25519 key that is elsewhere, such as in a KMS or an HSM. The signer gets the whole
// message, with [crypto.Hash] 0. It is abandoned when ctx ends. Nothing is stored or sent if it fails or its signature
// is wrong. A stored payment is resent without it, unless the network has raised its minimum fee.
func (n *Network) PayWith(ctx context.Context, signer crypto.Signer, name string, p Payment, box Outbox) (*Receipt, error) {
	public, ok := signer.Public().(ed25519.PublicKey)
	if !ok || len(public) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("payment %s: the signer's key is a %T, not an Ed25519 key", name, signer.Public())
	}

	sign := func(message []byte) ([]byte, error) { return signer.Sign(rand.Reader, message, crypto.Hash(0)) }
	return n.pay(ctx, chain.Address(public), sign, name, p, box)
}

func (n *Network) pay(
	ctx context.Context, from chain.Address, signer settlement.Signer, name string, p Payment, box Outbox,
) (*Receipt, error) {
	switch {
	case strings.TrimSpace(name) == "":
		return nil, errors.New("the payment has no name: give each one a name of its own, such as order-4711")
	case strings.HasPrefix(name, indexPrefix):
		return nil, fmt.Errorf("payment %s: names that begin with %s are reserved", name, indexPrefix)
	}

	call := &payment{
		Payment: p, name: name, from: from, signer: signer, box: box,
		net: n, node: n.RetryingNode(), nonces: n.noncesOf(from),
	}
	defer call.nonces.release(call)

	receipt, err := call.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("payment %s: %w", name, err)
	}
	return receipt, nil
}
