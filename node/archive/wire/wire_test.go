package wire

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
)

func readers() []hostile.Reader {
	part := []byte("an encoded block, certificate or set")
	blocks := Blocks{Genesis: chain.Hash{1}, First: 1, Tip: 2, Blocks: [][]byte{part, part}, Certificate: part, Sets: [][]byte{part}}
	state := State{
		Height: 2, Manifest: part, Block: part, Certificate: part, Set: part,
		Proof: []Step{{Header: part, Certificate: part, Set: part}},
	}
	return []hostile.Reader{
		{
			Name:    "range of blocks",
			Read:    func(b []byte) (any, error) { return DecodeBlocks(b) },
			Write:   chain.Encode,
			Samples: [][]byte{chain.Encode(&blocks), chain.Encode(&Blocks{})},
		},
		{
			Name:    "description of a state",
			Read:    func(b []byte) (any, error) { return DecodeState(b) },
			Write:   chain.Encode,
			Samples: [][]byte{chain.Encode(&state), chain.Encode(&State{})},
		},
	}
}

func TestAnswersHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	for _, r := range readers() {
		r.Check(t)
	}
}

func FuzzAnswers(f *testing.F) { hostile.FuzzAll(f, readers()) }
