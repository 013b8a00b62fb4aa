//go:build unix

package deskcmd_test

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// slowOffice is [newOffice] for the tests that -short leaves out.
func slowOffice(t *testing.T) *office {
	t.Helper()
	if testing.Short() {
		t.Skip("loads many pages in a browser")
	}
	t.Parallel()
	return newOffice(t)
}

// changeKeys makes Acme need two of other keys, among which are those of Bob and Carol.
func (o *office) changeKeys(listed ...chain.Address) {
	o.t.Helper()
	board, err := chain.NewKeys(2, 2, listed...)
	o.must(err)
	change := chain.Tx{Kind: chain.TxKeys, To: o.Acme.Address, Payload: chain.KeysPayload(2, board)}
	o.solo.Commit(o.solo.Approve(change, o.Bob.For(o.Acme), o.Carol.For(o.Acme)))
}

func TestAKeyFileApprovesAnInvoice(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	bob := o.person()
	page := o.invoice("invoice-17")

	bob.Visit(page)
	bob.sees("main", "420.50 "+euro, "Nordic Freight", o.Worker.Address.String(), "Invoice 17", "Approved by Alice", "for Bob or Carol")
	bob.choosesFile("bob.pem")
	bob.submits("[data-key=file]", http.StatusOK)
	o.awaits(page, request.Final)
	o.hasPaid(42050)
}

func TestTwoPasskeysPayAThousandRowsOnceThoughTheDeskIsKilled(t *testing.T) {
	o := slowOffice(t)
	ann, ben, clerk := o.person().withDevice(true), o.person().withDevice(true), o.person()
	annsKey, bensKey := ann.enrols("Ann"), ben.enrols("Ben")
	ben.sees("main", "It cannot approve yet")

	change := o.propose("keys-2027", "keys", annsKey.String(), bensKey.String(), "carol.pem", "--need", "2")
	clerk.approvesWithFile(change, "bob.pem")
	clerk.sees("main", "Change of keys", annsKey.String(), bensKey.String(), "Acme waits for 2 of ", " and Carol (new keys)")
	ann.approves(change)
	ben.approves(change)
	ben.watchesUntil(request.Final)
	ben.Visit("/passkey")
	ben.submits("[data-key=passkey]", http.StatusOK)
	ben.sees("main", bensKey.String(), "It can approve for Acme")

	csv := "payee,amount,memo\n"
	for n := 1; n <= 1000; n++ {
		csv += fmt.Sprintf("%s,%d,row %d\n", supplier(n), n, n)
	}
	run := clerk.uploads("suppliers-01", csv)
	clerk.sees(".totals", "500,500.00 "+euro)
	clerk.sees("#warnings", "1,000 payees")
	if rows := clerk.count(".payments tbody tr"); rows != 1000 {
		t.Fatalf("the page has %d rows", rows)
	}

	o.blocksLeft.Store(1) // for the first deal; the others are sent together
	for _, p := range []*person{ann, ben} {
		before := p.touches()
		p.approves(run)
		p.Visit("/passkey") // the request's page would reload itself while the desk is down
		if touches := p.touches() - before; touches != 1 {
			t.Errorf("an approval takes %d touches", touches)
		}
	}
	o.until(func() error {
		if left := o.blocksLeft.Load(); left >= 0 {
			return fmt.Errorf("%d more deals should be sent", left+1)
		}
		return nil
	})
	o.kill()
	if paid, pending := o.cents(supplier(100)), o.cents(supplier(101)); paid == 0 || pending != 0 {
		t.Fatalf("the desk was not killed after 100 rows: they hold %d and %d", paid, pending)
	}

	o.blocksLeft.Store(math.MaxInt64)
	o.solo.Forge()
	o.start()
	o.awaits(run, request.Final)
	o.solo.Forge()
	for n := 1; n <= 1000; n++ {
		if got := o.cents(supplier(n)); got != 100*n {
			t.Fatalf("row %d is paid %d cents, want %d", n, got, 100*n)
		}
	}
	clerk.Visit("/")
	clerk.sees("main", "Nothing waits", "suppliers-01", "500,500.00", "Paid")
}

// Another derivation would take the keys of all approvers away.
func TestAPasskeyGivesTheSameKeyInEveryRelease(t *testing.T) {
	ann := slowOffice(t).person().withDevice(true)
	address := ann.enrols("Ann")

	seed := browsertest.Eval[[keys.SeedSize]byte](ann.Tab, `navigator.credentials.get({publicKey: {
		challenge: new Uint8Array(32), userVerification: "required",
		extensions: {prf: {eval: {first: new TextEncoder().encode("posnet/passkey/v1")}}},
	}}).then(answer => [...new Uint8Array(answer.getClientExtensionResults().prf.results.first)])`, chromedp.EvalAwaitPromise)
	if want := chain.Address(keys.FromSeed(seed).Public()); address != want {
		t.Errorf("the passkey has the address %s, want %s", address, want)
	}
}

