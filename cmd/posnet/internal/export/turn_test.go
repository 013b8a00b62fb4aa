package export

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAnExporterWhoseNodeIsCutOffGivesWayToItsSuccessor(t *testing.T) {
	t.Parallel()
	w, cutOff := newWorld(t), newNode(t, httpapi.Options{})
	cutOff.isHalted = true
	cutOff.trade()
	w.node.trade()

	old := *w.exporter
	old.patience, old.metrics = time.Nanosecond, newMetrics(w.target)
	old.dial = func() (*client.Client, error) { return client.NewFailover(nil, cutOff.url) }
	background(t, old.run)
	w.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")

	w.node.pay(addressOf(1), pos, "after the cut")
	w.node.Forge()
	background(t, w.run)
	w.awaitRow(`SELECT height, complete FROM posnet.export`, "11|t")
	w.matchesChain(1)
}
