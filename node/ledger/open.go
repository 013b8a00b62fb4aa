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

	// Of its sender and its receiver.
	slots  [2]Slot
	places [2]int // in the overlay of the block, if they were cached

	// See Admitted.
	others []Party
	claims []Claim
}

// parties returns the sender and the receiver.
func (t *openTx) parties() [2]Party {
	return [2]Party{{Address: t.signed.Tx.From, Slot: t.slots[0]}, {Address: t.signed.Tx.To, Slot: t.slots[1]}}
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
			if known, ok := in.Decoded(raw); ok {
				txs[i] = openTx{
					signed: known.Tx, id: known.ID, size: len(raw), slots: [2]Slot{known.From, known.To},
					others: known.Others, claims: known.Claims,
				}
				continue
			}
		}

		tx, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, &TxError{Index: i, Err: err}
		}
		txs[i] = openTx{signed: tx, id: tx.Tx.ID(), size: len(raw)}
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

// preload reads the cached senders and receivers all at once, and records the slots of the others.
func (x *execution) preload(txs []openTx) {
	if x.in.Cached == nil {
		return
	}

	parties := make([]Party, 0, 2*len(txs))
	for _, tx := range txs {
		both := tx.parties()
		parties = append(parties, both[:]...)
	}
	x.in.Cached(parties, func(i int, a Account) {
		txs[i/2].places[i%2] = x.state.own(parties[i], a)
	})
	for i := range parties {
		txs[i/2].slots[i%2] = parties[i].Slot
	}
}
