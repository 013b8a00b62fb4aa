package warnings

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

func TestAPendingRecoverySaysWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	set := validators(t, 2)
	self, other := set.At(0).Address, set.At(1).Address
	record := &recovery.Record{Recovery: chain.Recovery{Height: 13}, ID: chain.Hash{7}, Set: set}
	for _, c := range []struct {
		height  uint64
		waiting []chain.Address
		problem string
		want    string
	}{
		{12, []chain.Address{other}, "", "waits for " + other.String()},
		{12, []chain.Address{self, other}, "its sign-state is empty", "its sign-state is empty"},
		{9, []chain.Address{self, other}, "", "continues from block 12, and this node has block 9"},
		{12, nil, "", "vote on block 13"},
	} {
		progress := &replica.RecoveryProgress{Record: record, Waiting: c.waiting, Problem: c.problem}
		got := Recovering(&replica.View{Height: c.height, Set: set, Recovery: progress}, self)
		if !strings.Contains(got, c.want) || !strings.Contains(got, record.ID.String()) {
			t.Errorf("got %q, want the fingerprint and %q", got, c.want)
		}
	}
}
