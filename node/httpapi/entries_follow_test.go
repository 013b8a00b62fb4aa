package httpapi_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// awaited is a chain whose tests decide what happens when a request waits for entries.
type awaited struct {
	*world
	wait func(context.Context, api.EntryQuery, *api.EntryPage) (string, error)
}

func (a awaited) Chain() httpapi.Chain { return a }

func (a awaited) WaitEntries(ctx context.Context, q api.EntryQuery, page *api.EntryPage) (string, error) {
	return a.wait(ctx, q, page)
}

// untilAsleep is a context that lets something happen once a reader has registered, and waits for it.
type untilAsleep struct {
	context.Context
	happen func()
}

func (c untilAsleep) Done() <-chan struct{} {
	c.happen()
	return c.Context.Done()
}

// whileAwaitingEntries lets something happen during each wait for entries.
func (w *world) whileAwaitingEntries(happen func()) {
	wait := func(ctx context.Context, q api.EntryQuery, page *api.EntryPage) (string, error) {
		return w.WaitEntries(untilAsleep{ctx, happen}, q, page)
	}
	w.serveBackend(awaited{w, wait}, httpapi.Options{})
}

func TestAPageOfEntriesIsHeldUntilThereIsOne(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.whileAwaitingEntries(w.forgePayment)

	forger := chain.Address(w.Validator.Public())
	for accounts, kind := range map[string]string{"*": "sent", w.Spare.String(): "received", forger.String(): "forged"} {
		page := w.entries("cursor=now&wait=final&timeout=60s&accounts=" + accounts)
		if len(page.Entries) == 0 || page.Entries[0].Kind != kind || page.Entries[0].Height != w.Tip() {
			t.Errorf("accounts=%s: got %+v, want an entry of kind %s in block %d", accounts, page, kind, w.Tip())
		}
	}
}

func TestStakeThatComesBackEndsAWaitForEntries(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	for i, target := range []uint64{5_000_000, 0} {
		tx := chain.Tx{
			Kind: chain.TxAdjust, Nonce: uint64(10 + i), To: b.validator, Amount: target, Fee: 1000, ValidUntil: 1000,
			Payload: chain.TargetPayload(target),
		}
		if _, err := b.Submit(t.Context(), b.Sign(b.Faucet, tx)); err != nil {
			t.Fatal(err)
		}
		b.Forge()
	}
	b.whileAwaitingEntries(func() {
		for range 8 {
			b.Forge()
		}
	})

	page := b.entries("cursor=now&wait=final&timeout=60s&accounts=" + b.faucet.String())
	if len(page.Entries) != 1 || page.Entries[0].Kind != api.EntryReturned {
		t.Errorf("got %+v, want the stake that came back", page)
	}
}

func TestAWaitWithoutEntriesEndsWithTheNewestPosition(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	wait := func(ctx context.Context, q api.EntryQuery, page *api.EntryPage) (string, error) {
		ctx, timeOut := context.WithCancel(ctx)
		defer timeOut()
		pruneQuietBlocks := func() {
			w.Forge()
			w.Prune(w.Forge())
			timeOut()
		}
		return w.WaitEntries(untilAsleep{ctx, pruneQuietBlocks}, q, page)
	}
	w.serveBackend(awaited{w, wait}, httpapi.Options{})

	query := "wait=final&timeout=60s&accounts=" + w.Spare.String()
	page := w.entries(query + "&cursor=" + w.position(2, 0) + "&blockHash=" + w.hashAt(1).String())
	if len(page.Entries) > 0 || page.Next != w.position(4, 0) || page.BlockHash != w.hashAt(3) {
		t.Errorf("got %+v, want an empty page up to block 3", page)
	}
}

func TestPruningDuringAWaitForEntriesSkipsNoPayment(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.whileAwaitingEntries(func() {
		w.forgePayment()
		w.Prune(w.Forge())
	})

	w.get("/entries?cursor=now&wait=final&timeout=60s&accounts=" + w.Spare.String()).fails(api.CodePruned)
}

func TestAPeriodThatHasEndedIsNotWaitedFor(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 2)
	w.whileAwaitingEntries(func() { t.Error("the request waits") })

	w.entries("wait=final&timeout=1s&cursor=" + w.position(2, 0) + "&until=" + api.TimeOf(timeOfBlock(2)).String())
}

// nextPage reads an event of a stream of entries.
func nextPage(t *testing.T, lines <-chan string, event string) (page api.EntryPage) {
	t.Helper()
	id := strings.TrimPrefix(next(t, lines, "id: "), "id: ")
	next(t, lines, "event: "+event)
	data := strings.TrimPrefix(next(t, lines, "data: "), "data: ")

	if err := json.Unmarshal([]byte(data), &page); err != nil || page.Next != id {
		t.Fatalf("event %s has the data %s: %v", id, data, err)
	}
	return page
}

func TestAStreamOfEntriesResumesWhereItWas(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	web := httptest.NewServer(w.server.Handler())
	t.Cleanup(web.Close)

	lines := w.streamOf(web.URL, "/entries", nil)
	start := nextPage(t, lines, "position")
	w.forgePayment()
	first := nextPage(t, lines, "entries")
	if start.Next != w.position(2, 0) || len(first.Entries) != 4 || first.Entries[0].Height != 2 {
		t.Errorf("the stream begins at %s, with %v", start.Next, ids(first.Entries))
	}

	// A browser repeats the URL, whose cursor and hash are then out of date.
	w.forgePayment()
	target := "/entries?cursor=" + start.Next + "&blockHash=" + start.BlockHash.String()
	again := nextPage(t, w.streamOf(web.URL, target, map[string]string{"Last-Event-ID": first.Next}), "entries")
	if len(again.Entries) != 4 || again.Entries[0].Height != 3 {
		t.Errorf("the stream resumes with %v", ids(again.Entries))
	}

	for _, query := range []string{"order=desc", "until=2030-01-01T00:00:00Z"} {
		w.read(w.plain(http.MethodGet, httpapi.BasePath+"/entries?"+query, "Accept", "text/event-stream")).fails(api.CodeBadParameter)
	}
}