func TestWhatCannotSignIsExplained(t *testing.T) {
	o := slowOffice(t)
	page := o.invoice("invoice-17")
	p := o.person().withDevice(false)

	p.Visit("/passkey")
	p.Do(fill("#name", "Ann"), click("[data-key=newPasskey]"))
	p.isTold("This kind of passkey cannot approve payments")

	p.Visit(page)
	browsertest.Call(p.Tab, webauthn.SetUserVerified, webauthn.SetUserVerifiedParams{AuthenticatorID: p.device})
	p.Do(click("[data-key=passkey]"))
	p.isTold("No passkey was used")

	p.Until(`document.querySelector(".file").open`)
	p.Do(attach(".file input", o.path("book.csv")))
	p.Do(click("[data-key=file]"))
	p.isTold("Choose the file of your private key")

	p.Visit(page)
	p.choosesFile("stranger.pem")
	p.submits("[data-key=file]", http.StatusUnprocessableEntity)
	p.sees("main", o.Stranger.Address.String()+" is not one of the keys of “Acme”")

	p.approvesWithFile(page, "alice.pem")
	p.sees("main", "The approval of Alice is stored", "Acme waits for Bob or Carol")
	o.hasPaid(0)
}

func TestARejectedRequestCannotBeApprovedFromAnOpenPage(t *testing.T) {
	o := slowOffice(t)
	page := o.invoice("invoice-17")
	bob, carol := o.person(), o.person()
	bob.Visit(page)

	carol.Visit(page)
	carol.Do(click("#reject summary"))
	carol.submits("#reject button", http.StatusOK)
	carol.sees("#status", "Rejected")
	if carol.count("[data-sign]") != 0 {
		t.Error("a rejected request offers an approval")
	}
	corrected := o.propose("invoice-17", "transfer", o.Worker.Address.String(), "999", "--asset", euro)

	bob.choosesFile("bob.pem")
	bob.submits("[data-key=file]", http.StatusOK)
	bob.sees("main", "had ended before the approval of Bob", "Rejected", "420.50")
	o.awaits(corrected, request.Incomplete)
	bob.Visit(corrected)
	bob.sees("main", "999.00", "Bob or Carol")
	o.hasPaid(0)
}

func TestARequestThatIsHeldUpIsCancelled(t *testing.T) {
	o := slowOffice(t)
	page := o.invoice("invoice-17")
	freeze := chain.Tx{Kind: chain.TxFreeze, To: o.Worker.Address, Payload: chain.FreezePayload(o.EuroID, true)}
	o.solo.Commit(o.solo.Approve(freeze, o.Bank.Own()))

	p := o.person()
	p.approvesWithFile(page, "bob.pem")
	p.Do(chromedp.WaitVisible(chromedp.CSS("#refusal")))
	p.sees("main", "Held up", "may still be carried out", "frozen")

	p.submits("#cancel button", http.StatusOK)
	cancellation := p.page()
	p.sees("h1", "Cancel invoice-17")
	p.approvesWithFile(cancellation, "bob.pem")
	p.approvesWithFile(cancellation, "carol.pem")
	p.watchesUntil(request.Final)
	p.Visit(page)
	p.sees("#status", "Cancelled")
	o.hasPaid(0)
}

func TestAnExpiredRequestCannotBeApproved(t *testing.T) {
	o := slowOffice(t)
	page := o.invoice("invoice-17")
	bob := o.person()
	bob.Visit(page)

	o.solo.Pace = uint64((8 * 24 * time.Hour).Milliseconds())
	o.solo.Forge()
	bob.choosesFile("bob.pem")
	bob.submits("[data-key=file]", http.StatusOK)
	bob.sees("main", "had ended before the approval of Bob", "Expired", "Enter it again under the same name")
	if bob.count("form") != 0 {
		t.Error("an expired request has a form")
	}
	o.hasPaid(0)
}

func TestTheApprovalOfAReplacedKeyNoLongerCounts(t *testing.T) {
	o := slowOffice(t)
	page := o.invoice("invoice-17")
	o.changeKeys(o.Bob.Address, o.Carol.Address)

	p := o.person()
	p.Visit(page)
	p.sees(".decision", "No longer counts: Alice", "Acme waits for Bob and Carol")
	p.approvesWithFile(page, "bob.pem")
	o.hasPaid(0)
	p.approvesWithFile(page, "carol.pem")
	p.watchesUntil(request.Final)
	o.hasPaid(42050)
}

