package store

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// Checkpoint is what a key of the ledger held at the end of an earlier block.
//
// A commit draws a sample of its transactions, and stores the balances that their accounts had before the block. So the
// more entries an account has, the more checkpoints it gets, and nothing has to be counted. A checkpoint is written and
// removed with the block that follows it. It never becomes wrong, also if a release without checkpoints continues the chain.
type Checkpoint struct {
	Height uint64
	Value  []byte // nil: the key had no record
}

// The size of the sample. Pruning repeats the draw, so a change of these leaves earlier checkpoints on the disk.
const (
	// checkpointBytes is the mean distance between two drawn transactions, in bytes of transactions.
	checkpointBytes = 16 << 10
	// checkpointBlocks is the mean distance between two blocks whose forger is drawn.
	checkpointBlocks = 128
)

// Checkpoint returns the first checkpoint of a [ledger.AccountKey] or a [ledger.HoldingKey] from a height on, or nil.
func (v *View) Checkpoint(key []byte, from uint64) (found *Checkpoint, err error) {
	first := checkpointKey(key, from)
	prefix := first[:1+len(key)]
	for stored, value := range scan(v.shared.snapshot, first, successor(prefix), &err) {
		found = &Checkpoint{}
		found.Height, err = decodeHeight(stored[len(prefix):])
		if len(value) > 0 {
			found.Value = slices.Clone(value)
		}
		break
	}
	if err != nil {
		return nil, wrap(fmt.Sprintf("read a checkpoint of %x", key), err)
	}
	return found, nil
}

func checkpointKey(key []byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64(slices.Concat([]byte{checkpointSpace}, key), height)
}

// checkpoints writes those of the block of a height. before must be the state at the end of its parent.
func (b *batch) checkpoints(block []byte, height uint64, before ledger.Reader) {
	for _, key := range drawKeys(block) {
		value, err := before.Get(key)
		if err != nil {
			continue // readers take a later checkpoint
		}
		b.set(checkpointKey(key, height-1), value)
	}
}

// dropCheckpoints deletes the checkpoints that were written with the block of a height.
func (b *batch) dropCheckpoints(block []byte, height uint64) {
	for _, key := range drawKeys(block) {
		b.delete(checkpointKey(key, height-1))
	}
}

// drawKeys returns the ledger's keys of which an encoded block stores checkpoints. Some may occur twice. It decodes only
// the transactions that it draws, and stops at what it cannot read.
func drawKeys(block []byte) (keys [][]byte) {
	header, err := chain.CutHeader(block)
	if err != nil {
		return nil
	}
	_, fields, _ := chain.CutArray(block) // CutHeader has read it
	signature, rest, err := chain.CutBytes(fields[len(header):], len(chain.Signature{}))
	if err != nil || len(signature) != len(chain.Signature{}) {
		return nil
	}

	// Senders do not know the forger's signature, so they cannot aim at the sample.
	random := rand.NewPCG(binary.BigEndian.Uint64(signature), binary.BigEndian.Uint64(signature[8:]))
	if random.Uint64()%checkpointBlocks == 0 {
		keys = appendForgerKey(keys, header)
	}

	count, rest, err := chain.CutArray(rest)
	for ; count > 0 && err == nil; count-- {
		var raw []byte
		raw, rest, err = chain.CutBytes(rest, chain.MaxTxBytesV3)
		if random.Uint64()%checkpointBytes < uint64(len(raw)) {
			keys = appendPartyKeys(keys, raw, random.Uint64())
		}
	}
	return keys
}

func appendForgerKey(keys [][]byte, header []byte) [][]byte {
	var h chain.Header
	if chain.Decode(header, &h, chain.MaxBlockBytes) != nil {
		return keys
	}
	return append(keys, ledger.AccountKey(h.Forger))
}

// appendPartyKeys appends the keys of the balances that a transaction concerns. Of a deal it takes one part, by a random
// number.
func appendPartyKeys(keys [][]byte, raw []byte, random uint64) [][]byte {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return keys
	}
	tx := &signed.Tx
	part := drawPart(tx, random)

	if part.From != tx.From {
		keys = append(keys, ledger.AccountKey(tx.From))
	}
	for _, party := range []chain.Address{part.From, part.To} {
		if party.IsZero() {
			continue
		}
		keys = append(keys, ledger.AccountKey(party)) // a statement of POS has to pass the transactions of all assets
		if part.Asset != chain.POS {
			keys = append(keys, ledger.HoldingKey(party, part.Asset))
		}
	}
	return keys
}

// drawPart returns the two accounts and the asset of a transaction, or of one of its parts.
func drawPart(tx *chain.Tx, random uint64) chain.Part {
	if parts := tx.Payments(); len(parts) > 0 {
		return parts[random%uint64(len(parts))]
	}

	part := chain.Part{From: tx.From, To: tx.To}
	if tx.Kind != chain.TxTake {
		return part
	}
	if take, err := tx.Take(); err == nil {
		part.Asset = take.Asset
	}
	return part
}
