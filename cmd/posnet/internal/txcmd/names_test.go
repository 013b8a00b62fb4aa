package txcmd_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// The worker begins with 70 euros. A command without --outbox has none, as on another machine.
const (
	wagesOfAcme = "deal --parts @wages.csv --once may --for @acme --key-file @alice" + equalWages
	twoRows     = "deal --part @bank,@worker,1,EURB.3.0 --part @bank,@worker,1,EURB.3.0 --key-file @bank --wait"
)

// nameIs checks what 'posnet query payment' says, with an outbox of the office's directory.
func (o *office) nameIs(account, name, box string, says ...string) {
	o.t.Helper()
	out := clitest.Must(o.t, commands.New(), "query", "payment", filepath.Join(o.dir, account), name,
		"--node", o.node, "--outbox", filepath.Join(o.dir, box), "-o", "json")
	clitest.Shows(o.t, out, says...)
}

// dropField rewrites a file without the field name, as releases up to 0.11.0 wrote it. The same keys approve it.
func (o *office) dropField(path string) {
	o.t.Helper()
	file := o.read(path)
	approvals := file.Approvals
	file.Tx.Name, file.Approvals = nil, nil
	for _, party := range []httpapitest.Party{o.Bank, o.Alice, o.Bob, o.Carol} {
		if at := slices.IndexFunc(approvals, func(a chain.Approval) bool { return a.Key == party.Address }); at >= 0 {
			o.must(file.Sign(o.t.Context(), approvals[at].Account, party.Address, settlement.KeySigner(party.Key)))
		}
	}
	o.write(path, string(file.Marshal()))
}

// dropName rewrites a file as release 0.4.0 does.
func (o *office) dropName(path string) {
	o.t.Helper()
	o.dropField(path)
	o.rename(path, "")
}

func (o *office) saysNot(out, text string) {
	o.t.Helper()
	if strings.Contains(out, text) {
		o.t.Errorf("the output has %q:\n%s", text, out)
	}
}

func TestAPayrollAndADealOfItsNameArePaidOnce(t *testing.T) {
	t.Parallel()
	paths := []string{payWages, twoRows + " --once may"}
	for _, first := range paths {
		o := newOffice(t)
		o.wages(2, "")
		o.saysNot(o.tx(0, first), "already paid")
		for _, again := range paths {
			if again != first {
				o.tx(1, again, "was used for")
				continue
			}
			o.tx(0, again, "already paid on", "this run paid nothing")
			o.tx(0, again+" -o json", `"earlier": true`, `"time": "`)
		}

		o.tx(1, "transfer @worker 2 --asset POS --once may --key-file @bank", "was used for")
		o.tx(1, "cancel may --key-file @bank", "cannot be cancelled")
		o.nameIs("bank", "may", "none", `"status": "paid"`)
		o.hasEuros(o.Worker.Address, "72.00")
	}
}

func TestAPayrollThatIsCancelledByNameIsNeverPaid(t *testing.T) {
	t.Parallel()
	for _, box := range []string{"@author", "@elsewhere"} {
		o := newOffice(t)
		o.wages(2, "")
		o.tx(0, wagesOfAcme+" --out @wages.json --outbox @author")
		o.tx(0, "cancel may --ticket --for @acme --key-file @bob --out @stop.json --outbox "+box)
		o.tx(0, "approve @stop.json --for @acme --key-file @carol --wait")

		o.tx(1, "approve @wages.json --for @acme --key-file @carol --wait", "cancelled")
		o.tx(1, wagesOfAcme+" --out @again.json", "cancel")
		o.tx(0, "show @wages.json", "cancelled")
		o.nameIs("acme", "may", "author", `"status": "cancelled"`)
		o.hasEuros(o.Worker.Address, "70.00")
	}
}

func TestAFileIsNotSentWhileARunHasItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 5 --asset EURB.3.0 --once may --key-file @bank --out @may.json")
	o.wages(2, "")
	o.crashAt.Store(1)
	o.tx(3, payWages)

	o.saysNot(o.tx(3, "approve @may.json", "a payroll"), "may#1")
	o.solo.Forge()
	o.saysNot(o.tx(1, "approve @may.json", "a payroll"), "may#1")
	o.hasEuros(o.Worker.Address, "72.00")
}

