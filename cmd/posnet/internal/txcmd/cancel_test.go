package txcmd_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	bankWithOutbox = " --key-file @bank --outbox @box"
	asCarol        = " --for @acme --key-file @carol --wait"
)

// usesUp fails the test unless blocks have used the tickets of an account's names.
func (o *office) usesUp(account chain.Address, names ...string) {
	o.t.Helper()
	for _, name := range names {
		if !o.isUsed(account, name) {
			o.t.Errorf("the ticket of %q is unused", name)
		}
	}
}

func (o *office) isUsed(account chain.Address, name string) bool {
	o.t.Helper()
	nodes, err := client.NewFailover(nil, o.node)
	o.must(err)
	defer nodes.Close()
	number, err := chain.TicketFor(o.solo.GenesisHash(), name)
	o.must(err)
	ticket, err := nodes.Ticket(o.t.Context(), account, number, false)
	o.must(err)
	return ticket.UsedBy != nil
}

// interruptCancellation writes a nameless run with all approvals, and cancels its name up to the first or second submission.
// On protocol version 3, that takes two transactions.
func (o *office) interruptCancellation(submission int64) {
	o.t.Helper()
	writer := newOffice(o.t)
	writer.write("run.csv", fmt.Sprintf("to,amount\n%s,1\n", o.Worker.Address))
	writer.tx(0, "deal --parts @run.csv --allow-no-memo --asset EURB.3.0 --once may --key-file @bank --out @run.json")
	writer.dropField("run.json")
	o.write("run.json", string(writer.read("run.json").Marshal()))

	o.crashAt.Store(submission)
	o.tx(3, "cancel may --ticket --wait"+bankWithOutbox, "it is not known whether")
}

func TestResumeFinishesAnInterruptedCancellation(t *testing.T) {
	t.Parallel()
	for _, submission := range []int64{1, 2} {
		o := newOfficeOfVersion3(t)
		o.interruptCancellation(submission)

		o.saysNot(o.tx(1, "resume --wait"+bankWithOutbox, "was cancelled"), "may#1")
		o.usesUp(o.Bank.Address, "may", "may#1")
		o.tx(0, "resume --outbox @box", "no payment is unfinished")
		o.tx(1, "approve @run.json --wait", "cancelled")
	}
}

func TestHalfACancellationStaysUnfinishedWithoutTheKey(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.interruptCancellation(1)

	o.tx(1, "resume --wait --outbox @box", "was cancelled")
	o.tx(1, "resume --outbox @box", "was cancelled")
	o.tx(1, "resume --wait=false"+bankWithOutbox, "was cancelled")
	o.solo.Forge()
	o.usesUp(o.Bank.Address, "may", "may#1")
	o.tx(1, "resume --outbox @box", "was cancelled")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
}

func TestACancelledTicketDoesNotHideAPaidNamelessRun(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.interruptCancellation(1)
	o.solo.Commit(o.read("run.json").Signed())

	o.tx(3, "resume --wait"+bankWithOutbox, "the first deal of may is paid")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
	o.tx(1, "transfer @worker 1 --asset EURB.3.0 --once may"+bankWithOutbox, "was used for a payroll")
	o.nameIs("bank", "may", "box", `"status": "unknown"`)
	o.hasEuros(o.Worker.Address, "71.00")
}

func TestACancellationIsOneFileThatUsesUpEveryTicket(t *testing.T) {
	t.Parallel()
	const payment = "transfer @worker 1 --asset EURB.3.0 --once may --for @acme --key-file @alice"
	for title, c := range map[string]struct {
		rows          int
		write, cancel string
	}{
		"a payment by its name":  {1, payment, "may --ticket"},
		"a payment by its file":  {1, payment, "@may.json"},
		"a deal by its name":     {2, wagesOfAcme, "may --outbox @author"},
		"a deal by its file":     {2, wagesOfAcme, "@may.json"},
		"a long run by its file": {101, wagesOfAcme + " --whole", "@may.json"},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.wages(c.rows, "")
			o.tx(0, c.write+" --out @may.json --outbox @author")

			said := o.tx(0, "cancel "+c.cancel+asBob+" --out @stop.json", "cancels", "incomplete")
			if written, _ := filepath.Glob(filepath.Join(o.dir, "stop*")); len(written) != 1 {
				t.Errorf("got the files %q, want one", written)
			}
			said += o.tx(0, "show @stop.json -o json") + o.tx(0, "approve @stop.json"+asCarol, "final")
			o.saysNot(said, "may#1")
			o.usesUp(o.Acme.Address, "may", "may#1")

			o.tx(1, "approve @may.json"+asCarol, "cancelled")
			o.nameIs("acme", "may", "none", `"status": "cancelled"`)
		})
	}
}

