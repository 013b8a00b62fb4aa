// Package wire has the answers of GET /raw/blocks and GET /raw/state, from which an archive is written. They are
// canonical CBOR, and docs/formats.md specifies them. Nothing in them is verified.
package wire

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

const (
	// BlocksBytes is where a node ends a range: with the block that brings blocks and sets to so many bytes.
	BlocksBytes = 2 << 20
	// MaxProofBytes caps the steps of [State.Proof] together.
	MaxProofBytes = 8 << 20
	// MaxBytes caps an encoded answer.
	MaxBytes = 20 << 20
)

// Blocks is a range of final blocks, and what else the node has.
type Blocks struct {
	_          struct{} `cbor:",toarray"`
	Genesis    chain.Hash
	Private    bool   // the node serves the chain only to members and guests
	Synced     bool   // it is not catching up, and hears a quorum
	CatchingUp bool   // it knows of final blocks above Tip
	First      uint64 // its first block, or 1 if it has none
	Tip        uint64 // its last block

	Blocks      [][]byte // from the requested height on; none if the node lacks that block
	Certificate []byte   // of the last of Blocks; each of the others has its certificate in its successor
	Sets        [][]byte // the validator sets that the headers name, each once
}

// DecodeBlocks reads an encoded [Blocks].
func DecodeBlocks(b []byte) (*Blocks, error) {
	var answer Blocks
	if err := chain.Decode(b, &answer, MaxBytes); err != nil {
		return nil, fmt.Errorf("read a range of blocks: %w", err)
	}
	return &answer, nil
}

// State describes the state after one block.
type State struct {
	_        struct{} `cbor:",toarray"`
	Height   uint64   // 0: the node has not pinned a state yet, and the other fields are empty
	Manifest []byte   // an encoded snapshot.Manifest; empty while the node computes it

	Block       []byte
	Certificate []byte // of Block
	Set         []byte // the validators that its header names

	// Proof leads from the genesis to Block, like the blocks of a proof file. It is empty if the node lacks a block for it.
	Proof []Step
	// Recovery is the fingerprint of the record at whose members Proof begins, instead of the genesis; zero: none.
	Recovery chain.Hash
}

// Step is a final block without its body.
type Step struct {
	_           struct{} `cbor:",toarray"`
	Header      []byte
	Certificate []byte
	Set         []byte
}

// DecodeState reads an encoded [State].
func DecodeState(b []byte) (*State, error) {
	var answer State
	if err := chain.Decode(b, &answer, MaxBytes); err != nil {
		return nil, fmt.Errorf("read the description of a state: %w", err)
	}
	return &answer, nil
}
