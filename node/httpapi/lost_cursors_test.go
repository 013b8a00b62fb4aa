package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// storedCursors returns each kind of cursor that a client can store at the end of a chain of at least three payments.
func (w *world) storedCursors() map[string]string {
	w.t.Helper()
	account := chain.Address(w.Faucet.Public()).String()
	history := "/accounts/" + account + "/transactions"
	var now, waited, txs, blocks api.EventPage
	var oldest, newest api.HistoryPage
	w.get("/events?accounts="+account).is(http.StatusOK, &now)
	w.get("/events?wait=final&timeout=1ms&accounts="+account).is(http.StatusOK, &waited)
	w.get("/events?accounts="+account+"&cursor="+w.Start()).is(http.StatusOK, &txs)
	w.get("/events?cursor="+w.Start()).is(http.StatusOK, &blocks)
	w.get(history+"?order=asc&limit=2").is(http.StatusOK, &oldest)
	w.get(history+"?limit=1").is(http.StatusOK, &newest)

	return map[string]string{
		"the present":          now.Next,
		"the end of a wait":    waited.Next,
		"a transaction's id":   txs.Events[len(txs.Events)-1].Id,
		"a block's id":         blocks.Events[len(blocks.Events)-1].Id,
		"the history's next":   *oldest.Next,
		"the history's resume": newest.Resume,
	}
}

func TestACursorOfALostBlockIsRefusedAfterTheChainHasGrownPastIt(t *testing.T) {
	t.Parallel()
	original, restored := withPayments(t, 3), withPayments(t, 1)
	original.HashesCursors = true
	restored.Forge()
	for nonce := uint64(2); nonce < 6; nonce++ {
		restored.Commit(restored.Transfer(nonce, 7))
	}

	for name, cursor := range original.storedCursors() {
		t.Log(name, cursor)
		for _, a := range append(original.readAt(cursor), original.get("/entries?cursor="+cursor)) {
			a.is(http.StatusOK, nil)
		}
		for _, a := range append(restored.readAt(cursor), restored.get("/entries?cursor="+cursor), restored.askForStream("", cursor)) {
			a.fails(api.CodeCursorAhead)
		}
	}
}

func TestCursorsKeepTheirOldFormBesideOldNodes(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	for name, cursor := range w.storedCursors() {
		if strings.Contains(cursor, "-") {
			t.Errorf("%s is %s, which release 0.4.0 refuses", name, cursor)
		}
	}
}

func TestANodeChecksACursorBehindTheLastBlockThatItHasRemoved(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	w.HashesCursors = true
	cursor := w.storedCursors()["the present"]
	w.forgePayment()
	w.forgePayment()
	w.Prune(4)

	w.get("/events?cursor="+cursor).is(http.StatusOK, nil)
	w.get("/events?cursor=" + w.position(4, 0) + "-00000000").fails(api.CodeCursorAhead)
	w.get("/events?cursor=" + w.position(3, 0) + "-00000000").fails(api.CodePruned)
}

func TestAnOldCursorAmongTheHeightsThatARecoveryHasLostIsRefused(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	w.HashesCursors = true
	record := w.Record()
	record.AcceptLoss, record.EmptyUntil = true, 7
	list, err := recovery.NewList([]chain.Recovery{record})
	if err != nil {
		t.Fatal(err)
	}
	for range 5 {
		w.Forge()
	}
	view := *w.View()
	view.Recoveries = list
	w.Publish(&view)

	for _, kept := range []string{w.position(3, 1), w.position(4, 0), w.position(8, 0)} {
		w.get("/events?cursor="+kept).is(http.StatusOK, nil)
	}

	var refusal api.Error
	for _, lost := range []string{w.position(4, 1), w.position(5, 0), w.position(7, 0), w.position(6, 0) + "-00000000"} {
		w.get("/events?cursor="+lost).is(http.StatusConflict, &refusal)
	}
	resume, _ := refusal.Error.Details["resume"].(string)
	var page api.EventPage
	w.get("/events?cursor="+resume).is(http.StatusOK, &page)
	if !strings.HasPrefix(resume, w.position(4, 0)) || len(page.Events) != 5 {
		t.Fatalf("%q leads to %d blocks, want the five from block 4 on", resume, len(page.Events))
	}
	for _, e := range page.Events {
		w.get("/events?cursor="+e.Id).is(http.StatusOK, nil)
	}
}
