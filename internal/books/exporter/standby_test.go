package exporter

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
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
