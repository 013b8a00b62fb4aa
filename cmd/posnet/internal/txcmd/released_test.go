package txcmd_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

// The commands of each release wrote these outboxes in an [office], whose later blocks are in blocks.txt. The outbox
// "tickets" was new, and "nonces" was made to look like one of 0.4.0. The paths in "tickets" were then cut down to their
// last element. Never change them.
const (
	release0100 = "testdata/0.10.0"
	release0110 = "testdata/0.11.0"
)

// newReleasedOffice has the outboxes of a release, and their chain. Its pool is empty, as after a restart of the node.
func newReleasedOffice(t *testing.T, release string) *office {
	t.Helper()
	o := newReleasedOfficeOfVersion3(t, release)
	o.solo.UpgradeToVersion4()
	return o
}

func newReleasedOfficeOfVersion3(t *testing.T, release string) *office {
	t.Helper()
	o := newOfficeOfVersion3(t)
	o.must(os.CopyFS(o.dir, os.DirFS(release)))
	blocks, err := os.ReadFile(filepath.Join(release, "blocks.txt"))
	o.must(err)
	o.solo.ForgeStored(blocks)
	return o
}

// workerHasPOS checks a balance after all pending transactions.
func (o *office) workerHasPOS(want int) {
	o.t.Helper()
	o.solo.Forge()
	out := exits(o.t, 0, "query", "account", o.Worker.Address.String(), "--node", o.node)
	clitest.Shows(o.t, out, fmt.Sprintf(" %d POS", want))
}

func TestTheNamesInTheOutboxesOfReleasesKeepTheirTransactions(t *testing.T) {
	t.Parallel()
	const paidBefore = 10 // POS
	for title, c := range map[string]struct {
		release            string
		outbox, name, memo string
		amount, paysNow    int
		exit               int
		says               []string
	}{
		"paid with a ticket": {
			release: release0100, outbox: "tickets", name: "paid", amount: 1, memo: "invoice-1",
			says: []string{"final", "87cadff671afed75b8c15743d046d67a4285a6c1f255ca6042ba68165b516418"},
		},
		"cancelled with a ticket": {
			release: release0100, outbox: "tickets", name: "cancelled", amount: 2, memo: "invoice-2", exit: 1,
			says: []string{"was cancelled"},
		},
		"pending with a ticket": {
			release: release0100, outbox: "tickets", name: "pending", amount: 4, memo: "invoice-3", paysNow: 4,
			says: []string{"final", "69bc4de23caa03c3ee788a6e46e98876ef11e2a43809bdcb7c60a338da9ad198"},
		},
		"paid with a byte order mark": {
			release: release0100, outbox: "tickets", name: "\ufeffmarked", amount: 8, memo: "invoice-4",
			says: []string{"final", "d48d2b20a206a98c70053b077bdbbd4acf2ffb286c4595acab3ea8c4f632fd13"},
		},
		"paid with a byte order mark, and repeated without it": {
			release: release0100, outbox: "tickets", name: "marked", amount: 8, memo: "invoice-4", exit: 3,
			says: []string{"exactly that spelling"},
		},
		"paid with an ordinary nonce": {
			release: release0100, outbox: "nonces", name: "n-paid", amount: 1, memo: "invoice-1",
			says: []string{"final", "db4f19e01cc0e8fcd11fcbc9158496513967a9427ca1dd3239f226bb90d59f18"},
		},
		"cancelled with an ordinary nonce": {
			release: release0100, outbox: "nonces", name: "n-cancelled", amount: 2, memo: "invoice-2", exit: 1,
			says: []string{"was cancelled"},
		},
		"pending with an ordinary nonce": {
			release: release0100, outbox: "nonces", name: "n-pending", amount: 4, memo: "invoice-3", paysNow: 4,
			says: []string{"final", "c46ea945ba0f1a07653fd8ad17011e9462e3445f43a07cc2bbdd403e7826b3ba"},
		},
		"paid by 0.11.0": {
			release: release0110, outbox: "tickets", name: "paid", amount: 1, memo: "invoice-1",
			says: []string{"final", "01ffc05b64d962f350376cabc34d7c99fcbdcad00234dff697c8ac0a6e3ebbb6"},
		},
		"cancelled by 0.11.0": {
			release: release0110, outbox: "tickets", name: "cancelled", amount: 2, memo: "invoice-2", exit: 1,
			says: []string{"was cancelled"},
		},
		"left pending by 0.11.0": {
			release: release0110, outbox: "tickets", name: "pending", amount: 4, memo: "invoice-3", paysNow: 4,
			says: []string{"final", "f073fde23c373d799587ee83ba671a30c01f7fff993cdc42c1a9490684a143dc"},
		},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			line := fmt.Sprintf("transfer @worker %d --asset POS --memo %s --once %s --outbox @%s --key-file @bank --wait",
				c.amount, c.memo, c.name, c.outbox)
			for _, o := range []*office{newReleasedOfficeOfVersion3(t, c.release), newReleasedOffice(t, c.release)} {
				o.tx(c.exit, line, c.says...)
				o.workerHasPOS(paidBefore + c.paysNow)
			}
		})
	}
}

