package txcmd_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

const acmesBills = "deal --parts @wages.csv --asset EURB.3.0 --once may --for @acme"

// acmePays pays an invoice of the worker under a name of its own.
func (o *office) acmePays(memo string) {
	o.t.Helper()
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --for @acme --key-file @alice --memo "+memo+" --once other-"+memo+" --out @other-"+memo)
	o.tx(0, "approve @other-"+memo+" --key-file @bob")
}

// refusesInvoice checks the exit code, the code and the words of a refusal.
func (o *office) refusesInvoice(code int, line string, says ...string) {
	o.t.Helper()
	o.tx(code, line, says...)
	if _, err := o.run(line); client.Code(err) != "invoice_paid" {
		o.t.Errorf("%s fails with the code %q: %v", line, client.Code(err), err)
	}
}

func TestAPaidInvoiceStopsARunInEveryModeUntilItIsNamed(t *testing.T) {
	o := newOffice(t)
	desk := o.newNaiveDesk()
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --once INV-7 --key-file @bank")
	o.bills("amount;memo", "1;INV-8", "4;inv-7")

	puts, again := o.puts.Load(), "--again "+o.Worker.Address.String()+",inv-7"
	for _, mode := range []string{
		"", " --dry-run", " --out @deal", " --out @run --whole", " --desk " + desk.url, " --accept-warnings missing-history",
	} {
		o.refusesInvoice(1, payBills+mode, "line 3: ", "already paid on", "by transaction", "with 3.00",
			". If it is the same bill, leave it out with --skip-paid, or delete the row. If this is another invoice", again)
	}
	if o.puts.Load() != puts || desk.posts > 0 {
		t.Error("a transaction or a request was sent")
	}

	if out := o.tx(0, payBills+" "+again, "2 of 2 rows"); strings.Contains(out, "already paid") {
		t.Errorf("a row with again has a warning:\n%s", out)
	}
	o.tx(0, payBills, "already paid", "2 of 2 rows")
	o.hasEuros(o.Worker.Address, "78.00")
}

func TestADealOfOnePartIsToldTheFormOfAgainThatItsCommandTakes(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --once INV-7 --key-file @bank")

	const deal = "deal --part @bank,@worker,4,EURB.3.0,INV-7 --once second --key-file @bank"
	again := "--again " + o.Worker.Address.String() + ",INV-7"
	o.refusesInvoice(1, deal, again)
	o.tx(0, deal+" "+again)
}

func TestARunThatHasBegunStopsOnlyForTheInvoicesOfOthers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo;Status", append(openBills(100), "0,02;R-001;Open", "0,01;R-200;Open")...)
	o.tx(0, payBills+" --out @first")
	o.tx(0, "approve @first")
	o.tx(0, payBills+" --dry-run", "100 of 102 rows")

	o.tx(0, "transfer @worker 3 --asset EURB.3.0 --once R-200 --key-file @bank")
	o.refusesInvoice(3, payBills, "nothing was signed: line 103: ", "The run has begun", "100 of 102 rows are paid")
	refusal := o.tx(3, payBills+" --dry-run -o json", "cancel the run", `"code": "invoice_paid"`, `"unpaidLines"`)
	for _, impossible := range []string{"delete the row", "If this is another invoice", "continue with the same name"} {
		o.saysNot(refusal, impossible)
	}
	o.tx(0, payBills+" --again @worker,R-200", "102 of 102 rows")
}

func TestApproversSeeAgainAndTheInvoiceOfAPaymentWithoutAMemo(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo", "1;INV-8", "4;rent")
	o.tx(0, acmesBills+" --key-file @alice --again @worker,rent --out @run --whole")
	o.tx(0, "show @run", "payment 2 is made even if its invoice is already paid", "2 (again)")
	o.tx(0, "show @run -o json", `"again": true`, "made even if")
	o.tx(0, "approve @run --key-file @bob", "made even if")

	o.tx(0, "transfer @worker 4 --asset EURB.3.0 --once INV-9 --again --for @acme --key-file @alice --out @one")
	o.tx(0, "approve @one --key-file @bob", "this payment is made even if", "the name, because the payment has no memo")

	o.tx(0, "deal --part @mill,@bank,5,BOLT.4.0,order-1 --part @bank,@mill,1,EURB.3.0 --once trade --key-file @mill --out @trade")
	o.tx(0, "show @trade", "payment 2 has no memo, so its invoice is the name that the sender has chosen")
}

