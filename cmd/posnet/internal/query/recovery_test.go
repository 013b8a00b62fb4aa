package query

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestABlockShowsItsRecoveryRecord(t *testing.T) {
	t.Parallel()
	member, lost := chain.Address{1}, chain.Address{2}
	record := chain.Recovery{
		Height: 8, Carried: &chain.Certificate{}, AcceptLoss: true, EmptyUntil: 109, Reason: "a fire",
		Members: []chain.RecoveryValidator{{Address: member, Stake: 25 * chain.UnitsPerPOS}},
		Removed: []chain.RecoveryValidator{{Address: lost, Stake: 30 * chain.UnitsPerPOS}},
	}
	var out strings.Builder
	showRecord(&out, &api.BlockRecovery{Fingerprint: chain.Hash{7}, Record: record})

	for _, want := range []string{
		chain.Hash{7}.String(), "a fire", member.String() + ", 25 POS", lost.String() + ", 30 POS",
		"carried\tblock 8", "from 9 on may have been final", "up to block 109",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
}
