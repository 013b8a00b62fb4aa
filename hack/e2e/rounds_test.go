package e2e

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
)

// longProposeTimeout is for every network whose test counts rounds. A round fails when its proposal is late, so with
// the default of 500 ms the count would depend on the load of the machine.
const longProposeTimeout = 3 * time.Second

// demoForCountingRounds is the demo sample with [longProposeTimeout].
func demoForCountingRounds(t *testing.T) *v1alpha1.PoSNetwork {
	t.Helper()
	n := sample(t, "demo.yaml")
	n.Spec.Params.Timeouts.Propose = &metav1.Duration{Duration: longProposeTimeout}
	return n
}

// quick fails if a height from this one on needed more than two rounds beyond its first. The network should have
// [longProposeTimeout].
func (n *network) quick(ordinal int, from uint64) {
	n.t.Helper()
	n.quickBetween(n.node(ordinal), from, n.height(ordinal))
}

// quickBetween is [network.quick] for a range of heights, with both ends.
func (n *network) quickBetween(node *nodeclient.Client, from, to uint64) {
	n.t.Helper()
	var worst uint64
	for height := max(from, 1); height <= to; height++ {
		var block *api.Block
		eventually(n.t, fmt.Sprint("a node has block ", height), func(ctx context.Context) (err error) {
			block, err = node.Block(ctx, fmt.Sprint(height))
			return err
		})

		worst = max(worst, block.Round)
		if block.Round > 2 {
			n.t.Errorf("block %d needed round %d:\n%s", height, block.Round, n.describeFailedRounds(node, block))
		}
	}
	n.t.Logf("no height from %d to %d needed a round above %d", from, to, worst)
}

// describeFailedRounds says who should have forged each round before that of a block.
func (n *network) describeFailedRounds(node *nodeclient.Client, block *api.Block) string {
	pods := map[string]string{}
	for _, v := range n.get().Status.Validators {
		pods[v.Address] = n.pod(int(v.Ordinal))
	}

	var lines []string
	for round := range block.Round {
		draw, err := node.Draw(n.t.Context(), fmt.Sprint(block.Height), &round)
		if err != nil {
			lines = append(lines, fmt.Sprintf("round %d: its draw is unknown: %v", round, err))
			continue
		}
		pod := cmp.Or(pods[draw.Winner.String()], "a former validator")
		lines = append(lines, fmt.Sprintf("round %d: %s (%s) should have forged", round, pod, draw.Winner))
	}
	return strings.Join(lines, "\n")
}
