package exporter

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAnExporterWhoseNodeIsCutOffGivesWayToItsSuccessor(t *testing.T) {
	t.Parallel()
	f, cutOff := newFixture(t), newNode(t, httpapi.Options{})
	cutOff.isHalted = true
	cutOff.trade()
	f.node.trade()

	old := *f.exporter
	old.staleTimeout, old.metrics = time.Nanosecond, newMetrics(f.target)
	old.dial = func() (*client.Client, error) { return client.NewFailover(nil, cutOff.url) }
	background(t, old.run)
	f.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")

	f.node.pay(addressOf(1), pos, "after the cut")
	f.node.Forge()
	background(t, f.run)
	f.awaitRow(`SELECT height, complete FROM posnet.export`, "11|t")
	f.matchesChain(1)
}

func TestAnExporterStepsDownWhenItsNodeHasBeenStaleFor30Seconds(t *testing.T) {
	t.Parallel()
	stale := api.Status{OnlineStake: 1, TotalStake: 4}
	for name, c := range map[string]struct {
		atSecond20 api.Status // the node is stale at all other times
		stepsDown  int        // the first second at which the exporter must
	}{
		"further stale steps do not restart the time": {stale, 31},
		"a node that catches up is stale too":         {api.Status{OnlineStake: 4, TotalStake: 4, CatchingUp: true}, 31},
		"a quorum restarts the time":                  {api.Status{OnlineStake: 3, TotalStake: 4}, 52},
		"a new block restarts the time":               {api.Status{OnlineStake: 1, TotalStake: 4, Height: 1}, 52},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := &session{exporter: &exporter{}, books: &database.Books{}}
				for second := range 60 {
					status := stale
					if second == 20 {
						status = c.atSecond20
					}
					s.noteFreshness(&status)

					if got, want := s.mustStepDown(), second >= c.stepsDown; got != want {
						t.Fatalf("after %d s, mustStepDown is %t, want %t", second, got, want)
					}
					time.Sleep(time.Second)
				}
			})
		})
	}
}