func TestApprovingUnderANameNeedsItsTicket(t *testing.T) {
	t.Parallel()
	for _, carriesName := range []bool{true, false} {
		o := newOffice(t)
		o.wages(1, "")
		o.tx(0, wagesOfAcme+" --out @wages.json")
		if !carriesName {
			o.dropName("wages.json")
		}

		const approve = "approve @wages.json --for @acme --key-file @bob --outbox @box --wait --once "
		o.tx(1, approve+"june", "is not payment june")
		o.tx(0, approve+"may", "may#1")
		o.hasEuros(o.Worker.Address, "71.00")
	}
}

func TestACorrectionPointsOutTheFileThatItSupersedes(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.saysNot(o.tx(0, invoice+" --out @first.json --outbox @box"), "was signed")
	o.saysNot(o.tx(0, invoice+" --out @same.json --outbox @box --valid-until 2h"), "was signed")

	corrected := strings.Replace(invoice, " 5 ", " 4 ", 1)
	o.tx(0, corrected+" --out @second.json --outbox @box", "first.json was signed earlier", "can be sent until")
	o.tx(0, "show @first.json --outbox @box", "this file is superseded", "second.json")
	o.tx(0, "resume --wait --outbox @box", "incomplete", "second.json")
	o.nameIs("acme", "invoice", "box", `"status": "waiting for approval"`, "second.json")

	o.tx(0, "approve @second.json --for @acme --key-file @bob --wait")
	o.tx(0, "resume --outbox @box", "already paid", "4.00")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
}

func TestASupersededFileIsPaidOnlyIfTheUserInsists(t *testing.T) {
	t.Parallel()
	for name, command := range map[string]string{"payment": invoice, "run": wagesOfAcme + " --whole"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.wages(5, "")
			o.tx(0, command+" --out @first.json --outbox @box")
			o.wages(4, "")
			o.tx(0, strings.Replace(command, " 5 ", " 4 ", 1)+" --out @second.json --outbox @box")

			const approve = "approve @first.json --for @acme --key-file @bob --outbox @box"
			o.tx(1, approve, "second.json", "--insist")
			if puts := o.puts.Load(); puts != 0 {
				t.Fatalf("%d transactions were sent", puts)
			}
			o.tx(0, "show @first.json", "incomplete", "posnet tx approve")
			o.saysNot(o.tx(0, "show @first.json --outbox @box", "this file is superseded by", "--insist"), "posnet tx approve")
			o.tx(0, "show @first.json --outbox @box -o json", `"laterFile"`)
			o.tx(0, "show @second.json --outbox @box", "posnet tx approve")
			o.tx(0, approve+" --insist", "final")
		})
	}
}

func TestExitCode0MeansThatANamedPaymentIsFinal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const pay = "transfer @mill 1 --asset POS --key-file @bank --outbox @box -o json"
	const final, pending = `"status": "final"`, `"status": "pending"`
	o.tx(0, pay+" --once a", final)
	o.tx(0, pay+" --once b --wait=false", pending)
	o.tx(0, "resume --outbox @box -o json", final)
	o.tx(0, pay, pending)
	o.tx(0, "cancel c --ticket --key-file @bank --outbox @box -o json", `"status": "cancelled"`)

	o.tx(0, invoice+" --out @invoice.json")
	o.tx(0, "approve @invoice.json --for @acme --key-file @alice -o json", `"status": "incomplete"`)
	o.tx(3, "approve @invoice.json --for @acme --key-file @alice --wait")
	o.tx(0, "approve @invoice.json --for @acme --key-file @bob -o json", final)
}

func TestAMalformedAmountIsRefusedUnderAPaidName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const under = " --once a --key-file @bank --outbox @box"
	o.tx(0, "transfer @worker 125 --asset EURB.3.0"+under)

	for _, command := range []string{
		"transfer @mill 125,00 --asset EURB.3.0", "transfer @mill 1.255 --asset EURB.3.0", "transfer @mill 0 --asset EURB.3.0",
		"transfer @mill all --asset EURB.3.0", "transfer @mill 125,00 --asset POS", "deal --part @bank,@mill,125,00,EURB.3.0",
		"take @mill 1,5 --asset EURB.3.0", "stake @mill 1,5", "unstake @mill 1,5",
	} {
		o.saysNot(o.tx(1, command+under, "amount"), "cannot pay twice")
	}
	for _, amount := range []string{"2x", "1.2555"} {
		o.write("rows.csv", fmt.Sprintf("to,amount\n%s,%s\n", o.Worker.Address, amount))
		o.tx(1, "deal --parts @rows.csv --asset EURB.3.0"+under, "line 2")
	}
}

func TestResumeReportsAnExpiredFileOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @late.json --outbox @box --valid-until 30")
	for o.solo.Forge() < 31 {
		continue
	}

	o.tx(0, "resume --outbox @box", "has expired without all approvals")
	o.saysNot(o.tx(0, "resume --outbox @box"), "expired")
	o.nameIs("acme", "invoice", "box", `"status": "unused"`)
}

func TestAnOvertakenChangeOfKeysCollectsNoApprovals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "keys @alice --need 1 --key-file @mill --out @old.json")
	o.tx(0, "keys @bob --need 1 --key-file @mill --out @new.json")
	o.tx(0, "approve @new.json --for @mill --key-file @bob --wait")

	o.tx(0, "show @old.json -o json", `"status": "replaced"`)
	o.tx(1, "approve @old.json --for @mill --key-file @alice", "can never be sent")
}

func TestResumeAsksTheChainForANameThatWasPaidElsewhere(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 5 --asset POS --once rent --key-file @bank --outbox @elsewhere --wait=false")

	o.tx(3, "resume rent", "add --for ACCOUNT")
	o.saysNot(o.tx(0, "resume rent --for @bank --wait", "final"), "already paid")
	o.tx(0, "resume rent --key-file @bank", "already paid")
	o.tx(1, "resume other --for @bank", "has not paid")
}

func TestResumeKnowsAPayrollThatIsPartlyPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(200, "")
	o.crashAt.Store(1)
	o.tx(3, payWages+" --outbox @box")

	o.tx(3, "resume --wait --outbox @box", "payroll may: 100 of 200 rows are paid", "wages.csv")
	o.tx(3, "resume may --outbox @box", "100 of 200 rows are paid")
	o.tx(1, "cancel may#2 --ticket --key-file @bank", "nothing was cancelled", "posnet tx cancel may")
	o.nameIs("bank", "may", "none", `"status": "partly paid"`, `"paidRows": 100`)

	o.tx(0, payWages, "100 rows were already paid; this run paid 100")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
	o.tx(0, "resume may --outbox @box", "already paid")
	o.nameIs("bank", "may", "box", `"status": "paid"`, `"rows": 200`)
}

func TestANewNameWithInvisibleCharactersIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	pay := func(name string) []string {
		return []string{"tx", "transfer", o.Worker.Address.String(), "5", "--asset", "POS", "--once", name, "--wait",
			"--key-file", filepath.Join(o.dir, "bank"), "--node", o.node, "--outbox", t.TempDir()}
	}
	exits(t, 0, pay("rent")...)
	for _, name := range []string{"rent\r", " rent ", "\ufeffrent", "\trent"} {
		fails(t, "outer white space", pay(name)...)
	}
	o.workerHasPOS(5)
}

func TestEveryNameGetsItsTicketWhateverTheOutbox(t *testing.T) {
	t.Parallel()
	o := newReleasedOffice(t, release0100)
	const pay = "transfer @worker 5 --asset POS --key-file @bank --wait "

	for line, wantsTicket := range map[string]bool{
		pay + "--once a --outbox @new":                      true,
		pay + "--once b --outbox @nonces":                   true,
		"faucet @worker 5 --key-file @bank --wait --once c": true,
		pay: false,
	} {
		var sent cli.Sent
		out := o.tx(0, line+" -o json")
		o.must(json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&sent)) // warnings come first
		if chain.IsTicket(sent.Nonce) != wantsTicket || sent.Fee != 1000 {
			t.Errorf("with %q, want a ticket: %t, and the least fee:\n%s", line, wantsTicket, out)
		}
	}
	o.tx(1, pay+"--once b --ticket", "unknown flag")
	o.tx(0, pay+"--once a --nonce 99", "already paid", "--nonce has no effect")
}

func TestANameInAnotherLetterCaseIsPaidOnlyIfTheUserInsists(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	const (
		pay  = "transfer @worker 5 --asset POS --key-file @bank --outbox @box "
		run  = "deal --parts @wages.csv --allow-no-memo --key-file @bank --outbox @box "
		says = "letter case counts"
	)

	o.tx(0, pay+"--once INV-7 --memo first")
	o.tx(1, pay+"--once inv-7 --memo second", says, "--insist")
	o.tx(1, run+"--once Inv-7", says)
	o.tx(1, pay+"--once inv-7 --memo first", "already paid", "--again")
	o.tx(1, pay+"--once inv-7 --memo first --again", says)
	o.workerHasPOS(5)

	o.tx(0, pay+"--once inv-7 --memo second --insist")
	o.tx(0, pay+"--once inv-7 --memo second", "already paid")
	o.workerHasPOS(10)

	o.tx(0, run+"--once june")
	o.tx(1, pay+"--once June --memo third", says)
}

