package httpapi_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestWarningsAreInTheStateOfNodeAndChain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.Warnings = []api.Warning{{Reason: "ClocksDiffer", Message: "by an hour"}}
	want := api.Warnings{{Reason: "ClocksDiffer", Message: "by an hour"}}
	var node api.Node
	var status api.Status
	w.get("/node").is(200, &node)
	w.get("/status").is(200, &status)
	if !slices.Equal(node.Warnings, want) || !slices.Equal(status.Warnings, want) {
		t.Errorf("want %v in both, got %v and %v", want, node.Warnings, status.Warnings)
	}
}

func TestAPendingTransactionListsTheNoncesThatItWaitsFor(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	var sent api.Accepted
	w.post("/transaction/create/", fmt.Sprintf(`{"transaction":"%x"}`, w.Transfer(3, 5))).is(202, &sent)
	path := "/transactions/" + sent.Id.String()
	var tx api.Transaction
	w.get(path).is(200, &tx)
	if !slices.Equal(tx.MissingNonces, []uint64{1, 2}) {
		t.Errorf("it waits for the nonces %d, want 1 and 2", tx.MissingNonces)
	}
	if e := w.get(path + "?wait=final&timeout=20ms").fails(api.CodeWaitTimeout); fmt.Sprint(e.Details["missingNonces"]) != "[1 2]" {
		t.Errorf("after a wait in vain the details are %v", e.Details)
	}
}

func TestOnlyAPendingTransactionSaysWhatDelaysIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	var sent api.Accepted
	w.post("/transaction/create/", fmt.Sprintf(`{"transaction":"%x"}`, w.Transfer(1, 5))).is(202, &sent)
	delay := func() string {
		var tx api.Transaction
		w.get("/transactions/"+sent.Id.String()).is(200, &tx)
		return tx.Delay
	}
	if got := delay(); got != "" {
		t.Errorf("on a healthy chain the delay is %q", got)
	}

	w.Warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "no quorum"}}
	if got, want := delay(), "it waits for the chain, which has halted: no quorum"; got != want {
		t.Errorf("the delay is %q, want %q", got, want)
	}

	w.Forge()
	if got := delay(); got != "" {
		t.Errorf("the delay of a final transaction is %q", got)
	}
}
