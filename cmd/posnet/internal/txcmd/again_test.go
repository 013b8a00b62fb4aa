package txcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/httpapi/client"
)

const rent = "transfer @worker 5 --asset POS --memo rent --key-file @bank --outbox @box"

func TestAPaidInvoiceIsRefusedUntilItIsPaidAgainOnPurpose(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, rent+" --once january")

	for line, remedy := range map[string]string{
		rent + " --once february":             "with --again",
		rent + " --once february --out @file": "with --again",
		rent:                                  "with --once NAME --again",
		twoRent + " --once both --key-file @bank": "payment 2: ",
	} {
		o.tx(1, line, `the invoice "`, "was already paid on 2026-01-01, by transaction", "with 5 POS", "period or instalment", remedy)
		if _, err := o.run(line); client.Code(err) != "invoice_paid" {
			t.Errorf("%s has the code %q", line, client.Code(err))
		}
	}
	o.tx(1, rent+" --again", "--again needs --once")
	o.workerHasPOS(5)

	for range 2 {
		o.tx(0, rent+" --once february --again", "final")
		o.tx(0, twoRent+" --once both --key-file @bank --again @worker,rent --again @mill,rent", "final", "has no effect")
	}
	o.workerHasPOS(12)
}

const twoRent = "deal --part @bank,@worker,1,POS,water --part @bank,@worker,1,POS,RENT"

func TestAStoredTransactionDoesNotKeepAnInvoiceFromBeingPaidAgain(t *testing.T) {
	t.Parallel()
	for flag, code := range map[string]int{"": 1, " --again": 0} {
		o := newOffice(t)
		o.tx(0, rent+" --once february --wait=false", "pending")

		// The node has forgotten it, and another name pays the invoice first.
		restarted := newOffice(t)
		restarted.dir = o.dir
		restarted.tx(0, strings.Replace(rent, "@box", "@other", 1)+" --once january")
		restarted.tx(code, rent+" --once february"+flag, "rent")
		restarted.tx(0, rent+" --once february --again", "final")
		restarted.workerHasPOS(10)
	}
}

func TestAnInvoiceThatIsPaidDuringARunLeavesAGap(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	rows := "to,amount,asset,memo\n"
	for row := range 250 {
		rows += fmt.Sprintf("%s,1,EURB.3.0,INV-%d\n", o.Worker.Address, row+1)
	}
	o.write("wages.csv", rows)

	payFirst := sync.OnceFunc(func() {
		o.solo.Commit(o.solo.Approve(httpapitest.Deal(o.Bank.Gives(o.Worker, 100, o.EuroID, "INV-150")), o.Bank.For(o.Bank)))
	})
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method == http.MethodPut {
			payFirst()
		}
		forward.ServeHTTP(w, r)
	})

	o.tx(3, payTheFile+" --outbox @box", "line 151: the invoice", "150 of 250 rows are paid", "unpaid: lines 102 to 201", "--again")
	o.nameIs("bank", "may", "box", `"status": "partly paid"`, `"paidRows": 150`)
	o.tx(3, "resume --outbox @box", "150 of 250 rows are paid")
	o.tx(0, payTheFile+" --again @worker,inv-150", "150 rows were already paid; this run paid 100")
	o.hasEuros(o.Worker.Address, "321.00")
}
