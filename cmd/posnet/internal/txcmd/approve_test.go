package txcmd_test

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/approval"
)

const (
	invoice  = "transfer @worker 5 --asset EURB.3.0 --once invoice --for @acme --key-file @alice"
	exchange = "deal --part @bank,@mill,1,POS --part @mill,@bank,5,BOLT.4.0 --key-file @bank"
)

func (o *office) read(name string) *approval.File {
	o.t.Helper()
	text, err := os.ReadFile(filepath.Join(o.dir, name))
	o.must(err)
	file, err := approval.Parse(text)
	o.must(err)
	return file
}

func TestShowPrintsWhatIsSignedAndEscapesMemos(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	hostile := hex.EncodeToString([]byte("\x1b[2J\nstatus\tfinal\u202e\xff"))

	var got strings.Builder
	for i, line := range []string{
		exchange + " --part @bank,@worker,2,POS,wage --memo-hex " + hostile,
		"issue GOLD --decimals 3 --limit 50 --control allowlist --key-file @bank",
		"keys @alice @bob --need 1 --fee-from @bank --key-file @mill",
		"freeze @worker --asset EURB.3.0 --key-file @bank",
		"unfreeze @mill --asset EURB.3.0 --key-file @bank",
		"take @mill 1.5 --asset EURB.3.0 --key-file @bank",
		"transfer @mill 1 --asset POS --for @acme --key-file @alice",
	} {
		name := string(rune('a' + i))
		o.tx(0, line+" --valid-until 500 --once "+name+" --out @"+name)
		shown, _, _ := strings.Cut(o.tx(0, "show @"+name), "\nnext ") // its quotes depend on the system
		got.WriteString("$ posnet tx " + line + "\n" + shown + "\n")
	}

	golden.Check(t, "testdata/show.txt", got.String())
	o.tx(0, "show @a -o json", hostile)
	if strings.ContainsAny(got.String(), "\x1b\u202e") || o.puts.Load() != 0 {
		t.Error("want no control characters, and nothing sent")
	}
}

func TestTwoOfThreePayANameOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(1, invoice, "does not suffice")
	o.tx(0, invoice+" --out @a")
	o.tx(1, invoice+" --out @a", "never overwritten")
	o.tx(0, invoice+" --out @b --valid-until 500")

	o.tx(3, "approve @a --for @acme --key-file @alice --wait", "not sent yet")
	o.tx(1, "approve @a --key-file @acme", "has replaced its keys")
	o.tx(1, "approve @a --for @bob --key-file @bob", "add --for")
	o.tx(0, "approve @a --for @acme --key-file @bob --wait", "final")
	o.tx(0, "approve @b --for @acme --key-file @carol --wait", "final", "name used by")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestAKeyApprovesForTheOnlyAccountThatListsIt(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a")
	o.tx(1, "approve @a --key-file @mill", "no account that must lists the key")
	o.tx(0, "approve @a --key-file @bob --once invoice --outbox @box --wait", "(bob) for "+o.Acme.Address.String(), "final")
	o.hasEuros(o.Worker.Address, "75.00")

	// Bob now also signs for the mill.
	o.tx(0, "keys @bob @mill --need 1 --admin 1 --key-file @mill --wait")
	o.tx(0, "deal --part @acme,@mill,1,POS --part @mill,@acme,1,BOLT.4.0 --once b --for @acme --key-file @alice --out @b", "--for")
	o.tx(1, "approve @b --key-file @bob", "add --for", o.Acme.Address.String()+", "+o.Mill.Address.String())
	if approvals := len(o.read("b").Approvals); approvals != 1 {
		t.Errorf("the file has %d approvals, want Alice's alone", approvals)
	}
}

func TestAFileIsValidForAWeekOrForAnHourIfAnotherAccountGives(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]time.Duration{invoice: 7 * 24 * time.Hour, exchange + " --once x": time.Hour} {
		o := newOffice(t)
		o.tx(0, line+" --out @a")
		got := time.Until(time.UnixMilli(int64(o.read("a").Tx.ValidUntil)))
		if got.Round(time.Hour) != want {
			t.Errorf("%s is valid for %s, want %s", line, got, want)
		}
	}
}

