//go:build unix

package deskcmd_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

func TestApproversSeeWhatWillGoWrong(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	o.shows(o.post("/pay", o.payment("frozen", "The mill", "5")), http.StatusOK, "the payee “The mill” is frozen")
	o.shows(o.post("/pay", o.payment("key", "Bob", "5")), http.StatusOK, "the payee “Bob” is a signing key of “Acme”")

	const others = "this request needs 3000000.00 " + euro + ", and other waiting requests need 3000011.00 " + euro
	first := o.post("/pay", o.payment("first", "Euro Bank", "3000001"))
	second := o.post("/pay", o.payment("second", "Nordic Freight", "3000000"))
	if strings.Contains(first.text, "other waiting requests") {
		t.Errorf("a request is warned although the balance covers all:\n%s", first.text)
	}
	o.shows(second, http.StatusOK, strings.ReplaceAll(others, "3000", "3,000,"))
	clitest.Shows(t, o.posnet("tx", "show", o.url+second.Request.URL.Path), others)

	o.post(first.Request.URL.Path+"/reject", nil)
	if again := o.get(token, second.Request.URL.Path); strings.Contains(again.text, "other waiting requests") {
		t.Errorf("a rejected request still needs funds:\n%s", again.text)
	}

	change := o.propose("keys-2027", "keys", "bob.pem", "carol.pem", "stranger.pem", "--need", "1")
	o.shows(o.get(token, change), http.StatusOK, "a payment needs from 2 to 1: one person will be enough", "Until now: 2 of 3",
		`Leaves</dt><dd><ul class="people"><li><bdi>Alice</bdi>`, `Joins</dt><dd><ul class="people"><li><span class="check">Not in`)
}

func TestApproversSeeTheWarningsOfAFileThatWasReadAtATerminal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("run.csv", "to;amount;Due;Status\n"+o.Worker.Address.String()+";5;31.01.2999;on hold\n")
	page := o.propose("run", "deal", "--parts", "run.csv", "--allow-no-memo", "--asset", euro,
		"--ignore-column", "Status", "--control-total", "5")

	warnings := []string{`in the uploaded file, the column "Due" is not used`, `in the uploaded file, the column "Status" is not used`}
	warnings = append(warnings, "atches: 5.00", "withheld by the author")
	inBrowser, atTerminal := o.get(token, page), o.posnet("tx", "show", o.url+page)
	o.shows(inBrowser, http.StatusOK, warnings...)
	clitest.Shows(t, atTerminal, warnings...)
	if shown := inBrowser.text + atTerminal; strings.Contains(shown, "on hold") || strings.Contains(shown, "01.2999") {
		t.Errorf("approvers see a value of an unused column:\n%s", shown)
	}
}

func TestACommandsChangedFileIsRefusedUnderAWaitingName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	write := func(status string) { o.write("run.csv", "to;amount;Status\n"+o.Worker.Address.String()+";5;"+status) }
	run := []string{"deal", "--parts", "run.csv", "--allow-no-memo", "--asset", euro}
	write("Open")
	page := o.propose("run", run...)
	if again := o.propose("run", run...); again != page {
		t.Errorf("the same file leads to %s, want %s", again, page)
	}

	isRefused := func(says string, flags ...string) {
		t.Helper()
		flags = append(flags, "--once", "run", "--for", o.Acme.Address.String(), "--desk", o.url)
		out, err := o.command(slices.Concat([]string{"tx"}, run, flags)...).CombinedOutput()
		if err == nil {
			t.Fatalf("the changed file is accepted:\n%s", out)
		}
		clitest.Shows(t, string(out), says, "reject that request first")
	}
	isRefused("another control total", "--control-total", "5")
	write("on hold")
	isRefused("other warnings")
	isRefused("other warnings", "--key-file", "bob.pem", "--accept-warnings", "status")
	o.write("run.csv", "to;amount\n"+o.Worker.Address.String()+";5")
	isRefused("other unused columns")
	clitest.Shows(t, o.posnet("tx", "show", o.url+page), "incomplete")
}

