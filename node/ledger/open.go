package ledger

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// openTx is a transaction of a block, with its id and the length of its encoding.
type openTx struct {
	signed *chain.SignedTx
	id     chain.Hash
	size   int
}

// openTxs decodes the transactions of a block and verifies, in one batch, every signature and approval that was not
// verified before. Whether they are enough depends on the state, and is checked later.
func openTxs(in Input) ([]openTx, error) {
	type origin struct {
		tx  int
		key chain.Address
	}

	txs := make([]openTx, len(in.Txs))
	batch := in.Signatures.Batch(len(in.Txs))
	var origins []origin // of the signatures in the batch
	for i, raw := range in.Txs {
		if in.Decoded != nil {
			if tx, id, ok := in.Decoded(raw); ok {
				txs[i] = openTx{tx, id, len(raw)}
				continue
			}
		}

		tx, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, &TxError{Index: i, Err: err}
		}
		txs[i] = openTx{tx, tx.Tx.ID(), len(raw)}
		tx.EachSignature(in.Genesis, txs[i].id, func(by chain.Signer, message []byte, signature chain.Signature) {
			batch.Add(by.Key, message, signature)
			origins = append(origins, origin{i, by.Key})
		})
	}

	if ok, each := batch.Verify(); !ok {
		wrong := origins[slices.Index(each, false)]
		return nil, &TxError{Index: wrong.tx, Err: chain.Refuse(chain.RefusedSignature, "the signature is not of %s", wrong.key)}
	}
	return txs, nil
}

// preload reads the cached senders and receivers all at once.
func (x *execution) preload(txs []openTx) {
	if x.in.Cached == nil {
		return
	}

	parties := make([]chain.Address, 0, 2*len(txs))
	for _, tx := range txs {
		parties = append(parties, tx.signed.Tx.From, tx.signed.Tx.To)
	}
	x.in.Cached(parties, func(i int, balance, nonce, serial uint64) {
		x.state.own(parties[i], Account{Balance: balance, Nonce: nonce, Serial: serial})
	})
}
