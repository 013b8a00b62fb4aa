//go:build !race || full

package store

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
)

// indexReaders read what this package writes besides blocks and states.
func indexReaders() []hostile.Reader {
	return []hostile.Reader{
		{
			Name: "tip", Spoil: hostile.SpoilBytes, Samples: [][]byte{encodeTip(Tip{Height: 1 << 40, Hash: chain.Hash{1, 2}})},
			Read:  func(b []byte) (any, error) { return decodeTip(b) },
			Write: func(v any) []byte { return encodeTip(v.(Tip)) },
		},
		{
			Name: "index entry", Spoil: hostile.SpoilBytes, Samples: [][]byte{txPlaces([]chain.Hash{{1, 2}}, 1<<40)[0][:], hashPlace(&chain.Hash{1, 2}, 1<<40)},
			Read: func(b []byte) (any, error) {
				at, err := decodeTxLocation(b)
				if err != nil {
					return nil, err
				}
				var id [32]byte
				copy(id[:], b[1:1+placePrefix])
				p := placeOf(b[0], &id, at)
				return p[:len(b)], nil
			},
			Write: func(v any) []byte { return v.([]byte) },
		},
		{
			// Many empty items take more than their lengths. The record is this node's own.
			Name: "packed block", Spoil: hostile.SpoilBytes, Factor: 60, Samples: packedSamples(),
			Read: func(b []byte) (any, error) { return (&dictionary{}).unpack(b, 7) },
		},
		{
			// A key of some bytes takes a place in a map, which takes more. The record is this node's own.
			Name: "keys a block changed", Spoil: hostile.SpoilBytes, Factor: 200,
			Samples: [][]byte{appendChanged(nil, []KV{{Key: []byte("a")}, {Key: make([]byte, 300)}})},
			Read: func(b []byte) (any, error) {
				keys := map[string]struct{}{}
				return keys, parseChanged(keys, b)
			},
		},
	}
}

func packedSamples() (all [][]byte) {
	for _, h := range []uint64{1, 3, 10} {
		stored, _ := (&dictionary{genesis: genesisHash}).pack(block(h), h)
		all = append(all, stored)
	}
	return all
}

func TestIndexesHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	for _, r := range indexReaders() {
		r.Check(t)
	}
}

func FuzzIndexes(f *testing.F) { hostile.FuzzAll(f, indexReaders()) }
