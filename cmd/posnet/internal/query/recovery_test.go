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
		"carried\tblock 8", "from 8 on may have been final", "up to block 109",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
}

func TestTheStatusShowsTheLossesAndTheEmptyBlocksThatAreLeft(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	showStatus(&out, &api.Status{
		Recovery: &api.RecoveryStatus{BlockHeight: 200, EmptyBlocksLeft: 1500},
		Losses:   api.Losses{{FirstHeight: 8, EmptyUntil: 109}, {FirstHeight: 200, EmptyUntil: 2200}},
	})

	for _, want := range []string{"first lost height is 8;", "first lost height is 200;", "up to 2200", "1,500 left"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
}

func TestOnlyTheStatusOfARestoredNodeAsksForARecovery(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]string{
		api.WarningRestored: "posnet recovery plan --accept-loss --replace-all --node 127.0.0.1:8051\n",
		api.ReasonListening: "waiting for validators",
	} {
		var out strings.Builder
		s := &api.Status{Idle: true, Warnings: api.Warnings{{Reason: reason}}}
		showStatus(&out, s)
		showStepAfterRestore(&out, s, []string{"127.0.0.1:8051"})

		text := out.String()
		asksForRecovery := strings.Contains(text, "recovery")
		if !strings.Contains(text, want) || strings.Contains(text, "idle") || asksForRecovery != (reason == api.WarningRestored) {
			t.Errorf("with the warning %s, want %q, and got:\n%s", reason, want, text)
		}
	}
}
