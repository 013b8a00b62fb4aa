package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// Payment is what to pay. Amounts are in base units: 1 POS is 1,000,000.
type Payment struct {
	To     chain.Address
	Amount uint64
	Memo   string // at most 128 bytes, public
	Fee    uint64 // 0: the lowest that the network accepts
}

// Receipt is the position of a payment on the chain.
type Receipt struct {
	ID     chain.Hash
	Height uint64
}

// Outbox keeps signed payments by their names, best in the database in which the program keeps its orders.
type Outbox interface {
	// Get returns what is kept for a name, or nil.
	Get(ctx context.Context, name string) (signed []byte, err error)
	// Put replaces old, which is nil at first, by signed, and returns when it is durable: nothing is sent before. If the outbox has
	// something other than old, another call was first, and Put changes nothing.
	Put(ctx context.Context, name string, signed, old []byte) error
}

// ErrOtherPayment means that the name was used for another payment before.
var ErrOtherPayment = errors.New("the name was given to another payment")

// Pay makes the payment of this name happen once and returns when it is final. Call it again with the same name after any error, also
// in another process: it continues. Calls at the same time are one payment too, if they share the outbox.
func (n *Network) Pay(ctx context.Context, key keys.PrivateKey, name string, p Payment, box Outbox) (*Receipt, error) {
	var dead []byte // the signed transaction that did not happen and never will
	for {
		signed, err := box.Get(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("look up payment %s: %w", name, err)
		}
		if bytes.Equal(signed, dead) {
			if err := n.sign(ctx, key, name, p, box, dead); err != nil {
				return nil, err
			}
			continue // with what the outbox has now, which may be from another call
		}
		tx, err := chain.DecodeTx(signed)
		if err != nil {
			return nil, fmt.Errorf("the outbox has a damaged payment %s: %w", name, err)
		}
		if tx.Tx.From != key.Public() || tx.Tx.To != p.To || tx.Tx.Amount != p.Amount || string(tx.Tx.Memo) != p.Memo {
			return nil, fmt.Errorf("payment %s: %w, of %s POS to %s", name, ErrOtherPayment, chain.FormatPOS(tx.Tx.Amount), tx.Tx.To)
		}
		receipt, err := n.settle(ctx, signed)
		if receipt != nil {
			return receipt, nil
		}
		n.nonces.Delete(tx.Tx.From)
		if err != nil {
			return nil, fmt.Errorf("payment %s: %w", name, err)
		}
		dead = signed
	}
}

// sign signs a payment and stores it in place of a dead one, unless another call has done so. One call signs at a time: if the nonce of a
// transaction that is not stored were skipped, all later payments of the account would wait for it.
func (n *Network) sign(ctx context.Context, key keys.PrivateKey, name string, p Payment, box Outbox, dead []byte) error {
	select {
	case n.signing <- struct{}{}:
		defer func() { <-n.signing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if kept, err := box.Get(ctx, name); err != nil || !bytes.Equal(kept, dead) {
		return err
	}
	memo, err := chain.TextMemo(p.Memo)
	if err != nil {
		return err
	}
	from := chain.Address(key.Public())
	account, err := n.node.Account(ctx, from, false)
	if err != nil {
		return err
	}
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: from, Nonce: n.nextNonce(from, account.NextNonce), To: p.To, Amount: p.Amount,
		Fee: max(p.Fee, client.Fee(account, n.minFee)), ValidUntil: client.Expiry(account), Memo: memo,
	}
	if err := tx.Check(); err != nil {
		return err
	}
	signed := chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(n.genesis, &tx))})
	if err := box.Put(ctx, name, signed, dead); err != nil {
		n.nonces.Delete(from)
		return fmt.Errorf("store payment %s: %w", name, err)
	}
	kept, err := box.Get(ctx, name)
	if err != nil {
		n.nonces.Delete(from)
		return fmt.Errorf("look up payment %s: %w", name, err)
	}
	if bytes.Equal(kept, signed) { // not the one of another process
		n.nonces.Store(from, tx.Nonce)
	}
	return nil
}

// nextNonce gives concurrent payments different nonces.
func (n *Network) nextNonce(of chain.Address, atNode uint64) uint64 {
	if last, ok := n.nonces.Load(of); ok {
		return max(atNode, last.(uint64)+1)
	}
	return max(atNode, 1)
}

// settle sends a payment and returns its receipt when it is final. Without a receipt and an error it did not happen, and never will.
func (n *Network) settle(ctx context.Context, signed []byte) (*Receipt, error) {
	for {
		outcome, err := n.node.Put(ctx, signed, client.LongPoll)
		if err != nil {
			return nil, err
		}
		// One transaction is signed for a name at a time, so an equal one is another payment.
		state, err := settlement.Sent.After(outcome, func(chain.Hash) bool { return true })
		switch {
		case err != nil || state == settlement.Failed:
			return nil, err
		case state == settlement.Final:
			return &Receipt{outcome.Id, outcome.Transaction.Height}, nil
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("not final yet, and it may become so: %w", context.Cause(ctx))
		case <-time.After(pendingPause):
		}
	}
}

// pendingPause is the delay between requests for a pending payment: where a proxy blocks PUT, the node answers at once.
const pendingPause = 200 * time.Millisecond
