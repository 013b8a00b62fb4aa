package txcmd_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
)

const (
	bankWithOutbox = " --key-file @bank --outbox @box"
	stillOpen      = `the ticket of "may#1" is still open`
)

// interruptCancellation writes a run whose file has lost its name, and cancels it up to the first or second submission.
func (o *office) interruptCancellation(submission int64) {
	o.t.Helper()
	o.write("run.csv", fmt.Sprintf("to,amount\n%s,1\n", o.Worker.Address))
	o.tx(0, "deal --parts @run.csv --asset EURB.3.0 --once may --key-file @bank --out @run.json --outbox @clerk")
	o.rename("run.json", "")
	o.crashAt.Store(submission)
	o.tx(3, "cancel may --ticket --wait"+bankWithOutbox, "it is not known whether")
}

func TestResumeFinishesAnInterruptedCancellation(t *testing.T) {
	t.Parallel()
	for _, submission := range []int64{1, 2} {
		o := newOffice(t)
		o.interruptCancellation(submission)

		o.saysNot(o.tx(1, "resume --wait"+bankWithOutbox, "was cancelled", "also cancels"), "still open")
		o.tx(0, "resume --outbox @box", "no payment is unfinished")
		o.tx(1, "approve @run.json --wait", "cancelled")
	}
}

func TestHalfACancellationStaysUnfinishedWithoutTheKey(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.interruptCancellation(1)

	o.tx(1, "resume --wait --outbox @box", stillOpen)
	o.tx(1, "resume --outbox @box -o json", `"openTickets"`)
	o.tx(1, "resume"+bankWithOutbox, "also cancels")
	o.solo.Forge()
	o.saysNot(o.tx(1, "resume --outbox @box", "was cancelled"), "still open")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
}

func TestWhateverCallsANameCancelledNamesItsOpenTicket(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const single = "transfer @worker 1 --asset EURB.3.0 --once may --key-file @bank --outbox @elsewhere"
	o.tx(0, single+" --out @single.json")
	o.interruptCancellation(1)
	o.solo.Forge()

	o.nameIs("bank", "may", "elsewhere", `"status": "cancelled"`, `"openTickets"`)
	o.tx(0, "show @single.json -o json", stillOpen, `"openTickets"`)
	o.tx(1, "approve @single.json", stillOpen)
	o.tx(0, "cancel @single.json --key-file @bank", stillOpen)
	o.tx(1, single, stillOpen)
	o.tx(1, single+" --out @again.json", stillOpen)
	o.tx(1, "deal --parts @run.csv --asset EURB.3.0 --once may --key-file @bank --outbox @clerk", stillOpen)
}

func TestACancelledTicketDoesNotHideAPaidAlias(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.interruptCancellation(1)
	o.tx(0, "approve @run.json --wait")

	o.tx(0, "resume --wait"+bankWithOutbox, "final", "may#1")
	o.tx(0, "resume --outbox @box", "no payment is unfinished")
	o.tx(0, "transfer @worker 1 --asset EURB.3.0 --once may"+bankWithOutbox, "nothing was paid")
	o.tx(1, "transfer @worker 2 --asset EURB.3.0 --once may"+bankWithOutbox, "was used for a payroll")
	o.hasEuros(o.Worker.Address, "71.00")
}

func TestTheJSONOfACancellationListsAllThatMustBeApproved(t *testing.T) {
	for _, atDesk := range []bool{false, true} {
		o := newOffice(t)
		place := " --out @stop.json"
		if atDesk {
			place = " --desk " + o.newNaiveDesk().url
		}
		out := o.tx(0, "cancel may --ticket -o json"+asBob+place)
		var answer struct {
			File, Link string
			cosign.Remainder
		}
		o.must(json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&answer))
		if len(answer.Others) != 1 {
			t.Fatalf("want one other cancellation:\n%s", out)
		}

		const approve = "approve --for @acme --key-file @carol --wait "
		o.tx(0, approve+answer.File+answer.Link, stillOpen)
		o.saysNot(o.tx(0, approve+answer.Others[0].File+answer.Others[0].Link), "still open")
	}
}