func TestANameWithAStoredNonceGetsNoTicketOnAnyPath(t *testing.T) {
	t.Parallel()
	o := newReleasedOffice(t, release0100)
	o.wages(1, "")
	const rest = " --once n-pending --key-file @bank --outbox @nonces"

	o.tx(1, "transfer @worker 4 --asset POS --memo invoice-3 --out @file.json"+rest, "only this machine records")
	o.tx(1, "deal --parts @wages.csv --allow-no-memo"+rest, "only this machine records")
	o.tx(1, "transfer @worker 4 --asset EURB.3.0 --memo invoice-3"+rest, "it pays 4 POS, not 4.00 EURB.3.0")
	o.tx(0, "deal --part @bank,@worker,4,POS,invoice-3 --wait"+rest, "c46ea945ba0f1a07653fd8ad17011e9462e3445f")
	o.workerHasPOS(14)
}

func TestTransferAllLeavesWhatAPendingTicketNeeds(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 1 --asset POS --once first --key-file @mill --outbox @box")
	o.tx(0, "transfer @bank all --asset POS --once rest --key-file @mill --outbox @box --wait")
	o.tx(0, "resume first --for @mill", "final")
}

func TestTransferAllIsNotTakenForAnotherTransferOfItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const rest = " --once rent --key-file @bank --outbox "
	o.tx(0, "transfer @worker 2 --asset POS"+rest+"@box")

	o.tx(1, "transfer @worker all --asset POS --fee 0.5"+rest+"@box", "another payment")
	o.tx(0, "transfer @worker all --asset POS --fee 0.5"+rest+"@elsewhere", "used elsewhere", " 2 POS")
	o.tx(0, "transfer @worker 2 --asset POS --wait"+rest+"@box", " 2 POS")
	o.tx(1, "transfer @worker all --asset POS"+rest+"@box", "another payment")

	o.tx(0, "cancel gone --ticket --key-file @bank --wait")
	o.tx(1, "transfer @bank all --asset POS --once gone --key-file @bank --outbox @box", "was cancelled")
}

func TestCancellingByIDIsRecordedUnderTheName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	_, rest, _ := strings.Cut(o.tx(0, "transfer @worker 2 --asset POS --once rent --key-file @bank --outbox @box --wait=false"), "transaction")

	o.tx(0, "cancel "+strings.Fields(rest)[0]+" --key-file @bank --outbox @box --wait=false")
	o.tx(1, "resume rent --wait --outbox @box", "was cancelled")
}

func TestOneTransactionCancelsTheRestOfAPayroll(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(250, "")
	o.crashAt.Store(1)
	o.tx(3, payWages+" --outbox @box")
	o.solo.Forge()

	for range 2 {
		o.tx(0, "cancel may --key-file @bank", "cancelled", "were paid first")
	}
	if puts := o.puts.Load(); puts != 2 {
		t.Errorf("%d transactions were sent, want the first deal and the cancellation", puts)
	}
	o.nameIs("bank", "may", "none", `"status": "partly paid"`, `"stopped": true`, `"paidRows": 100`, `"unpaidDeals": 2`)
	o.tx(1, payWages+" --dry-run", "100 of 250 rows are paid", "lines 102 to 251")
	o.tx(1, twoRows+" --once may", "whose rest was cancelled")
	o.tx(0, "resume --outbox @box")
	o.hasEuros(o.Worker.Address, "170.00")
}

func TestARunThatItsNameHasCancelledHalfwayIsNotReportedAsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := httpapitest.Name{Genesis: o.solo.GenesisHash(), Text: "may"}
	pay := chain.Tx{Kind: chain.TxTransfer, To: o.Worker.Address, Amount: 5}
	unused := httpapitest.Name{Genesis: run.Genesis, Text: "june"}
	for _, tx := range []chain.Tx{run.Deal(pay, 1, 3), run.Cancellation(o.Bank.Address), unused.Cancellation(o.Bank.Address)} {
		tx.Fee, tx.ValidUntil = 1000, 1000
		o.solo.Commit(o.solo.Sign(o.Bank.Key, tx))
	}
	o.nameIs("bank", "june", "box", `"status": "cancelled"`)
	o.nameIs("bank", "may", "box", `"status": "partly paid"`, `"stopped": true`)
}
