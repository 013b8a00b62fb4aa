package httpapi_test

import (
	"context"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// dropping is a node that reports each waiting transaction as dropped. Its second wait of any kind brings a block.
type dropping struct {
	*httpapitest.Solo
	waits []string
}

func (d *dropping) Chain() httpapi.Chain { return d }

func (d *dropping) wait(event string) {
	d.waits = append(d.waits, event)
	if len(d.waits) == 2 {
		d.Forge()
	}
}

func (d *dropping) WaitFinal(context.Context, chain.Hash) error {
	d.wait("transaction")
	return chain.Refuse(chain.RefusedFrozen, "dropped")
}

func (d *dropping) WaitBlock(context.Context, uint64) error {
	d.wait("block")
	return nil
}

func TestAWaitingPutSubmitsADroppedTransactionAgainOnlyAfterAPause(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	node := &dropping{Solo: w.Solo}
	w.serveBackend(node, httpapi.Options{})

	out := w.outcome(w.ticketTransfer(1, 1000), "?wait=final")

	if out.Status != api.OutcomeFinal || !slices.Equal(node.waits, []string{"transaction", "block"}) {
		t.Errorf("%s after waiting for %q", out.Status, node.waits)
	}
}