func TestFailOnWarningReportsNoRefusalOfARunThatTheDeskMayStillPay(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	acme := o.Acme.Address.String()
	o.write("run.csv", "to;amount\nNordic Freight;5\n")
	run := []string{"deal", "--parts", "run.csv", "--allow-no-memo", "--asset", euro, "--address-book", "book.csv", "--fail-on-warning"}
	page := o.propose("run", run...)
	repetitionExits := func(want int, says string) {
		t.Helper()
		cmd := o.command(slices.Concat([]string{"tx"}, run, []string{"--once", "run", "--for", acme, "--desk", o.url})...)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != want {
			t.Fatalf("got %v, want exit code %d:\n%s", err, want, out)
		}
		clitest.Shows(t, string(out), says)
	}

	freeze := chain.Tx{Kind: chain.TxFreeze, To: o.Worker.Address, Payload: chain.FreezePayload(o.EuroID, true)}
	o.solo.Commit(o.solo.Approve(freeze, o.Bank.Own()))
	repetitionExits(1, "--fail-on-warning pays nothing")

	o.posnet("tx", "approve", o.url+page, "--for", acme, "--key-file", "bob.pem")
	repetitionExits(3, "has this name and all approvals")
}

func TestTheRowsOfATerminalsWarningAreMarked(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("run.csv", "to;amount;Type\n"+o.Worker.Address.String()+";5;Invoice\n"+o.Bank.Address.String()+";1;Credit note\n")
	page := o.propose("run", "deal", "--parts", "run.csv", "--allow-no-memo", "--asset", euro)
	o.shows(o.get(token, page), http.StatusOK, "Go to row 2", `<tr id="row-2" class="warned">`)
}

func TestATerminalShowsASupersededRequestAsNoSecondPayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	invoice := o.payment("invoice-17", "Nordic Freight", "5")
	rejected := o.enters("/pay", invoice)
	o.enters(rejected+"/reject", nil)
	o.solo.Forge() // this chain's clock is ahead, and would give the next request the same expiry
	paid := o.enters("/pay", invoice)
	o.completes(paid)

	shown := o.posnet("tx", "show", o.url+rejected)
	if clitest.Shows(t, shown, "superseded by", paid); strings.Contains(shown, request.Final) {
		t.Errorf("it reads as paid:\n%s", shown)
	}
	clitest.Shows(t, o.posnet("tx", "show", o.url+rejected, "-o", "json"), `"final"`, `"supersededBy"`) // scripts must not pay it again
}

func TestTheFirstPageHasTheBalanceTheVisitorAndTheApprovals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.invoice("invoice-17")
	o.post("/pay", o.payment("too-much", "Euro Bank", "6000000"))

	o.shows(o.get(auditorsToken, "/"), http.StatusOK, "5,000,829.50", "Too little: open requests need 6,000,420.50",
		`Signed in as <bdi class="strong">auditor<`, ">1 of 2", ">0 of 2", "More than the balance")
}

func TestAnErrorSaysWhetherAnApprovalWasStoredAndKeepsItsForm(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]struct {
		outcome string
		retries bool
	}{
		http.StatusServiceUnavailable:  {"was not stored", true},
		http.StatusTooManyRequests:     {"was not stored", true},
		http.StatusInternalServerError: {"may not have been stored", true},
		http.StatusForbidden:           {"was not stored", false}, // as the form of another site
	} {
		form := url.Values{"signatures": {"kept"}}
		r := httptest.NewRequest(http.MethodPost, "/requests/17/approve", strings.NewReader(form.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		answer := httptest.NewRecorder()
		web.Refuse(answer, r, status, "it has failed")

		page := answer.Body.String()
		if !strings.Contains(page, want.outcome) || strings.Contains(page, `name="signatures" value="kept"`) != want.retries {
			t.Errorf("after the status %d, want %+v in:\n%s", status, want, page)
		}
	}
}

func TestAReceiverThatHangsDelaysNoPayment(t *testing.T) {
	t.Parallel()
	posted, release := make(chan string, 100), make(chan struct{})
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		posted <- string(body)
		select {
		case <-release:
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(receiver.Close)

	o := newOffice(t)
	o.kill()
	o.start("--webhook-url-file", o.write("hook", receiver.URL+"/secret\n"), "--public-url", "https://desk.example.com/")
	page := o.invoice("invoice-17")
	clitest.Shows(t, <-posted, "“invoice-17” waits for approval", "https://desk.example.com"+page)

	o.posnet("tx", "approve", o.url+page, "--for", o.Acme.Address.String(), "--key-file", "bob.pem")
	o.awaits(page, request.Final)
	close(release)
	for !strings.Contains(<-posted, "“invoice-17” is paid") { // a slow machine may repeat the first notice
	}
}
