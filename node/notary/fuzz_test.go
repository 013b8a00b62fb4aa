package notary

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
)

// proofReader reads a proof and checks it, as the reader of the chain and the file that it names itself: so all of the checker is reached.
func proofReader(t testing.TB) hostile.Reader {
	w := newWorld(t, "fuzz", members(0, 1))
	w.block(nil, w.memo(Memo(document32)), w.memo(""))
	sample, err := json.Marshal(w.mustProve(1))
	if err != nil {
		t.Fatal(err)
	}
	return hostile.Reader{
		Name: "proof", Spoil: hostile.SpoilJSON, Samples: [][]byte{sample},
		Read: func(b []byte) (any, error) { return Parse(b) },
		Use: func(v any) {
			p := v.(*Proof)
			if f, err := p.Check(chain.Sum(p.Genesis), document32); err == nil && f.Total == 0 {
				t.Errorf("a proof without stake: %+v", f)
			}
		},
	}
}

func TestProofsHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	r := proofReader(t)
	r.Check(t)
}

func FuzzProof(f *testing.F) {
	r := proofReader(f)
	r.Seed(f)
	f.Fuzz(func(t *testing.T, in []byte) { r.Fuzz(t, in) })
}

// pathReader reads a path as a node does that joins by snapshot.
func pathReader(t testing.TB) hostile.Reader {
	w := newWorld(t, "fuzz", members(0, 1))
	w.block(members(1, 1))
	w.block(nil)
	own := &History{First: 2, Read: func(uint64) (*Block, error) { return &w.blocks[1], nil }}
	return hostile.Reader{
		Name: "path", Samples: [][]byte{(&Path{Blocks: w.blocks}).Encode()},
		Read:  func(b []byte) (any, error) { return DecodePath(b) },
		Write: func(v any) []byte { return v.(*Path).Encode() },
		Use:   func(v any) { _, _, _ = own.Inherit(context.Background(), w.genesis, v.(*Path)) },
	}
}

func TestPathsHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	r := pathReader(t)
	r.Check(t)
}

func FuzzPath(f *testing.F) {
	r := pathReader(f)
	r.Seed(f)
	f.Fuzz(func(t *testing.T, in []byte) { r.Fuzz(t, in) })
}
