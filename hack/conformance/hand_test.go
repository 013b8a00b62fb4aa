//go:build unix

package conformance

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// This file has the transactions that the owner of an account sends by hand, past the client and its outbox.

func sign(key keys.PrivateKey, genesis chain.Hash, tx chain.Tx) *chain.SignedTx {
	return &chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(genesis, &tx))}
}

// byHand makes a transaction of the payer final. Behaviours may call it too, so it does not end the test.
func (s *scene) byHand(tx chain.Tx) chain.Hash {
	s.t.Helper()
	s.journal.note("by hand: %.10s (nonce %d, fee %d, memo %q)", tx.ID(), tx.Nonce, tx.Fee, tx.Memo)
	if err := s.chain.finalise(sign(s.payer, s.genesis, tx)); err != nil {
		s.t.Error(err)
	}
	return tx.ID()
}

// finalise makes the transaction of a request final.
func (s *scene) finalise(r *request) { s.byHand(r.tx.Tx) }

// offer submits a transaction of the payer, which may lose against another one with its nonce.
func (s *scene) offer(tx chain.Tx) {
	s.t.Helper()
	a, err := s.chain.put(sign(s.payer, s.genesis, tx))
	if err != nil {
		s.t.Error(err)
	}
	s.journal.note("by hand: %.10s (nonce %d, fee %d, memo %q): %s", tx.ID(), tx.Nonce, tx.Fee, tx.Memo, a.verdict())
}

// transfer is the transaction of an order, valid without a limit.
func (s *scene) transfer(nonce uint64, o order) chain.Tx {
	return chain.Tx{
		Kind: chain.TxTransfer, From: addressOf(s.payer), Nonce: nonce,
		To: o.to, Amount: o.amount, Fee: minFee, Memo: []byte(o.memo),
	}
}

// other is a payment that has nothing to do with any order. Its fee replaces a pending transaction.
func (s *scene) other(nonce uint64) chain.Tx {
	tx := s.transfer(nonce, order{to: addressOf(newKey()), amount: 7, memo: "other"})
	return dearer(tx)
}

// dearer changes only the fee.
func dearer(tx chain.Tx) chain.Tx {
	tx.Fee *= 10
	return tx
}

// prolonged changes only validUntil.
func prolonged(tx chain.Tx) chain.Tx {
	tx.ValidUntil++
	return tx
}

// cancellation is what `posnet tx cancel` sends in place of a single transaction.
func cancellation(tx chain.Tx) chain.Tx {
	tx.To = tx.From
	tx.Amount = 1
	tx.Memo = nil
	if field := settlement.FieldOf(&tx); !field.Tag.IsZero() {
		tx.Name = (&chain.Name{Tag: field.Tag, Also: field.Also}).Encode()
	}
	return dearer(tx)
}
