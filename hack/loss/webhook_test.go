//go:build unix

package loss

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
)

// webhook is a 'posnet follow' for the payee, and a receiver that follows the rules of docs/webhooks.md.
type webhook struct {
	w      *world
	name   string
	url    string
	sender *service

	mu       sync.Mutex
	credits  map[string]payment // by the id of their entry
	notices  map[string]bool    // by id
	reversed []payment
}

func startWebhook(w *world, name string) *webhook {
	h := &webhook{w: w, name: name, credits: map[string]payment{}, notices: map[string]bool{}}
	receiver := httptest.NewServer(h)
	w.t.Cleanup(receiver.Close)
	h.url = receiver.URL

	secret := "whsec_" + base64.StdEncoding.EncodeToString(w.payee[:])
	must(w.t, os.WriteFile(w.path(name+".secret"), []byte(secret), 0o600))
	h.start()
	return h
}

func (h *webhook) String() string { return h.name }

func (h *webhook) cursorFile() string { return h.w.path(h.name + ".cursor") }

func (h *webhook) start(flags ...string) {
	args := []string{
		"follow", "--accounts", h.w.payee.String(), "--asset", "POS", "--from", "1", "--post", h.url,
		"--secret-file", h.w.path(h.name + ".secret"), "--cursor-file", h.cursorFile(),
	}
	h.sender = h.w.startService(h.name, append(args, flags...)...)
}

func (h *webhook) loseCursor() {
	h.sender.kill()
	must(h.w.t, os.Remove(h.cursorFile()))
}

// awaitStop requires what a sender does without --on-loss.
func (h *webhook) awaitStop(firstLost uint64) {
	h.w.until("the "+h.name+" stops", func(context.Context) error {
		if !h.sender.hasExited() {
			return errors.New("it runs")
		}
		return nil
	})

	want := fmt.Sprintf("the first lost height is %d", firstLost)
	if code := h.sender.cmd.ProcessState.ExitCode(); code != 1 || !strings.Contains(h.sender.log(), want) {
		h.w.t.Errorf("the %s must exit with code 1 and say %q; its code is %d", h.name, want, code)
	}
	if len(h.undone()) > 0 {
		h.w.t.Errorf("the %s has posted a notice that was not asked for", h.name)
	}
}

func (h *webhook) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var event struct {
		Type string
		Data struct {
			Memo, Transaction               string
			Amount                          uint64 `json:",string"`
			Height, FirstHeight, LastHeight uint64
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		panic(http.ErrAbortHandler) // its sender was killed, or else the receiver will never equal the chain
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	id, data := r.Header.Get("Webhook-Id"), event.Data
	if _, isKnown := h.credits[id]; isKnown || h.notices[id] {
		return
	}
	switch event.Type {
	case "entry.received":
		h.credit(id, payment{data.Memo, data.Transaction, data.Height, data.Amount})
	case "entries.undone":
		h.notices[id] = true
		h.reverse(data.FirstHeight, data.LastHeight)
	}
}

func (h *webhook) credit(id string, p payment) {
	for _, earlier := range h.credits {
		if earlier.memo == p.memo {
			h.w.t.Errorf("the receiver of the %s holds %s twice, from the blocks %d and %d", h.name, p.memo, earlier.height, p.height)
		}
	}
	h.credits[id] = p
}

func (h *webhook) reverse(first, last uint64) {
	for id, p := range h.credits {
		if first <= p.height && p.height <= last {
			h.reversed = append(h.reversed, p)
			delete(h.credits, id)
		}
	}
}

func (h *webhook) held(context.Context) ([]payment, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.credits)), nil
}

func (h *webhook) undone() []payment {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.reversed)
}