func TestTheOtherSideOfAnExchangeGivesOnceAndNotForLong(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(1, exchange+" --out @a", "needs --once")
	o.tx(0, exchange+" --memo trade --once a --out @a --valid-until 3h")
	o.tx(0, exchange+" --memo trade --once b --out @b")

	const asMill = " --key-file @mill --once trade --wait"
	o.tx(1, "approve @a"+asMill, "--valid-until")
	o.tx(0, "approve @a --valid-until 4h"+asMill, "final")
	o.tx(1, "approve @b --outbox @laptop"+asMill, "already paid")

	o.tx(1, "cancel @b --key-file @mill", "only the sender")
	o.tx(0, "cancel @b --key-file @bank --wait", "cancelled")
	o.tx(1, "approve @b --key-file @mill --wait", "was cancelled")
}

func TestAPartnersNameIsRefusedUnlessTheChainEnforcesIt(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, exchange+" --memo other --once a --out @memo")
	o.tx(0, exchange+" --memo trade --once b --out @again --again @bank,trade")
	o.tx(0, exchange+" --memo trade --once c --out @nameless")
	o.dropField("nameless")
	for file, reason := range map[string]string{
		"memo": `has the memo "other"`, "again": "pays its invoice again", "nameless": "up to 0.11.0",
	} {
		o.tx(1, "approve @"+file+" --key-file @mill --once trade", "nothing was signed", reason, "leave --once out")
	}

	o.tx(0, exchange+" --once trade --out @named") // without a memo, the sender's name is the invoice
	o.tx(0, "approve @named --key-file @mill --once Trade", "final")
}

func TestAPartnersNameIsKeptForItsDelivery(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const asMill = " --key-file @mill --once trade --outbox @box --wait"
	o.tx(0, exchange+" --memo trade --once a --out @a")
	o.tx(0, "deal --part @bank,@mill,1,POS --part @mill,@worker,1,POS --key-file @bank --memo trade --once b --out @b")

	o.tx(0, "approve @a"+asMill, "final")
	o.tx(0, "approve @a"+asMill, "final")
	o.tx(1, "approve @b"+asMill, "given to another transaction")
	o.tx(1, "transfer @bank 1 --asset POS --memo note"+asMill, "given to another transaction")
	o.nameIs("mill", "trade", "box", `"status": "paid"`)
	o.tx(0, "resume trade --outbox @box", "final")

	o = o.afterLoss()
	o.tx(0, "lost @mill --repeat --wait --outbox @box", "trade", "paid")
}

func TestAPartnersNameMustBeUnusedByItsOwnAccount(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const asMill = " --key-file @mill --outbox @laptop"
	for name, line := range map[string]string{
		"paid":      "transfer @bank 1 --asset POS --memo note --once paid --wait",
		"cancelled": "cancel cancelled --ticket --wait",
	} {
		o.tx(0, line+asMill)
		o.tx(0, exchange+" --memo "+name+" --once for-"+name+" --out @"+name+".json")
		approve := "approve @" + name + ".json --once " + name
		o.tx(1, approve+" --key-file @mill --outbox @box", "nothing was signed", `its status is "`+name+`"`)
		o.tx(1, approve+asMill, "given to another transaction")
	}
}

func TestTheApprovalOfAReplacedKeyIsDropped(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a")
	o.tx(0, "keys @bob @carol --need 2 --for @acme --key-file @bob --out @keys", "one lost key would be final")
	o.tx(0, "approve @keys --for @acme --key-file @carol --wait")

	o.tx(0, "show @a", "void")
	o.tx(0, "approve @a --for @acme --key-file @bob", "is dropped", "incomplete")
	o.tx(0, "approve @a --for @acme --key-file @carol --wait", "final")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestAnExpiredFileIsPaidAgainUnderItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a --valid-until 12")
	o.solo.Forge()
	o.solo.Forge()
	o.tx(4, "approve @a --for @acme --key-file @bob --wait", "same --once name")
}

func TestASignerCommandApprovesAFile(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the command needs sh")
	}
	o := newOffice(t)
	o.tx(0, invoice+" --out @a --valid-until 500")
	o.tx(0, invoice+" --out @b --valid-until 500 --key-file @bob")
	o.write("signature", string(o.read("b").Approvals[0].Signature[:]))

	const approve = "approve @a --for @acme --signer-command cat<'@signature' --wait --signer "
	o.tx(1, approve+o.Carol.Address.String(), "signature is not valid")
	o.tx(0, approve+o.Bob.Address.String(), "signing for "+o.Acme.Address.String(), "final")
	o.hasEuros(o.Worker.Address, "75.00")
}
