package chain

// Draft is a block of round 0 that its forger has not executed yet. It lets all nodes execute the block at the same
// time. It is not signed, and commits its sender to nothing.
type Draft struct {
	_      struct{} `cbor:",toarray"`
	Height uint64
	Block  []byte // encoding of the Block, with zero for its signature and for State, Results and NextSet
}

// Seal makes a [Draft] a fresh proposal. The receiver has the missing roots from its own execution.
type Seal struct {
	_         struct{} `cbor:",toarray"`
	Height    uint64
	BlockHash Hash      // of the header with all roots
	Signature Signature // of the block
}

// MaxSealBytes caps an encoded seal.
const MaxSealBytes = 128
