package txcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
)

func TestAnAssetThatLooksLikeAHeldOneIsPointedOut(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	warning := "EURB.10.0 looks like EURB.3.0, held by " + o.Mill.Address.String()
	o.tx(0, "transfer @mill 0.000000001 --asset EURB.10.0 --once a --for @acme --key-file @alice --out @a", warning)
	o.tx(0, "show @a", warning)
	o.tx(0, "approve @a --for @acme --key-file @bob", warning)
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --key-file @bank", "EURB.3.0 looks like EURB.10.0")

	if out := o.tx(0, "transfer @worker 1 --asset BOLT.4.0 --key-file @mill"); strings.Contains(out, "warning") {
		t.Errorf("want no warning:\n%s", out)
	}
}

func TestAPaymentDoesNotNeedTheHoldingsOfItsParties(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/balances") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		forward.ServeHTTP(w, r)
	})

	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --key-file @bank --wait", "not all holdings", "final")
}

func TestAFileSaysWhichDealOfAPayrollItIsOrThatItHasNoName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "deal --part @bank,@mill,1,POS --part @bank,@worker,2,POS --key-file @bank --once wages#2 --out @a")
	o.saysNot(o.tx(0, "show @a"), "deal 2")
	o.dropField("a")
	o.tx(0, "show @a", `deal 2 of "wages"`)
	o.tx(0, "show @a -o json", `"deal": 2`, `"assetTotals"`)

	o.rename("a", "")
	o.tx(0, "show @a", fmt.Sprintf("the file has no name, only its number %d", o.read("a").Tx.Nonce))
}

func TestACancellationDoesNotReadAsAPayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a")
	o.tx(0, "cancel @a --for @acme --key-file @alice --out @b")
	if out := o.tx(0, "show @b", "cancellation"); strings.Contains(out, "0.000001") {
		t.Errorf("want no amount:\n%s", out)
	}
	o.tx(0, "show @b -o json", `"cancellation": true`)
	o.saysNot(o.tx(0, "show @b -o json"), `"payments"`)
}
