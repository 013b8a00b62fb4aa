package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Quote returns the fee that an order would pay. order.Tx must be filled in, because the fee depends on its content, and
// from is the sender's account. For a proposal, the fee covers the most approvals that it can need. Any other order is
// sent with one signature, so Quote fails if the order has no signer, or one that cannot sign for the account alone.
func (e *Engine) Quote(ctx context.Context, order Order, from *api.Account) (uint64, error) {
	c := e.newCall(order)
	tx := &c.order.Tx
	if order.ProposeAs != "" {
		weight, err := c.maxWeight(ctx, tx)
		if err != nil {
			return 0, err
		}
		return c.feeOf(from, weight)
	}

	if order.Signer == nil {
		return 0, ErrNoSigner
	}
	if err := c.checkSignerSuffices(ctx, from, tx); err != nil {
		return 0, err
	}
	return c.feeOf(from, settlement.WeightFor(tx, order.Signer.Key))
}

// feeOf returns the fee that the order specifies, or else the network's minimum fee times weight. The weight of a
// transaction is the number of its payments, at least 1, plus the number of its approvals.
func (c *call) feeOf(account *api.Account, weight uint64) (uint64, error) {
	if c.order.Fee == "" {
		return client.Fee(account) * weight, nil
	}
	fee, err := chain.ParsePOS(c.order.Fee)
	if err != nil {
		return 0, fmt.Errorf("--fee: %w", err)
	}
	return fee, nil
}

// raisesFee reports whether the order's fee is above that of a transaction.
func (c *call) raisesFee(tx *chain.Tx) bool {
	fee, err := chain.ParsePOS(c.order.Fee)
	return err == nil && fee > tx.Fee && tx.Kind != chain.TxEnter
}

// maxWeight is the weight of a transaction with the most approvals that it can need.
func (c *call) maxWeight(ctx context.Context, tx *chain.Tx) (uint64, error) {
	agreement, err := c.readAgreement(ctx, tx)
	if err != nil {
		return 0, err
	}
	return tx.Weight(agreement.MostApprovals()), nil
}

// replacement returns a copy of the stored transaction old with a higher fee, or nil if [call.feeOf] is not above the old
// fee. If the order specifies a fee, the copy has exactly that. Otherwise it has the network's minimum, or more if that
// is needed to replace old in a pool. The nonce and the expiry stay, so at most one of the two becomes final. It fails if
// the account cannot afford the copy.
func (c *call) replacement(account *api.Account, old *chain.Tx, label string) (*chain.Tx, error) {
	fee, err := c.feeOf(account, settlement.WeightFor(old, c.order.Signer.Key))
	if err != nil || fee <= old.Fee {
		return nil, nil //nolint:nilerr // an invalid fee does not stop a payment that is signed already
	}

	tx := settlement.WithFee(old, fee)
	if c.order.Fee != "" {
		tx.Fee = fee // never more than was asked for
	}
	if balance := uint64(account.Balance); tx.Cost() > balance {
		return nil, fmt.Errorf("the fee of payment %s stays %s POS: the account has only %s POS",
			label, chain.FormatPOS(old.Fee), chain.FormatPOS(balance))
	}
	return tx, nil
}
