package txcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
)

const (
	lowFees  = "which covers the fee of"
	newPayee = "posnet: note: the chain has never seen"
)

// saysTimes runs a command that must succeed, and counts a text in its output.
func (o *office) saysTimes(line, text string, want int) {
	o.t.Helper()
	if out := o.tx(0, line); strings.Count(out, text) != want {
		o.t.Errorf("%s does not say %q %d times:\n%s", line, text, want, out)
	}
}

func TestAPayerIsWarnedWhileItsPOSStillCoverFees(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const euro = "transfer @bank 1 --asset " + httpapitest.Euro + " --key-file @worker"
	o.tx(0, euro+" --once a --out @a", "has only 0 POS for the fee of 0.002 POS")

	o.tx(0, "transfer @worker 2.002 --asset POS --key-file @bank --wait")
	o.saysTimes(euro+" --wait", lowFees, 0)
	o.tx(0, euro+" --wait", "has 1.998 POS, "+lowFees+" 999 more payments")
	o.saysTimes("show @a", lowFees, 1)
	o.tx(0, "transfer @bank 1.5 --asset POS --key-file @worker --wait", lowFees+" 497 more payments")

	o.write("run.csv", strings.Repeat(fmt.Sprintf("%s,%s,0.01,%s\n", o.Worker.Address, o.Bank.Address, httpapitest.Euro), 101))
	const run = "deal --parts @run.csv --once may --key-file @worker" + equalWages
	for _, line := range []string{run + " --dry-run", run + " --out @run --whole", "show @run", run} {
		o.saysTimes(line, lowFees, 1)
	}
	o.saysTimes("transfer @bank all --asset POS --key-file @worker --wait", lowFees, 0)
}

func TestAPayeeThatTheChainHasNeverSeenGetsANote(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	stray := chain.Address(httpapitest.Key(99).Public())
	o.write("run.csv", fmt.Sprintf("%[1]s,%[2]s,1,%[4]s\n%[1]s,%[3]s,1,POS\n", o.Bank.Address, o.Worker.Address, stray, httpapitest.Euro))
	const run = "deal --parts @run.csv --once may --key-file @bank --allow-no-memo"

	for _, line := range []string{
		fmt.Sprintf("transfer %s 1 --asset %s --once a --for @acme --key-file @alice --out @a", stray, httpapitest.Euro),
		"show @a",
		run + " --dry-run",
		run + " --out @run --whole",
		"show @run",
		fmt.Sprintf("transfer %s 1 --asset POS --key-file @bank --wait", stray),
	} {
		o.saysTimes(line, fmt.Sprintf("%s the payee %s.", newPayee, stray), 1)
	}

	// Carol has spent all her POS, and the worker has only euros.
	o.saysTimes("faucet @carol 1 --key-file @bank --wait", newPayee, 0)
	o.tx(0, "transfer @bank all --asset POS --key-file @carol --wait")
	for _, known := range []string{stray.String(), "@carol", "@worker"} {
		o.saysTimes("transfer "+known+" 1 --asset POS --key-file @bank --wait", newPayee, 0)
	}
}

func TestAPayeeIsNotCalledUnseenWithoutAProof(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.URL.Query().Get("proof") == "true" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		forward.ServeHTTP(w, r)
	})

	line := "transfer @carol 1 --asset POS --key-file @bank --once a --out @"
	o.saysTimes(line+"a", newPayee, 0)
	o.saysTimes(line+"b", "has no POS and has never held an asset", 1)
}

func TestWithoutFeesAnAccountWithoutPOSCancels(t *testing.T) {
	t.Parallel()
	o := newOffice(t, func(g *chain.Genesis) { g.Params.MinFee = 0 })
	const euro = "transfer @bank 1 --asset " + httpapitest.Euro + " --key-file @worker"

	o.saysTimes(euro+" --once a --out @a", "the fee of", 0)
	o.tx(0, "cancel a --ticket --key-file @worker --wait", "cancellation")
	o.tx(1, "approve @a --wait", "cancelled")

	o.write("run.csv", strings.Repeat(fmt.Sprintf("%s,%s,0.01,%s\n", o.Worker.Address, o.Bank.Address, httpapitest.Euro), 101))
	o.tx(0, "deal --parts @run.csv --once may --key-file @worker --out @run --whole"+equalWages)
	o.tx(0, "cancel @run --key-file @worker --out @stop", "uses up the name")
	o.tx(0, "approve @stop --wait", "final")
	o.tx(1, "approve @run --wait", "cancelled")
	o.hasEuros(o.Worker.Address, "70.00")

	o.tx(0, euro+" --once b --wait=false", "cannot cancel this payment once a node holds it")
}

func TestAFileShowsItsApproversWhatWillGoWrong(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const by, euro = " --for @acme --key-file @alice", " --asset " + httpapitest.Euro
	o.solo.Issue(o.Bank.Key, "CLUB", 0, chain.ControlAllowlist)

	for i, c := range []struct{ propose, warning string }{
		{"transfer @mill 1" + euro, "the payee " + o.Mill.Address.String() + " is frozen"},
		{"transfer @bob 1 --asset POS", "the payee " + o.Bob.Address.String() + " is a signing key of " + o.Acme.Address.String()},
		{"transfer @worker 900" + euro, "has only 829.50"},
		{"keys @alice @bob @worker --need 1", "a payment needs from 2 to 1"},
		{"transfer @worker 1 --asset CLUB.13.0", "the payee " + o.Worker.Address.String() + " is frozen"},
	} {
		o.saysTimes(fmt.Sprintf("%s --once n%d --out @%[2]d", c.propose, i)+by, c.warning, 1)
		o.saysTimes(fmt.Sprintf("show @%d", i), c.warning, 1)
	}
	o.tx(0, "show @3", "joins        "+o.Worker.Address.String(), "leaves       "+o.Carol.Address.String(), "until now    2 of 3")
	o.saysTimes("approve @0 --for @acme --key-file @alice", "is frozen", 1)
}
