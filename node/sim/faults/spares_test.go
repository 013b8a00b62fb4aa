//go:build !race || full

package faults_test

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/sim/faults"
)

// POSNET_SIM_SEEDS and POSNET_SIM_SEED choose the seeds.
func TestAChainThatIsCalledFaultTolerantSurvivesOneMoreStop(t *testing.T) {
	t.Parallel()
	first, count := number(t, "POSNET_SIM_SEED", 1), number(t, "POSNET_SIM_SEEDS", 20)
	if testing.Short() {
		count = min(count, 8)
	}
	profile, err := faults.FindProfile("spares")
	require.NoError(t, err)

	stops := 0
	for seed := first; seed < first+count; seed++ {
		stops += must(t, profile.Scenario(seed)).Fired["stop-a-spare"]
	}
	if stops == 0 {
		t.Error("no node has made the claim: the runs prove nothing")
	}
}
