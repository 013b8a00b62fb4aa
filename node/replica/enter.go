package replica

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

// A node brings its own validator into the set, with at most one such transaction at a time.

// ownWithin is how long such a transaction is valid, in milliseconds. Then the node sends another one.
const ownWithin = 5 * 60 * 1000

// Enter makes the transaction with which this node's validator joins the set: encoded, or nil if it cannot join now, is a member, or has
// sent one that still waits. Call it only when the node has caught up: from then on the chain counts on its votes. The node key
// signs if the account's own key is no longer enough.
func (r *Replica) Enter(account, node keys.PrivateKey) []byte {
	if r.tip.version < 2 || r.cannotSign() || r.signerStopped() {
		return nil
	}
	var v ledger.Validator
	if _, err := ledger.Load(r.cfg.Store.StateReader(), ledger.ValidatorKey(account.Public()), &v); err != nil || v.Keys.Consensus != r.cfg.Key {
		return nil // its keys were lost: it could not sign
	}

	tx := chain.Tx{Kind: chain.TxEnter}
	if !r.complete(&tx, account.Public()) {
		return nil
	}
	return r.agreed(r.signedBy(account, &tx), r.approvedBy(node, &tx))
}

// Register makes the transaction with which this node's account becomes a validator: encoded, or nil if it is one, cannot pay the fee, needs
// other keys, or has sent one that still waits.
func (r *Replica) Register(account keys.PrivateKey, keys *chain.Registration) []byte {
	fee := r.tip.params.MinFee
	if a, err := ledger.ReadAccount(r.cfg.Store.StateReader(), account.Public()); err != nil || a.Balance < fee {
		return nil
	}

	tx := chain.Tx{Kind: chain.TxRegister, Fee: fee, Payload: chain.Encode(keys)}
	if !r.complete(&tx, account.Public()) {
		return nil
	}
	return r.agreed(r.signedBy(account, &tx))
}

// complete sets the account, expiry and nonce of a transaction, and reports whether the node should send it now.
func (r *Replica) complete(tx *chain.Tx, account chain.Address) bool {
	if r.err != nil || r.pool.Get(r.ownTx) != nil {
		return false
	}

	tx.From, tx.To = account, account
	tx.ValidUntil = r.tip.height + 1000
	if r.tip.version >= 2 {
		tx.ValidUntil = max(r.tip.time, r.cfg.Ports.Now()) + ownWithin
	}
	if r.check(r.cfg.Store.StateReader(), tx) != nil {
		return false
	}

	var err error
	tx.Nonce, err = r.pool.NextNonce(account)
	return err == nil
}

func (r *Replica) signedBy(account keys.PrivateKey, tx *chain.Tx) *chain.SignedTx {
	return &chain.SignedTx{Tx: *tx, Signature: account.Sign(chain.TxMessage(r.genesis, tx))}
}

func (r *Replica) approvedBy(key keys.PrivateKey, tx *chain.Tx) *chain.SignedTx {
	approval := chain.Approve(r.genesis, tx.ID(), chain.Signer{Account: tx.From, Key: key.Public()}, key.Sign)
	return &chain.SignedTx{Tx: *tx, Approvals: []chain.Approval{approval}}
}

// agreed returns the encoding of the first transaction whose signers are enough, or nil.
func (r *Replica) agreed(candidates ...*chain.SignedTx) []byte {
	for _, signed := range candidates {
		if ledger.CheckAgreement(r.cfg.Store.StateReader(), signed) == nil {
			r.ownTx = signed.Tx.ID()
			return chain.Encode(signed)
		}
	}
	return nil
}