// exchange writes the mill's offer of 5 bolts for 12 POS, which is valid for two days, and returns its path.
func (o *office) exchange() string {
	o.t.Helper()
	o.posnet("tx", "deal", "--once", "order-9", "--key-file", "mill.pem", "--valid-until", "48h", "--out", "order.json",
		"--part", fmt.Sprintf("%s,%s,5,%s", o.Mill.Address, o.Acme.Address, httpapitest.Bolt),
		"--part", fmt.Sprintf("%s,%s,12,POS", o.Acme.Address, o.Mill.Address))
	return o.path("order.json")
}

func (p *person) imports(path string) string {
	p.o.t.Helper()
	p.Visit("/upload")
	p.Do(attach("#approval", path))
	p.submits("form[action=import] button", http.StatusOK)
	return p.page()
}

func TestAPartnersLongOfferNeedsConsent(t *testing.T) {
	o := slowOffice(t)
	p := o.person()
	page := p.imports(o.exchange())
	p.sees("main", "Exchange", "12 POS", "5 "+httpapitest.Bolt, "I accept")

	p.Do(chromedp.RemoveAttribute(chromedp.CSS(".consent input"), "required"))
	p.choosesFile("alice.pem")
	p.submits("[data-key=file]", http.StatusUnprocessableEntity)

	for _, file := range []string{"alice.pem", "bob.pem"} {
		p.Visit(page)
		p.Do(click(".consent input"))
		p.choosesFile(file)
		p.submits("[data-key=file]", http.StatusOK)
	}
	p.watchesUntil(request.Final)
}

func TestHostileNamesAndMemosAreText(t *testing.T) {
	o := slowOffice(t)
	const payee, name, memo = `<img src=x onerror=alert(1)>`, `</title><script>alert(2)</script>`, `</bdi><b>'x`
	o.kill()
	o.writeBook(map[chain.Address]string{supplier(1): payee})
	o.start()

	p := o.person()
	run := p.uploads(name, fmt.Sprintf("payee,amount,memo\n%s,1,%s\n%s,2,\u202e05.9\n", payee, memo, supplier(2)))
	p.sees("main", name, payee, memo, `\u202e05.9`)
	p.sees(".payees", "Not in the address book", supplier(2).String())
	for _, path := range []string{run, "/", "/pay"} {
		p.Visit(path)
		if p.count("body :is(script, img, b), bdi *") != 0 {
			t.Errorf("%s has markup from a name or a memo", path)
		}
	}
}

func TestTheKeyboardIsEnoughToApprove(t *testing.T) {
	o := slowOffice(t)
	ann := o.person().withDevice(true)
	ann.Visit("/passkey")
	ann.tabsTo("Skip to the content")
	ann.Do(chromedp.KeyEvent(kb.Enter + kb.Tab + "Ann"))
	ann.Follow(chromedp.KeyEvent(kb.Enter))
	key, err := chain.ParseAddress(ann.text("#address"))
	o.must(err)
	page := o.invoice("invoice-17")
	o.changeKeys(o.Bob.Address, o.Carol.Address, key)
	o.posnet("tx", "approve", o.url+page, "--for", o.Acme.Address.String(), "--key-file", "bob.pem")

	ann.Visit("/")
	ann.tabsTo("invoice-17")
	ann.Follow(chromedp.KeyEvent(kb.Enter))
	ann.tabsTo("Approve with my passkey")
	ann.Follow(chromedp.KeyEvent(kb.Enter))
	ann.watchesUntil(request.Final)
	o.hasPaid(42050)
}

func TestAClerkNeedsNoScriptAndThePagesCommandApproves(t *testing.T) {
	o := slowOffice(t)
	clerk := o.person()
	browsertest.Call(clerk.Tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	clerk.Visit("/pay")
	clerk.Do(fill("#to", "Nordic Freight"), fill("#amount", "420.50"), choose("#asset", euro), fill("#name", "invoice-17"))
	clerk.submits("main button", http.StatusOK)
	page := clerk.page()
	clerk.sees("main", "420.50 "+euro, "need JavaScript")

	p := o.person()
	p.Visit(page)
	p.Do(click(".terminal summary"))
	command := p.text(".terminal code")
	for _, file := range []string{"alice.pem", "bob.pem"} {
		o.posnet(strings.Fields(strings.Replace(command, "KEY.pem", file, 1))[1:]...)
	}
	o.awaits(page, request.Final)
	o.hasPaid(42050)
}
