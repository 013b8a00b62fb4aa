package txcmd_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// afterLoss returns the office after a recovery has undone all that it has paid. The keys and outboxes stay.
func (o *office) afterLoss() *office {
	o.t.Helper()
	next := newOffice(o.t)
	next.dir = o.dir
	first := next.solo.View().Height + 1
	next.solo.Losses = api.Losses{{Recovery: chain.Hash{1}, FirstHeight: first, EmptyUntil: first}}
	next.solo.Forge()
	return next
}

func TestLostPaymentsAreListedAndRepeatedOnlyWhenAsked(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "lost --outbox @box -o json", `"losses": []`, `"lost": []`)
	o.tx(0, "transfer @worker 5 --asset EURB.3.0 --once rent --memo May --key-file @bank --outbox @box --wait")
	o.tx(0, "cancel wrong --ticket --key-file @bank --outbox @box --wait")

	o = o.afterLoss()
	o.nameIs("bank", "rent", "box", `"status": "lost"`, `"firstLostHeight"`, "posnet tx lost")
	o.nameIs("bank", "wrong", "box", `"status": "lost"`, `"cancellation": true`)
	o.tx(0, "resume --outbox @box", "Before you pay more", "wrong, rent")
	o.saysNot(o.tx(0, "resume --outbox @box", "wrong, rent"), "Before you pay more")
	o.tx(0, "lost --outbox @box", "cancellation", "5.00 EURB.3.0", `"May"`, "without a name")
	o.tx(0, "lost @worker --outbox @box -o json", `"lost": []`)
	o.tx(1, "transfer @worker 5 --asset POS --once wrong --key-file @bank --outbox @box", "the cancellation is lost")
	if puts := o.puts.Load(); puts != 0 {
		t.Fatalf("%d transactions were sent", puts)
	}

	o.tx(0, "lost --repeat --wait --outbox @box -o json", `"outcome": "cancelled"`, `"outcome": "paid"`)
	o.tx(0, "lost --repeat --wait --outbox @box -o json", `"lost": []`)
	o.saysNot(o.tx(0, "resume --outbox @box"), "rent")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestALostNamelessCancellationIsRepeatedForBothTickets(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.solo.Forge() // in place of the block with which the recovered chain switches to version 4
	o.tx(0, "cancel wrong --ticket --key-file @bank --outbox @box --wait")

	o = o.afterLoss()
	o.saysNot(o.tx(0, "lost --repeat --wait --key-file @bank --outbox @box"), "is incomplete")
	o.usesUp(o.Bank.Address, "wrong", "wrong#1")
}

func TestALostPayrollIsRepeatedInOrder(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(chain.MaxParts+1, "")
	o.tx(0, payWages+" --outbox @box")

	o = o.afterLoss()
	o.nameIs("bank", "may", "box", `"status": "lost"`)
	o.tx(0, "lost --repeat --wait --outbox @box", "may#1", "may#2")
	o.nameIs("bank", "may", "box", `"status": "paid"`)
}

func TestALostFreezeIsRepeatedBeforeEarlierPayments(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @mill 1 --asset POS --once rent --key-file @bank --outbox @box --wait")
	o.tx(0, "freeze @worker --asset EURB.3.0 --once hold --key-file @bank --outbox @box --wait")

	o = o.afterLoss()
	o.tx(0, "resume --outbox @box", "hold, rent")
	o.nameIs("bank", "hold", "box", "it is not in effect")
	o.tx(0, "lost --repeat --wait --outbox @box", "freeze", "  final\n", "  paid\n")
	o.tx(0, "lost --outbox @box -o json", `"lost": []`)
}

func TestShowSaysWhatARecoveryHasUndone(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @mill 1 --asset POS --once rent --key-file @bank --outbox @box --out @rent.json")
	o.tx(0, "approve @rent.json --outbox @box --wait")
	o.tx(0, "transfer @mill 2 --asset POS --once wrong --key-file @bank --outbox @box --out @wrong.json")
	o.tx(0, "cancel wrong --ticket --key-file @bank --outbox @box --wait")

	o = o.afterLoss()
	o.tx(0, "show @rent.json --outbox @box", "the first lost height is", "posnet tx approve")
	o.saysNot(o.tx(0, "show @wrong.json --outbox @box", "undone the cancellation", "posnet tx cancel"), "posnet tx approve")

	o.tx(0, "lost --repeat --wait --outbox @box")
	o.saysNot(o.tx(0, "show @rent.json --outbox @box"), "first lost height")
}

func TestAPaymentInALostAssetIsNotSimplyRepeated(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	asset := fmt.Sprintf("LATE.%d.0", o.solo.View().Height+1)
	o.tx(0, "issue LATE --key-file @bank --outbox @box --wait", asset)
	o.tx(0, "transfer @mill 1 --asset "+asset+" --once rent --key-file @bank --outbox @box --wait")

	o = o.afterLoss()
	o.nameIs("bank", "rent", "box", `"status": "lost"`, "its asset may be lost too")
	o.tx(3, "transfer @mill 1 --asset "+asset+" --once rent --key-file @bank --outbox @box --wait", "the first lost height is")
}
