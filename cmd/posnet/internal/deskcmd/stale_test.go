//go:build unix

package deskcmd_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/internal/pay/request"
)

// slowProxy returns a URL at which the desk answers late.
func (o *office) slowProxy() string {
	o.t.Helper()
	desk, err := url.Parse(o.url)
	o.must(err)
	proxy := httptest.NewServer(browsertest.SlowDown(httputil.NewSingleHostReverseProxy(desk)))
	o.t.Cleanup(proxy.Close)
	return strings.Replace(proxy.URL, "127.0.0.1", "localhost", 1)
}

func TestADoubleClickOrAStalePageShowsThatTheLastApprovalHasPaid(t *testing.T) {
	o := slowOffice(t)
	slow := o.slowProxy()
	bob, stale := o.personAt(slow), o.personAt(slow)
	page := o.invoice("invoice-17")
	for _, p := range []*person{bob, stale} {
		p.Visit(page)
		p.choosesFile("bob.pem")
	}

	bob.Follow(chromedp.Evaluate[chromedp.Void](`
		const button = document.querySelector("[data-key=file]");
		button.click();
		void setTimeout(() => button.click(), 150)`))
	bob.watchesUntil(request.Final)
	bob.sees("main", "The approval of Bob is stored", "Paid")

	stale.submits("[data-key=file]", http.StatusOK)
	stale.sees("main", "The approval of Bob is stored. It was there already.", "Paid")
	o.hasPaid(42050)
}

func TestAnOpenPageSaysThatTheNodeHangsOrTheDeskIsGone(t *testing.T) {
	o := slowOffice(t)
	clerk := o.person()
	clerk.Visit("/pay")
	clerk.Do(fill("#name", "kept"))
	check := chromedp.Evaluate[chromedp.Void](`void setInterval(() => document.dispatchEvent(new Event("visibilitychange")), 50)`)
	clerk.Do(check)

	o.hangs.Store(true)
	clerk.Until(`document.querySelector("#notices").textContent.includes("No node answers the desk")`)
	o.hangs.Store(false)
	clerk.Until(`document.querySelector("#notices").textContent === ""`)
	o.kill()
	clerk.Until(`document.querySelector("#outdated").textContent.startsWith("The desk does not answer")`)
	if got := browsertest.Eval[string](clerk.Tab, `document.querySelector("#name").value`); got != "kept" {
		t.Errorf("the form has %q", got)
	}
}

func TestAPasskeyApprovesOnAnHTTPSHostNameBehindAProxy(t *testing.T) {
	o := slowOffice(t)
	desk, err := url.Parse(o.url)
	o.must(err)
	proxy := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(desk))
	t.Cleanup(proxy.Close)

	public := strings.Replace(proxy.URL, "127.0.0.1", browsertest.HostName, 1)
	ann := &person{Tab: browsertest.Open(t, public), o: o}
	browsertest.Call(ann.Tab, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
	browsertest.Call(ann.Tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	ann.Do(chromedp.Navigate(strings.Replace(public, "//", "//any:"+token+"@", 1) + "/passkey"))
	if browsertest.Eval[bool](ann.Tab, `document.querySelector("[data-localhost]").checkVisibility()`) {
		t.Error("the page warns of localhost")
	}

	o.changeKeys(ann.withDevice(true).enrols("Ann"), o.Alice.Address, o.Bob.Address, o.Carol.Address)
	page := o.invoice("invoice-17")
	ann.approves(page)
	o.awaits(page, request.Final)
	o.hasPaid(42050)
}

func TestAnUnreadableCorrectionKeepsThePageOfColumns(t *testing.T) {
	o := slowOffice(t)
	clerk := o.person()
	clerk.Visit("/upload")
	clerk.Do(attach("#file", o.write("run.csv", "payee,amount\nThe mill,5\n")), choose("#asset", euro), fill("#name", "run"))
	clerk.submits("[name=preview]", http.StatusOK)

	clerk.Do(fill("#control-total", "6"))
	clerk.submits("form[action=upload] button.first", http.StatusUnprocessableEntity)
	clerk.Do(attach("#file", o.write("new.csv", "payee,amount,memo\nThe mill,5,Monitor 27\"\n")))
	clerk.submits("form[action=upload] button.first", http.StatusUnprocessableEntity)
	clerk.sees("main", "quotes are wrong", "still those of the earlier file")
	if got := browsertest.Eval[string](clerk.Tab, `document.querySelector("#control-total").value`); got != "6" {
		t.Errorf("the control total is %q", got)
	}
}
