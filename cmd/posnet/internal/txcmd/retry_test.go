package txcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
)

// refuseAt puts a proxy before the office's node. It interrupts a command that submits, without passing that on, and refuses
// the reads whose path contains the returned text.
func (o *office) refuseAt() *atomic.Value {
	var text atomic.Value
	text.Store("nowhere")
	o.node = proxytest.Start(o.t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		switch {
		case r.Method == http.MethodPut:
			(*o.interrupt.Load())()
			panic(http.ErrAbortHandler)
		case strings.Contains(r.URL.Path, text.Load().(string)):
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error": {"code": "bad_request", "message": "out of order"}}`)
		default:
			forward.ServeHTTP(w, r)
		}
	}, proxytest.DropOnError())
	return &text
}

func TestTheRetryOfARunIsNotRefusedWhileTheOutboxHasALiveDeal(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"approve @run" + asBob, "deal --parts @wages.csv --key-file @bank --once june" + equalWages} {
		o := newOffice(t)
		rows := "to,amount,asset,memo\n"
		for i := range 101 {
			rows += fmt.Sprintf("%s,1,EURB.3.0,INV-%d\n", o.Worker.Address, i)
		}
		o.write("wages.csv", rows)
		o.tx(0, wholeRun+" --whole --out @run")

		at := o.refuseAt()
		o.tx(3, line+" --outbox @box")
		for _, path := range []string{"/assets", "/invoices/read"} {
			at.Store(path)
			o.tx(3, line+" --outbox @box", "out of order")
		}
		o.tx(1, line+" --outbox @other", "out of order")
	}
}