func TestAFileWhoseInvoiceIsPaidMeanwhileSaysSoAndIsNotSigned(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo;Status", openBills(102)...)
	o.tx(0, acmesBills+" --key-file @alice --out @run --whole")
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --memo R-102 --once one --for @acme --key-file @alice --out @one")
	o.acmePays("R-102")

	puts := o.puts.Load()
	for file, row := range map[string]string{"@run": "row 102: ", "@one": ""} {
		o.tx(0, "show "+file, row+`the invoice "R-102"`, "with 3.00", "propose it anew")
		o.tx(0, "show -o json "+file, `"paidInvoices"`, `"earlier"`)
		o.refusesInvoice(1, "approve --key-file @bob "+file, "nothing was signed", "period or instalment", "propose it anew with --again")
		o.tx(0, "show "+file, "incomplete")
	}
	if o.puts.Load() != puts {
		t.Error("a deal was sent")
	}
}

func TestNothingIsSignedWhileInvoicesCannotBeRead(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo", "1;INV-7", "1;INV-8")
	o.tx(0, acmesBills+" --key-file @alice --out @run --whole")
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --once one --for @acme --key-file @alice --out @one")

	var reads atomic.Int64
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/invoices/read") { // the node refuses it, so the command does not retry
			reads.Add(1)
			r.Body, r.ContentLength = io.NopCloser(strings.NewReader("[")), 1
		}
		forward.ServeHTTP(w, r)
	})

	o.tx(1, payBills+" --accept-warnings missing-history", "nothing was signed: read which invoices are paid")
	if got := reads.Load(); got != 1 {
		t.Errorf("the run has read its invoices %d times, want once", got)
	}
	for _, file := range []string{"@run", "@one"} {
		o.tx(0, "show "+file, "not known whether an invoice is already paid")
		o.tx(1, "approve --key-file @bob "+file, "nothing was signed: read which invoices are paid")
	}
}

func TestANamelessFileIsOnlyWarnedOfAPaidInvoice(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, name := range []string{"first", "second"} {
		file := &approval.File{Genesis: o.solo.GenesisHash(), Name: name}
		file.Tx = chain.Tx{From: o.Bank.Address, Fee: chain.UnitsPerPOS / 10, ValidUntil: 1000}
		file.Tx.Nonce = settlement.NameOf(file.Genesis, name).Ticket()
		payer.SetPayments(&file.Tx, []chain.Part{o.Bank.Gives(o.Worker, 100, o.EuroID, "rent")})
		r, err := request.New(name, file)
		o.must(err)
		o.write(name, string(r.Marshal()))
	}

	if out := o.tx(0, "approve @first --key-file @bank"); strings.Contains(out, "already paid") {
		t.Errorf("the first payment has a warning:\n%s", out)
	}
	o.tx(0, "approve @second --key-file @bank", "WARNING", `the invoice "rent"`, "final")
}

func TestWithDeskAWarningStopsTheSignatureThatWouldCompleteTheRequest(t *testing.T) {
	o := newOffice(t)
	desk := o.newNaiveDesk()
	atDesk := " --desk " + desk.url
	stops := func(line string, posts int) {
		t.Helper()
		o.tx(1, line, "would complete the request", "status, in line 3", "--accept-warnings status")
		desk.with(func() {
			if desk.posts != posts {
				t.Errorf("%s: the desk has got %d requests, want %d", line, desk.posts, posts)
			}
		})
	}
	o.bills("amount;memo;Status", "1;INV-7;Open", "2;INV-8;Paid")

	stops(payBills+atDesk, 0) // the account has one key
	link := o.link(acmesBills+atDesk+" --key-file @alice", "incomplete")
	o.tx(0, acmesBills+atDesk+" --key-file @alice", "incomplete")
	stops(acmesBills+atDesk+" --key-file @bob", 2)

	o.tx(0, "approve --key-file @bob "+link, "the desk sends it")
	o.tx(0, payBills+atDesk+" --accept-warnings status", "the desk sends it")
}
