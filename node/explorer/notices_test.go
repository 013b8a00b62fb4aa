package explorer_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestEveryPageSaysWhatIsWrongWithItsNodeOrTheChain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25, 25, 25)
	id := pay(t, w, 1, "")
	w.Forge()
	away := w.Set.At(1).Address
	w.Name(t, map[chain.Address]string{away: "Mill"})
	h := w.Serve(t, httpapi.Options{}).Handler()
	everyPage := func(says ...string) {
		t.Helper()
		for path, status := range map[string]int{
			"/": 200, "/blocks": 200, "/blocks/1": 200, "/transactions/" + id.String(): 200, accountPath(w.Spare): 200, "/validators": 200,
			"/rules": 200, "/proofs": 200, "/notices": 200, "/search?q=none": 404, "/transactions/" + strings.Repeat("a", 64): 404,
		} {
			shows(t, h, path, status, says...)
		}
	}

	everyPage("A validator is away:</strong> Mill.")
	shows(t, h, accountPath(away), http.StatusOK, "it is <strong>away")
	w.Warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "offline validators: " + away.String()}}
	everyPage("The chain has halted.", "offline validators: Mill.")
	w.Warnings, w.catchingUp = nil, true
	everyPage("node is catching up.", "may lack the latest payments")

	w.catchingUp, w.away = false, nil
	everyPage(`<div id="notices" aria-live="polite"></div>`)
}

func TestAnAccountsPageShowsOneBlockThoughOthersBecomeFinalWhileItIsRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	nonce := uint64(1)
	pay(t, w, nonce, "")
	w.Forge()
	w.entries = func(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
		nonce++
		pay(t, w, nonce, "later")
		w.Forge()
		return w.Solo.Entries(ctx, q)
	}
	h := w.Serve(t, httpapi.Options{}).Handler()

	page := view(h, accountPath(w.Spare)).Body.String()
	if !strings.Contains(page, ">123.45 POS</h1>") || !strings.Contains(page, `data-live="1"`) || strings.Contains(page, "later") {
		t.Errorf("the page is not that of block 1:\n%s", page)
	}
	if rows := entriesOn(view(h, accountPath(w.Spare)+"?asset=all").Body.String()); len(rows) != 2 {
		t.Errorf("the list of block 2 has %q", rows)
	}
}

func TestRulesShowTheVersionOfTheProtocol(t *testing.T) {
	t.Parallel()
	shows(t, newMarket(t), "/rules", http.StatusOK, "Protocol version 3.")
}
