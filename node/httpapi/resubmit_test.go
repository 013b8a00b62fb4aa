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

// refusingAgain is a node that drops a transaction that it has accepted, and then refuses it.
type refusingAgain struct {
	dropping
	submissions int
}

func (r *refusingAgain) Chain() httpapi.Chain { return r }

func (r *refusingAgain) WaitBlock(context.Context, uint64) error { return nil }

func (r *refusingAgain) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	r.submissions++
	if r.submissions > 1 {
		return chain.Hash{}, chain.Refuse(chain.RefusedFrozen, "frozen meanwhile")
	}
	return r.Solo.Submit(ctx, raw)
}

func TestAWaitingPutNeverRefusesWhatItHasAccepted(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	node := &refusingAgain{Solo: w.Solo}
	w.serveBackend(node, httpapi.Options{})

	out := w.outcome(w.ticketTransfer(1, 1000), "?wait=final")

	if out.Status != api.OutcomePending || node.submissions != 2 {
		t.Errorf("%s after %d submissions, want pending after 2", out.Status, node.submissions)
	}
}