func TestOneKeyCancelsEveryTicketOfAFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 1 --asset POS --once may --key-file @bank --out @may.json")
	o.tx(0, "cancel @may.json --key-file @bank --wait", "cancelled")
	o.usesUp(o.Bank.Address, "may", "may#1")
}

func TestAWaitingCancellationLeavesNothingInTheOutbox(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "cancel may --ticket --out @stop.json --outbox @box"+asBob)
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
	o.nameIs("acme", "may", "box", `"status": "unused"`)
}

func TestACancellationIsApprovedWhileItsPaymentIsPending(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --once may --for @acme --key-file @alice --out @may.json")
	o.tx(0, "approve @may.json --wait=false"+asBob, "pending")

	o.tx(0, "cancel may --out @stop.json"+asBob)
	o.tx(0, "approve @stop.json"+asCarol, "final")
	o.usesUp(o.Acme.Address, "may", "may#1")
	o.hasEuros(o.Worker.Address, "70.00")
}

func TestACancellationOfAPaidNameSaysSoAndSendsNothing(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(2, "")
	o.tx(0, wagesOfAcme+" --out @wages.json")
	o.tx(0, "cancel @wages.json --out @stop.json"+asBob)
	o.tx(0, "approve @wages.json"+asCarol)

	o.tx(1, "approve @stop.json"+asCarol, "payment may is paid")
	if puts := o.puts.Load(); puts != 1 {
		t.Errorf("%d transactions were sent, want only the run", puts)
	}
}

// The command line of release 0.10.0 wrote these two files for 'tx cancel may --out', with Bob's key. Never change them.
func TestThePairOfCancellationsOfRelease0100StillWorks(t *testing.T) {
	t.Parallel()
	for _, second := range []string{"@stop-second.json", "@again.json"} {
		o := newOffice(t)
		o.must(os.CopyFS(o.dir, os.DirFS(filepath.Join(release0100, "cancellations"))))
		o.tx(0, "approve @stop.json"+asCarol, "final")
		o.tx(0, "cancel may --ticket"+asBob, "the cancellation of may is incomplete")
		o.tx(0, "cancel may --ticket --out @again.json"+asBob, "incomplete")

		o.saysNot(o.tx(0, "approve "+second+asCarol, "final"), "may#1")
		o.usesUp(o.Acme.Address, "may", "may#1")
		o.tx(0, "cancel may --ticket --out @third.json"+asBob, "cancelled")
	}
}

func TestAFileWithoutItsNameIsNeitherApprovedNorSentUntilTheNameIsGiven(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --once may --for @acme --key-file @alice --out @may.json")
	o.dropName("may.json")
	const remedy = "--once NAME"
	o.tx(0, "show @may.json", remedy)
	o.tx(1, "approve @may.json"+asBob, "nothing was signed", remedy)

	file := o.read("may.json")
	sign := func(message []byte) ([]byte, error) {
		signature := o.Bob.Key.Sign(message)
		return signature[:], nil
	}
	o.must(file.Sign(t.Context(), o.Acme.Address, o.Bob.Address, sign))
	o.write("may.json", string(file.Marshal()))
	o.tx(1, "approve @may.json --wait", "nothing was sent", remedy)
	o.tx(0, "cancel @may.json --out @stop.json"+asBob, "the file has no name")

	o.tx(0, "approve @may.json --once may --outbox @box --wait", "final")
	o.rename("may.json", "")
	o.tx(0, "approve @may.json --wait", "final")
	o.hasEuros(o.Worker.Address, "71.00")
}

func TestANameThatNoFileCanCarryIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(1, "transfer @worker 1 --asset POS --key-file @bank --out @long.json --once "+strings.Repeat("x", 1025), "at most 1024 bytes")
}
