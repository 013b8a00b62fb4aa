package withnode_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// optedIn is a custom outbox that implies tickets.
type optedIn struct{ client.Outbox }

func (optedIn) ImpliesTickets(context.Context) (bool, error) { return true, nil }

func isMarked(box client.DirOutbox) bool {
	info, err := os.Stat(filepath.Join(string(box), ".tickets"))
	return err == nil && info.Size() == 0
}

func TestOnlyANewOutboxImpliesTickets(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	volume := t.TempDir()
	for _, name := range []string{"lost+found", ".snapshot"} {
		expectError(t, os.Mkdir(filepath.Join(volume, name), 0o700), nil)
	}

	for name, c := range map[string]struct {
		box     client.Outbox
		implies bool
	}{
		"absent":   {o.newOutbox(), true},
		"empty":    {client.DirOutbox(t.TempDir()), true},
		"a volume": {client.DirOutbox(volume), true},
		"existing": {o.oldOutbox(), false},
		"custom":   {&table{rows: map[string][]byte{}}, false},
		"opted in": {optedIn{&table{rows: map[string][]byte{}}}, true},
	} {
		for _, name := range []string{name + " 1", name + " 2"} {
			tx := must(o.net.Node().Transaction(t.Context(), must(o.pay(name, c.box)).ID)).Tx
			if chain.IsTicket(tx.Nonce) != c.implies || tx.Fee != 1000 {
				t.Errorf("%s has the nonce %d and the fee %d", name, tx.Nonce, tx.Fee)
			}
		}
		if dir, ok := c.box.(client.DirOutbox); ok && isMarked(dir) != c.implies {
			t.Errorf("%s: the mark is %t, want %t", name, !c.implies, c.implies)
		}
	}
}

func TestTwoNewOutboxesPayOnceAndReturnEqualReceipts(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	first := must(o.pay("invoice", o.newOutbox()))
	second := must(o.pay("invoice", o.newOutbox()))
	if *first != *second {
		t.Errorf("got %+v and then %+v", first, second)
	}
	o.expectPaid(wage.Amount)
}

func TestAnOutboxThatBeganBeforeVersion3ImpliesTicketsForLaterNames(t *testing.T) {
	t.Parallel()
	o := officeOn(t, httpapitest.New(t))
	box := o.newOutbox()
	before := must(o.pay("before", box))
	if reads := o.ticketReads.Load(); reads != 0 || !isMarked(box) {
		t.Errorf("got %d reads of tickets and the mark %t, want none and a mark", reads, isMarked(box))
	}

	o.solo.Upgrade()
	receipt, err := o.pay("before", box)
	expectReceipt(t, receipt, err, before.ID)
	if got := o.nonceOf(must(o.pay("after", box))); got != o.ticket("after") {
		t.Errorf("the nonce is %d, want the ticket", got)
	}
}

func TestATransferToItselfIsNoCancellationInANewOutbox(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.net.Pay(t.Context(), o.solo.Faucet, "ping", client.Payment{To: o.from, Amount: 1}, o.newOutbox()))
	if got := o.lookup("ping").Status; got != client.StatusUnused {
		t.Errorf("the name is %s, want unused", got)
	}
}
