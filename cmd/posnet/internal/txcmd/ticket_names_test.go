package txcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
)

// clerk has a key of its own without funds, which may also sign for the faucet's account.
type clerk struct {
	t                      *testing.T
	solo                   *httpapitest.Solo
	node, box, key, faucet string
}

func newClerk(t *testing.T) *clerk {
	t.Helper()
	c := &clerk{t: t, box: t.TempDir(), key: filepath.Join(t.TempDir(), "clerk.pem")}
	c.solo, c.node, c.faucet = clitest.Served(t)
	c.solo.UpgradeToVersion4()

	exits(t, 0, "keys", "generate", "--out", c.key)
	c.asOwner("keys", c.faucet, c.key, "--need", "1", "--admin", "1")
	return c
}

func (c *clerk) asOwner(args ...string) {
	c.t.Helper()
	exits(c.t, 0, append([]string{"tx", "--key-file", c.faucet, "--node", c.node, "--outbox", c.t.TempDir()}, args...)...)
	c.solo.Forge()
}

func (c *clerk) tx(code int, args ...string) string {
	c.t.Helper()
	return exits(c.t, code, c.command(args)...)
}

func (c *clerk) fails(says string, args ...string) {
	c.t.Helper()
	fails(c.t, says, c.command(args)...)
}

func (c *clerk) pay(code int, amount, name string, flags ...string) string {
	c.t.Helper()
	return c.tx(code, c.transfer(amount, name, flags)...)
}

func (c *clerk) failsToPay(says, amount, name string, flags ...string) {
	c.t.Helper()
	c.fails(says, c.transfer(amount, name, flags)...)
}

func (c *clerk) command(args []string) []string {
	return append([]string{"tx", "--key-file", c.key, "--node", c.node, "--outbox", c.box}, args...)
}

func (c *clerk) transfer(amount, name string, flags []string) []string {
	return append([]string{"transfer", c.solo.Spare.String(), amount, "--once", name}, flags...)
}

func TestAKeyDoesNotPayANameWithAndWithoutFor(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	c.failsToPay("insufficient_balance", "7", "refused")
	c.pay(0, "7", "refused", "--for", c.faucet)
	c.asOwner("transfer", c.key, "100")
	c.pay(3, "7", "refused")
	c.tx(0, "resume", "refused")

	c.pay(0, "7", "company", "--for", c.faucet)
	c.pay(3, "7", "company")
	c.fails("only the sender", "cancel", "company", "--ticket")
	c.tx(0, "resume", "company")

	c.failsToPay("insufficient_balance", "200", "large")
	c.pay(0, "200", "large", "--for", c.faucet)
	c.tx(0, "cancel", "large", "--for", c.faucet)

	c.pay(0, "7", "own")
	c.failsToPay("leave --for out", "7", "own", "--for", c.faucet)
}

func TestResumeDoesNotSendAPaymentThatWasCorrected(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	c.failsToPay("insufficient_balance", "90", "sent")
	c.failsToPay("insufficient_balance", "9", "sent")
	c.failsToPay("insufficient_balance", "80", "filed")
	c.pay(0, "8", "filed", "--out", filepath.Join(t.TempDir(), "filed.json"))
	c.asOwner("transfer", c.key, "200")

	clitest.Shows(t, c.tx(0, "resume", "sent"), " 9 POS")
	c.tx(3, "resume", "filed")
}

func TestCancelWithTicketDoesNotTakeAnIDForAName(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	_, rest, _ := strings.Cut(c.pay(0, "7", "rent", "--for", c.faucet), "transaction")

	c.tx(0, "cancel", strings.Fields(rest)[0], "--ticket", "--for", c.faucet)
	c.solo.Forge()
	c.fails("cancelled", "resume", "rent")
}

func TestANameOfALibraryGetsNoTicket(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	for _, file := range []string{"rent", "posnet-tx-1"} {
		if err := os.WriteFile(filepath.Join(c.box, file), []byte("signed"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	c.pay(3, "7", "rent", "--for", c.faucet, "--out", filepath.Join(t.TempDir(), "rent.json"))
	c.tx(3, "cancel", "rent", "--ticket", "--for", c.faucet)
}

func TestTheNameOfAPayrollDoesNotLookUnused(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	rows, file := filepath.Join(t.TempDir(), "wages.csv"), filepath.Join(t.TempDir(), "wages.json")
	if err := os.WriteFile(rows, []byte("to,amount,asset\n"+c.solo.Spare.String()+",7,POS\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.tx(0, "deal", "--parts", rows, "--allow-no-memo", "--once", "wages", "--for", c.faucet, "--out", file)
	c.tx(3, "resume", "wages")
	c.pay(3, "7", "wages", "--for", c.faucet)
	c.asOwner("approve", file)

	c.tx(0, "resume", "wages")
	c.failsToPay("was used for a payroll", "7", "wages", "--for", c.faucet)
	c.pay(3, "7", "wages")

	c.box = t.TempDir()
	c.fails("cannot be cancelled", "cancel", "wages", "--for", c.faucet)
	c.fails("cannot be cancelled", "cancel", "wages", "--for", c.faucet, "--ticket")
}
