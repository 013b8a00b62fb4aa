package progress

import (
	"time"

	"github.com/posnet/posnet/node/chain"
)

// Survey is what the names of the objects at a location say. `posnet archive status -o json` prints it. It needs only the
// permission to list, and proves nothing: `posnet archive verify` does.
type Survey struct {
	URL    string  `json:"url"`
	Chains []Chain `json:"chains"` // in the order of their genesis hashes
}

// Chain is the archive of one chain in a [Survey].
type Chain struct {
	GenesisHash chain.Hash `json:"genesisHash"`
	Branches    []Branch   `json:"branches"` // in the order of their first heights
}

// Branch is the part of an archive that was written before the first recovery, or under one recovery record.
type Branch struct {
	// ID is the genesis hash, or the fingerprint of the record.
	ID chain.Hash `json:"id"`

	FirstHeight    uint64     `json:"firstHeight"`    // of its first block; 0: it has only snapshots
	Height         uint64     `json:"height"`         // of its last block
	Hash           chain.Hash `json:"hash"`           // of that block
	SnapshotHeight uint64     `json:"snapshotHeight"` // of its newest snapshot; 0: it has none

	// WrittenAt is when its last block was stored, by the clock of the bucket. A zero time is unknown.
	WrittenAt time.Time `json:"writtenAt,omitzero"`
}
