package txcmd_test

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestResumeTakesTheNameOfOnce(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	c.failsToPay("insufficient_balance", "7", "refused")
	c.pay(0, "7", "rent", "--for", c.faucet)
	c.solo.Forge()

	c.fails("insufficient_balance", "resume", "--once", "refused", "--wait")
	c.fails("insufficient_balance", "resume", "rent", "--once", "refused")
	c.fails("has not paid", "resume", "--once", "misspelt")
	clitest.Shows(t, c.tx(0, "resume", "--once", "rent"), "rent", "final")
	c.fails("--once is empty", "resume", "--once", "")
}

func TestResumeRaisesTheFeeOfATicket(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "transfer @worker 5 --asset POS --once rent --key-file @bank --outbox @box --wait=false", "0.001 POS")
	o.tx(0, "resume --fee 0.01 --wait --key-file @bank --outbox @box", "final", "0.01 POS")
	o.tx(0, "resume rent --fee 0.02 --key-file @bank --outbox @box", "final", "0.01 POS")

	o.solo.Forge()
	clitest.Shows(t, exits(t, 0, "query", "account", o.Worker.Address.String(), "--node", o.node), " 5 POS")
}

func TestResumeGivesATicketTheMinimumFee(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(1, "transfer @worker 5 --asset POS --once rent --fee 0.0001 --key-file @bank --outbox @box", "fee_too_low")
	o.tx(1, "resume rent --outbox @box", "fee_too_low")
	o.tx(0, "resume rent --wait --key-file @bank --outbox @box", "final", "0.001 POS")
}

func TestResumeKeepsATicketWhoseFeeItCannotRaise(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	c.pay(0, "7", "rent", "--for", c.faucet, "--fee", "0.1")

	clitest.Shows(t, c.tx(0, "resume", "--fee", "0.5"), "0.1 POS") // the key signs for another account
	clitest.Shows(t, c.tx(0, "resume", "--fee", "5000", "--for", c.faucet), "stays 0.1 POS")
	clitest.Shows(t, c.tx(0, "resume", "--fee", "0.101", "--for", c.faucet), "at least 0.11 POS", "0.1 POS")
}

func TestResumeDoesNotOutbidACancellationFromAnotherMachine(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	c.pay(0, "7", "rent", "--for", c.faucet)
	c.tx(0, "cancel", "rent", "--for", c.faucet, "--outbox", t.TempDir())

	clitest.Shows(t, c.tx(0, "resume", "rent", "--fee", "0.5", "--for", c.faucet), "0.002 POS")
	c.solo.Forge()
	c.fails("cancelled", "resume", "rent")
}
