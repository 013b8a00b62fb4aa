package desk_test

import (
	"os"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// usesUp fails the test unless blocks have used the tickets of Acme's names.
func (o *office) usesUp(names ...string) {
	o.t.Helper()
	for _, name := range names {
		number, err := chain.TicketFor(o.Genesis(), name)
		o.must(err)
		ticket, err := o.Nodes().Ticket(o.ctx, o.Acme.Address, number, false)
		o.must(err)
		if ticket.UsedBy == nil {
			o.t.Errorf("the ticket of %q is unused", name)
		}
	}
}

func TestACancellationIsOneTransactionThatClosesItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, e := range []*desk.Entry{o.propose(" invoice\r"), o.run("may", 101)} {
		cancellation := o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
		o.settle()
		o.usesUp(e.Name, e.Name+"#1")
		if files := cancellation.Opened.Request().Files(); len(files) != 1 || len(files[0].Tx.Name) == 0 {
			t.Errorf("the cancellation of %s has %d transactions, want one with the field name", e.Name, len(files))
		}

		for _, path := range []string{e.Link, cancellation.Link, "/", "/history", "/history.csv"} {
			o.reads(path, e.Name, "!#1")
		}
		o.is(e, request.Cancelled)
	}
}

// A desk of release 0.10.0 wrote this directory. It has the two requests of 'tx cancel may --desk', each with Bob's approval,
// and two payments whose files have lost their names: "june" with Alice's approval, and "july" with Bob's too. Never change it.
func openCancellationsOfRelease0100(t *testing.T) (o *office, pair []*desk.Entry, june, july *desk.Entry) {
	t.Helper()
	o = newOffice(t)
	o.must(os.CopyFS(o.dir, os.DirFS("testdata/0.10.0-cancellations")))
	o.restart()
	o.SetClockAhead(90 * day) // past every period of the desk, whatever the age of the fixture
	open := o.lists("may may  ", "").Open
	return o, open[:2], open[2], open[3]
}

func TestThePairOfCancellationsOfRelease0100StillWorks(t *testing.T) {
	t.Parallel()
	o, pair, _, _ := openCancellationsOfRelease0100(t)
	for _, e := range pair {
		o.reads(e.Link, "Cancel may", "!#1")
		o.approve(e, o.Carol)
		o.settle()
		o.is(e, request.Final)
	}
	o.usesUp("may", "may#1")
}

func TestAStoredRequestWithoutANameOpensAndCanBeCancelled(t *testing.T) {
	t.Parallel()
	o, _, june, july := openCancellationsOfRelease0100(t)
	o.reads(june.Link, "the file has no name", "!Approve with")
	o.refused(o.tryApproval(june, o.Bob), desk.CodeInvalid, "has no name")
	o.settle()
	o.reads(july.Link, "nothing was sent", "--once NAME")

	for _, e := range []*desk.Entry{june, july} {
		o.approve(o.entry(o.ProposeCancellation(o.ctx, e.ID)), o.Bob, o.Carol)
		o.settle()
		o.is(e, request.Cancelled)
	}
	o.hasPaid(0)
}

func TestAStoredRequestWithoutANameIsPaidOnceItHasItsName(t *testing.T) {
	t.Parallel()
	o, _, june, july := openCancellationsOfRelease0100(t)
	if entered := o.propose("june"); entered.ID != june.ID || entered.Name != "june" {
		t.Fatalf("got %+v, want the stored request with its name", entered.Item)
	}
	o.approve(june, o.Bob)

	named, err := request.New("july", july.Opened.Request().Files()...)
	o.must(err)
	o.entry(o.Submit(o.ctx, named.Marshal()))
	o.settle()
	o.hasPaid(200)
}