func TestResumeFindsWhatRelease0100HasLeftUnfinished(t *testing.T) {
	t.Parallel()
	o := newReleasedOffice(t, release0100)
	o.tx(0, "resume --outbox @nonces --wait", "n-pending", "final")
	o.tx(0, "resume --outbox @tickets --wait", "may#2", "pending", "final",
		"waiting.json", "incomplete", "f0372cbba8e5eb4051a8db8dc6f602a6f32c4751d5f3a2769518cc4eaa3cd38f")
	o.workerHasPOS(18)
	o.hasEuros(o.Worker.Address, "171.00")
}

func TestResumeFindsWhatRelease0110HasLeftUnfinished(t *testing.T) {
	t.Parallel()
	o := newReleasedOffice(t, release0110)
	o.tx(0, "resume --outbox @tickets --wait", "may#2", "pending", "final",
		"waiting.json", "incomplete", "a906577ad6cd9a4bdb9f5d562ee44403ee0f4218229d5098f3ac1543eb91e0a0")
	o.workerHasPOS(14)
	o.hasEuros(o.Worker.Address, "171.00")
}

func TestAHalfPaidRunInTheOutboxOfAReleaseIsFinished(t *testing.T) {
	t.Parallel()
	for release, secondDeal := range map[string]string{
		release0100: "de8d704a74f675f5a74ed9f72b1603960ac97adc46e012bd7ceb4a12ede505c7",
		release0110: "ae65977b72685ed88501bcae18f268b83a9dae4ff2dcb9386cebd8987476c2af",
	} {
		o := newReleasedOffice(t, release)
		o.hasEuros(o.Worker.Address, "170.00")

		var rows strings.Builder
		for row := range 101 {
			fmt.Fprintf(&rows, "%s,1,EURB.3.0,row %d\n", o.Worker.Address, row+1)
		}
		o.write("wages.csv", "to,amount,asset,memo\n"+rows.String())
		o.tx(0, payWages+" --outbox @tickets -o json", `"paidRows": 101`, secondDeal)
		o.hasEuros(o.Worker.Address, "171.00")
	}
}

func TestAPaidRunInTheOutboxOfRelease0110IsNotPaidAgain(t *testing.T) {
	t.Parallel()
	o := newReleasedOffice(t, release0110)
	o.write("april.csv", fmt.Sprintf("to,amount,asset,memo\n%[1]s,4,POS,invoice-4\n%[1]s,5,POS,invoice-5\n", o.Worker.Address))
	o.tx(0, "deal --parts @april.csv --once april --outbox @tickets --key-file @bank -o json", `"paidRows": 2`, `"paidNow": 0`)
	o.workerHasPOS(10)
}

func TestVersion3FinishesWhatHasBegunAndRefusesANewName(t *testing.T) {
	t.Parallel()
	o := newReleasedOfficeOfVersion3(t, release0110)
	o.wages(2, "")
	const pay = "transfer @worker 1 --asset POS --key-file @bank --outbox @tickets --once new"
	for _, line := range []string{pay, pay + " --out @new.json", strings.Replace(payWages, "may", "new", 1)} {
		o.tx(1, line, "nothing was signed", "--upgrade 4@HEIGHT")
	}

	o.tx(0, "resume --outbox @tickets --wait", "may#2", "final")
	o.tx(0, "cancel new --ticket --key-file @bank", "cancelled")
	o.usesUp(o.Bank.Address, "new", "new#1")
	o.nameIs("bank", "new", "none", `"status": "cancelled"`)
}

func TestAHalfPaidRunOfRelease0110IsCancelledByItsNextDeal(t *testing.T) {
	t.Parallel()
	for _, o := range []*office{newReleasedOfficeOfVersion3(t, release0110), newReleasedOffice(t, release0110)} {
		o.nameIs("bank", "may", "none", `"status": "unknown"`, `cancel the name \"may#2\"`, `"paidRows": 100`)
		o.tx(1, "cancel may --key-file @bank", `cancel the name "may#2"`)
		o.tx(3, "resume may --for @bank", "100 rows are paid")

		o.saysNot(o.tx(0, "cancel may#2 --key-file @bank", "cancelled"), "warning")
		o.tx(1, "resume may#2 --outbox @tickets", "was cancelled")
		o.tx(1, "cancel may --key-file @bank", "partly paid, and cannot be cancelled")
		o.hasEuros(o.Worker.Address, "170.00")
	}
}
