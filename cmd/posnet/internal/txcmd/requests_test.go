package txcmd_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
)

func TestAPaymentOfAnAssetReadsNothingTwice(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	target, err := url.Parse(o.node)
	o.must(err)
	proxy := httputil.NewSingleHostReverseProxy(target)

	var seen sync.Map
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, repeated := seen.LoadOrStore(r.Method+r.URL.Path, true); repeated && r.Method == http.MethodGet {
			t.Errorf("%s is read again", r.URL.Path)
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	o.node = front.URL

	o.tx(0, "transfer @worker 1 --asset "+httpapitest.Euro+" --once wage --wait --key-file @bank --outbox @box", "final")
}
