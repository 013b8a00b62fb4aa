package withnode_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

func TestLookupSaysWhatHasBecomeOfAName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	final := func(status client.Status, name string, tx *chain.Tx) client.NameState {
		id := o.commit(tx)
		block := must(o.net.Node().Block(t.Context(), "latest"))
		return client.NameState{Status: status, Name: name, ID: id, Height: block.Height, Time: block.Time.Time}
	}

	nameless := final(client.StatusUnknown, "pruned, nameless", o.payment("pruned, nameless", 1))
	nameless.Time, nameless.Reason = time.Time{}, (&client.UnreadableTicketError{ID: nameless.ID, Height: nameless.Height}).Error()
	pruned := final(client.StatusPaid, "pruned", o.named("pruned", 1))
	pruned.Time = time.Time{}
	o.solo.Prune(o.solo.Forge())

	o.commit(o.cancellation("old run"))
	oldRun := final(client.StatusUnknown, "old run#1", o.payment("old run#1", 1))
	oldRun.Reason = settlement.ErrNamelessRun.Error()

	o.commit(o.run("whole", 2)[0])
	o.commit(o.run("stopped", 2)[0])
	stop := o.cancellation("stopped")
	o.name("stopped").SetCancellation(stop)
	stopped := final(client.StatusPartlyPaid, "stopped", stop)
	stopped.Stopped = true

	states := map[string]client.NameState{
		"unused":           {Status: client.StatusUnused, Name: "unused"},
		"pruned, nameless": nameless,
		"pruned":           pruned,
		"old run":          oldRun,
		"stopped":          stopped,
		"paid":             final(client.StatusPaid, "paid", o.named("paid", 1)),
		"nameless\r":       final(client.StatusPaid, "nameless\r", o.payment("nameless\r", 1)),
		"half":             final(client.StatusPartlyPaid, "half", o.run("half", 2)[1]),
		"whole":            final(client.StatusPaid, "whole", o.run("whole", 2)[1]),
		"withdrawn":        final(client.StatusCancelled, "withdrawn#1", o.cancellation("withdrawn#1")),
		"waiting":          {Status: client.StatusPending, Name: "waiting", ID: o.submit(o.named("waiting", 1))},
	}

	for name, want := range states {
		if got := o.lookup(name); *got != want {
			t.Errorf("%q is %+v, want %+v", name, got, want)
		}
	}
	o.expectNothingSent()
}

func TestLookupNeverCallsANameUnusedThatItCannotRead(t *testing.T) {
	t.Parallel()
	o := officeOn(t, httpapitest.New(t))
	if got := o.lookup("invoice").Status; got != client.StatusUnknown {
		t.Errorf("before version 3 the name is %s, want unknown", got)
	}

	o.solo.Upgrade()
	if state, err := o.net.Lookup(t.Context(), chain.Address{}, "invoice"); err == nil {
		t.Errorf("without an account, got %+v", state)
	}
	o.hideTickets.Store(true)
	if state, err := o.net.Lookup(t.Context(), o.from, "invoice"); err == nil {
		t.Errorf("without tickets, got %+v", state)
	}
}

// commitDeal makes a deal with a number of payments final.
func (o *office) commitDeal(name string, payments int) {
	parts := slices.Repeat([]chain.Part{{From: o.from, To: wage.To, Amount: 1}}, payments)
	tx := chain.Tx{Kind: chain.TxDeal, From: o.from, Nonce: o.ticket(name), Payload: chain.DealPayload(parts)}
	o.solo.Commit(o.solo.Approve(tx, httpapitest.Signer{Key: o.solo.Faucet}))
}

func TestATransactionThatANodeMayHaveIsPendingUntilItExpires(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	tx := o.named("wages", wage.Amount)
	tx.ValidUntil = o.solo.Tip() + 1
	o.answerSubmissions(o.withholding, refusing(chain.RefusedBalance))
	expectOnly(t, errorOf(o.net.Send(t.Context(), o.fileOf("wages", tx))), client.ErrOutcomeUnknown)

	for _, want := range []client.Status{client.StatusPending, client.StatusUnused} {
		if got := o.lookup("wages"); got.Status != want {
			t.Errorf("after block %d it is %+v, want %s", o.solo.Tip(), got, want)
		}
		o.solo.Forge()
	}
}
