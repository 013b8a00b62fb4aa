package measure

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

func TestRewardsCountWhatABlockHasEarned(t *testing.T) {
	t.Parallel()
	metrics := telemetry.NewMetrics()
	NewRecorder(Config{Metrics: metrics}).recordRewards(&ledger.Outcome{Income: 1000, Params: chain.Params{BlockReward: 50_000}})

	rewards := metrics.Validator.Rewards
	total := testutil.ToFloat64(rewards.WithLabelValues("forger")) + testutil.ToFloat64(rewards.WithLabelValues("stakers"))
	if total != 1000 {
		t.Fatalf("the rewards are %v, want the block's income of 1000", total)
	}
}

func TestOnlyNewBlocksAreLogged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		target           uint64
		proposed, logged bool
	}{
		"proposed":                         {300, true, true},
		"fetched at the end of the chain":  {101, false, true},
		"fetched while catching up":        {300, false, false},
		"old, and fetched from a follower": {0, false, false},
	} {
		var out bytes.Buffer
		progress := func() lag.Progress { return lag.Progress{Target: c.target} }
		r := NewRecorder(Config{Log: slog.New(slog.NewTextHandler(&out, nil)), Progress: progress})
		r.published = &replica.View{}
		block := &chain.Block{Header: chain.Header{Height: 100}}
		r.logBlock(&replica.FinalBlock{Block: block, Certificate: &chain.Certificate{}, Proposed: c.proposed})
		if (out.Len() > 0) != c.logged {
			t.Errorf("%s: the log is %q", name, &out)
		}
	}
}

func TestABlockThatBecomesFinalDuringCrashRecoveryIsLoggedWithoutAView(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	needsView := func() lag.Progress {
		t.Error("the target was read before the first view")
		return lag.Progress{}
	}
	r := NewRecorder(Config{Log: slog.New(slog.NewTextHandler(&out, nil)), Progress: needsView})

	r.logBlock(&replica.FinalBlock{Block: &chain.Block{}, Certificate: &chain.Certificate{}})
	if out.Len() == 0 {
		t.Error("the block is not logged")
	}
}
