package notary

import (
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
