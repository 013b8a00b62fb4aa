package chain

import "fmt"

// ShortDraft is a [Draft] that names its transactions by their ids, for a peer whose pool most likely holds them. Its
// encoding has at most [MaxProposalBytes].
type ShortDraft struct {
	_      struct{} `cbor:",toarray"`
	Height uint64
	Block  []byte // as in a Draft, but without transactions, and with the root of none in its header
	TxRoot Hash   // of the transactions. Unlike their ids, it covers their signatures and approvals
	IDs    []byte // concatenated, in the order of the block
}

// Check refuses a short draft that does not name from 1 to [MaxBlockTxs] transactions.
func (d *ShortDraft) Check() error {
	const each = len(Hash{})
	if size := len(d.IDs); size == 0 || size%each != 0 || size/each > MaxBlockTxs {
		return fmt.Errorf("short draft of height %d: %d bytes are not from 1 to %d ids", d.Height, size, MaxBlockTxs)
	}
	return nil
}

// TxRequest asks the sender of a [ShortDraft] for some of its transactions.
type TxRequest struct {
	_      struct{} `cbor:",toarray"`
	TxRoot Hash     // of the draft
	Wanted []byte   // a bitmap: transaction i is bit i mod 8, least significant first, of byte i/8
}

// TxAnswer has the transactions that a [TxRequest] wants, in the order of the draft.
type TxAnswer struct {
	_       struct{} `cbor:",toarray"`
	Request TxRequest
	Txs     [][]byte // encodings of SignedTx
}

// The caps of an encoded [TxRequest] and [TxAnswer].
const (
	MaxTxRequestBytes = MaxBlockTxs/8 + 64
	MaxTxAnswerBytes  = MaxBlockBytes + MaxTxRequestBytes
)
