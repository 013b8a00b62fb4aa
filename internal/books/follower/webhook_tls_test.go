package follower

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Over HTTP/2, a timeout ends only the stream. The silent connection here still answers pings, as that to a proxy may.
func TestARetryLeavesASilentHTTP2Connection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var first sync.Once
		var silent string // the sender's address on the first connection
		web := httptest.NewTestServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.ProtoMajor != 2 {
				t.Errorf("the request uses %s, want HTTP/2", r.Proto)
			}
			first.Do(func() { silent = r.RemoteAddr })
			if r.RemoteAddr == silent {
				<-r.Context().Done()
			}
		}))
		web.EnableHTTP2 = true

		var warnings []string
		warn := func(text string) { warnings = append(warnings, text) }
		hook, err := newWebhook("https://example.com", writeFile(t, secretOf("a")), time.Minute, warn)
		must(t, err)
		defer hook.close()

		inMemory := web.Client().Transport.(*http.Transport)
		inMemory.TLSClientConfig.NextProtos = []string{"h2"}
		transport := hook.http.Transport.(*http.Transport)
		transport.Proxy = nil
		transport.DialTLSContext = inMemory.DialTLSContext

		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		must(t, hook.deliver(ctx, &anEntry))
		if len(warnings) != 1 {
			t.Fatalf("the warnings are %q, want one of a timeout", warnings)
		}
	})
}
