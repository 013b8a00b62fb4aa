package withnode_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

func TestLookupSaysWhatHasBecomeOfAName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	final := func(status client.Status, name string, tx *chain.Tx) client.NameState {
		id := o.commit(tx)
		block := must(o.net.Node().Block(t.Context(), "latest"))
		return client.NameState{Status: status, Name: name, ID: id, Height: block.Height, Time: block.Time.Time}
	}

	pruned := final(client.StatusUnknown, "pruned", o.payment("pruned", 1))
	pruned.Time = time.Time{}
	o.solo.Prune(o.solo.Forge())
	o.commit(o.cancellation("both"))
	states := map[string]client.NameState{
		"unused":    {Status: client.StatusUnused, Name: "unused"},
		"pruned":    pruned,
		"paid":      final(client.StatusPaid, "paid", o.payment("paid", 1)),
		"wages":     final(client.StatusPaid, "wages#1", o.payment("wages#1", 1)),
		"both":      final(client.StatusPaid, "both#1", o.payment("both#1", 1)),
		"withdrawn": final(client.StatusCancelled, "withdrawn", o.cancellation("withdrawn")),
		"waiting\r": {Status: client.StatusPending, Name: "waiting", ID: o.submit(o.payment("waiting", 1))},
	}

	for name, want := range states {
		if got := o.lookup(name); *got != want {
			t.Errorf("%q is %+v, want %+v", name, got, want)
		}
	}
	o.expectNothingSent()
}

func TestLookupPrefersPaidToUnknownToPendingToCancelled(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.payment("a", 1))
	o.commit(o.payment("b#1", 1))
	o.solo.Prune(o.solo.Forge())
	o.commit(o.payment("a#1", 1))
	o.commit(o.cancellation("c"))
	o.commit(o.cancellation("d"))
	o.commit(o.payment("d#1", 1))
	o.submit(o.payment("b", 1))
	o.submit(o.payment("c#1", 1))

	for name, want := range map[string]client.Status{
		"a": client.StatusPaid, "b": client.StatusUnknown, "c": client.StatusPending, "d ": client.StatusPaid,
	} {
		if got := o.lookup(name); got.Status != want {
			t.Errorf("%q is %+v, want %s", name, got, want)
		}
	}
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

func TestLookupCallsARunPaidOnlyIfItsLastDealIs(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, name := range []string{"one deal", "half#1", "whole#1", "whole#2", "stopped#1", "running#1"} {
		o.commitDeal(name, chain.MaxParts)
	}
	o.commitDeal("whole#3", 30)
	o.commitDeal("short#1", 30)
	o.commit(o.cancellation("stopped#2"))
	o.submit(o.payment("running#2", 1))

	for name, want := range map[string]client.Status{
		"one deal": client.StatusPaid, "whole": client.StatusPaid, "short": client.StatusPaid, "half#1": client.StatusPaid,
		"half": client.StatusPartlyPaid, "half\r": client.StatusPartlyPaid,
		"stopped": client.StatusPartlyPaid, "running": client.StatusPartlyPaid, "one deal#1": client.StatusUnused,
	} {
		if got := o.lookup(name); got.Status != want {
			t.Errorf("%q is %+v, want %s", name, got, want)
		}
	}
}
