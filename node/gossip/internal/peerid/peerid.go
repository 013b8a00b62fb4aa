// Package peerid converts between node keys and the peer ids of libp2p, which contain them.
package peerid

import (
	"errors"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/posnet/posnet/node/chain"
)

// ErrNotEd25519 means that a peer id has a key of another kind, which no node has.
var ErrNotEd25519 = errors.New("peer id is not of an Ed25519 key")

// prefix precedes the key in the id of every Ed25519 key: the head of an identity multihash of 36 bytes, and in it the
// protobuf fields for the kind of key and for 32 bytes of data. A node converts an id for each frame, which is too often
// for libp2p's general decoder.
const prefix = "\x00\x24" + "\x08\x01" + "\x12\x20"

// Key returns the node key in a peer id, or [ErrNotEd25519].
func Key(id peer.ID) (chain.PublicKey, error) {
	raw, found := strings.CutPrefix(string(id), prefix)
	if !found || len(raw) != len(chain.PublicKey{}) {
		return chain.PublicKey{}, ErrNotEd25519
	}
	return chain.PublicKey([]byte(raw)), nil
}

// Of returns the peer id of a node key.
func Of(key chain.PublicKey) peer.ID { return peer.ID(prefix + string(key[:])) }
