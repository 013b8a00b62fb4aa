package measure

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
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
