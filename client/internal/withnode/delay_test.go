package withnode_test

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// stall makes the office's node leave transactions pending. Its first answer has a reason, and its second has none.
// The returned context ends during the third request.
func (o *office) stall(delay string, missing ...uint64) context.Context {
	ctx, cancel := context.WithCancel(o.t.Context())
	o.t.Cleanup(cancel)

	node := must(httpapi.New(o.solo, httpapi.Options{})).Handler()
	var requests atomic.Int64
	o.net = connectTo(o.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			node.ServeHTTP(w, r)
			return
		}

		r.URL.RawQuery = "" // no wait
		answer := httptest.NewRecorder()
		node.ServeHTTP(answer, r)
		var outcome api.Outcome
		_ = json.Unmarshal(answer.Body.Bytes(), &outcome)

		switch requests.Add(1) {
		case 1:
			outcome.Delay = delay
			outcome.MissingNonces = missing
		case 3:
			cancel()
		}
		maps.Copy(w.Header(), answer.Header())
		w.Header().Del("Content-Length")
		_ = json.NewEncoder(w).Encode(outcome)
	}))
	return ctx
}

func TestAnUnknownOutcomeHasTheLastReasonOfANode(t *testing.T) {
	t.Parallel()
	for name, pay := range map[string]func(context.Context, *office) (*client.Receipt, error){
		"an ordinary nonce": func(ctx context.Context, o *office) (*client.Receipt, error) {
			return o.net.Pay(ctx, o.solo.Faucet, "wages", wage, o.holding("wages", o.withNonce(1)))
		},
		"a ticket": func(ctx context.Context, o *office) (*client.Receipt, error) {
			return o.net.Pay(ctx, o.solo.Faucet, "wages", wage, nil)
		},
		"a file": func(ctx context.Context, o *office) (*client.Receipt, error) {
			return o.net.Send(ctx, o.file("wages"))
		},
		"the transaction of another machine": func(ctx context.Context, o *office) (*client.Receipt, error) {
			o.submit(o.named("wages", wage.Amount))
			return o.net.Pay(ctx, o.solo.Faucet, "wages", wage, nil)
		},
		"a cancellation": func(ctx context.Context, o *office) (*client.Receipt, error) {
			return nil, o.net.Cancel(ctx, client.KeySigner(o.solo.Faucet), "wages", o.from, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			_, err := pay(o.stall("halted\x1b[2J\n"+strings.Repeat("é", 5000), 3, 4), o)
			expectOnly(t, err, client.ErrOutcomeUnknown)
			expectError(t, err, context.Canceled)

			want := `a node last reported: halted\x1b[2J\n` + strings.Repeat("é", 489) + "; " + api.WaitsFor([]uint64{3, 4})
			if err == nil || !strings.HasSuffix(err.Error(), want) {
				t.Errorf("got %v, want an error that ends with %s", err, want)
			}
		})
	}
}
