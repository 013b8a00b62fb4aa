package txcmd_test

import (
	"net/http"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
)

func TestAPaymentOfAnAssetReadsNothingTwice(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var seen sync.Map
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if _, repeated := seen.LoadOrStore(r.Method+r.URL.Path, true); repeated && r.Method == http.MethodGet {
			t.Errorf("%s is read again", r.URL.Path)
		}
		forward.ServeHTTP(w, r)
	})

	o.tx(0, "transfer @worker 1 --asset "+httpapitest.Euro+" --once wage --wait --key-file @bank --outbox @box", "final")
}
