package controllers

import (
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
)

// The votes of a slow validator reach no certificate, so its count of blocks grows only in its own turns.
func TestARolloutWaitsForASlowValidatorOnlyUntilItHasForged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		forged uint64
		wait   time.Duration
	}{
		"it forges three blocks": {forged: 3},
		"it gets no turn":        {wait: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			r.Config.CanaryPeriod = 0
			w.untilReady(r)

			var forged uint64
			w.busy = true
			r.Nodes = &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
				n.Signed = new(uint64(1000))
				if n.Ordinal == 3 {
					n.Signed = new(forged)
				}
			}}
			w.declareTag("v2")
			w.rounds(r, 6)
			if got := w.tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("before the slow validator has taken part, the pods have %s", got)
			}

			forged = c.forged
			w.runFor(r, 1, c.wait)
			if got := w.tags(); got != "v1 v1 v2 v2" {
				t.Fatalf("after %s and %d of its blocks, the pods have %s", c.wait, forged, got)
			}

			w.untilRolledOut(r) // although it signs nothing more
			w.wantNoProblem()
		})
	}
}
