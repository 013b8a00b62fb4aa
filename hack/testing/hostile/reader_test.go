package hostile_test

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
)

// verdict records a failure instead of reporting it.
type verdict struct {
	testing.TB
	failed bool
}

func (v *verdict) Errorf(string, ...any) { v.failed = true }

func TestADecoderFailsOnlyIfItTrustsALength(t *testing.T) { // measures memory: not in parallel
	for _, trusts := range []bool{false, true} {
		// The first byte is a length in KiB.
		read := func(in []byte) (any, error) {
			size := len(in)
			if trusts && len(in) > 0 {
				size = int(in[0]) << 10
			}
			return make([]byte, size), nil
		}
		reader := hostile.Reader{Name: "buffer", Read: read, Spoil: hostile.SpoilBytes, Samples: [][]byte{{0}}}

		got := &verdict{TB: t}
		reader.Check(got)
		if got.failed != trusts {
			t.Errorf("the decoder trusts the length: %t; the check has failed: %t", trusts, got.failed)
		}
	}
}
