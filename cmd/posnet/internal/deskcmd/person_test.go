//go:build unix

package deskcmd_test

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

// person is a browser that is logged in at an office.
type person struct {
	*browsertest.Tab
	o      *office
	device webauthn.AuthenticatorID
}

func (o *office) person() *person {
	o.t.Helper()
	return o.personAt(o.url)
}

// personAt is a person who reaches the desk at a URL, such as that of a proxy.
func (o *office) personAt(url string) *person {
	o.t.Helper()
	p := &person{Tab: browsertest.Open(o.t, url), o: o}
	browsertest.Call(p.Tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	// The browser answers the challenge with the password of the URL, and remembers it as one from its dialog.
	p.Do(chromedp.Navigate(strings.Replace(url, "//", "//any:"+token+"@", 1) + "/passkey"))
	return p
}

// withDevice gives the person an authenticator that confirms everything.
func (p *person) withDevice(hasPRF bool) *person {
	p.o.t.Helper()
	browsertest.Call(p.Tab, webauthn.Enable, webauthn.EnableParams{})
	p.device = browsertest.Call(p.Tab, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{
		Options: &webauthn.VirtualAuthenticatorOptions{
			Protocol: webauthn.AuthenticatorProtocolCtap2, Ctap2version: webauthn.Ctap2versionCtap21,
			Transport: webauthn.AuthenticatorTransportInternal, HasResidentKey: true, HasUserVerification: true,
			IsUserVerified: true, AutomaticPresenceSimulation: true, HasPrf: hasPRF,
		},
	}).AuthenticatorID
	return p
}

// touches counts how often the person's passkey was used.
func (p *person) touches() int {
	p.o.t.Helper()
	stored := browsertest.Call(p.Tab, webauthn.GetCredentials, webauthn.GetCredentialsParams{AuthenticatorID: p.device})
	return int(stored.Credentials[0].SignCount)
}

func click(selector string) chromedp.Action[chromedp.Void] {
	return chromedp.Click(chromedp.CSS(selector))
}

func fill(selector, text string) chromedp.Action[chromedp.Void] {
	return chromedp.SendKeys(chromedp.CSS(selector), text)
}

func choose(selector, value string) chromedp.Action[chromedp.Void] {
	return chromedp.SetValue(chromedp.CSS(selector), value)
}

func attach(selector, path string) chromedp.Action[chromedp.Void] {
	return chromedp.SetUploadFiles(chromedp.CSS(selector), []string{path})
}

// submits clicks a button, and checks the HTTP status of the page that follows.
func (p *person) submits(selector string, want int) {
	p.o.t.Helper()
	if got := p.Follow(click(selector)); got != want {
		p.o.t.Fatalf("%s leads to the status %d, want %d:\n%s", selector, got, want, p.text("main"))
	}
	if want != http.StatusOK {
		p.Expect(fmt.Sprint("status of ", want))
	}
}

// text is what the first element with a selector shows.
func (p *person) text(selector string) string {
	p.o.t.Helper()
	return browsertest.Eval[string](p.Tab, fmt.Sprintf("document.querySelector(%q)?.innerText ?? ''", selector))
}

func (p *person) sees(selector string, parts ...string) {
	p.o.t.Helper()
	clitest.Shows(p.o.t, p.text(selector), parts...)
}

func (p *person) count(selector string) int {
	p.o.t.Helper()
	return browsertest.Eval[int](p.Tab, fmt.Sprintf("document.querySelectorAll(%q).length", selector))
}

func (p *person) page() string {
	p.o.t.Helper()
	return browsertest.Eval[string](p.Tab, "location.pathname")
}

// isTold waits for what the script says when it cannot sign.
func (p *person) isTold(part string) {
	p.o.t.Helper()
	p.Until(`document.querySelector("form [role=alert]").textContent`)
	p.sees("form [role=alert]", part)
}

// watchesUntil waits while the page reloads itself.
func (p *person) watchesUntil(status string) {
	p.o.t.Helper()
	p.Do(chromedp.WaitVisible(chromedp.CSS("#status." + status)))
}

func (p *person) enrols(name string) chain.Address {
	p.o.t.Helper()
	p.Visit("/passkey")
	p.Do(fill("#name", name))
	p.submits("[data-key=newPasskey]", http.StatusOK)
	address, err := chain.ParseAddress(p.text("#address"))
	p.o.must(err)
	return address
}

func (p *person) approves(page string) {
	p.o.t.Helper()
	p.Visit(page)
	p.submits("[data-key=passkey]", http.StatusOK)
}

func (p *person) choosesFile(name string) {
	p.o.t.Helper()
	p.Do(click(".file summary"), attach(".file input", p.o.path(name)))
}

func (p *person) approvesWithFile(page, name string) {
	p.o.t.Helper()
	p.Visit(page)
	p.choosesFile(name)
	p.submits("[data-key=file]", http.StatusOK)
}

// uploads submits a payment run, and returns the path of its page.
func (p *person) uploads(name, csv string, onColumns ...chromedp.Action[chromedp.Void]) string {
	p.o.t.Helper()
	p.Visit("/upload")
	p.Do(attach("#file", p.o.write("run.csv", csv)), choose("#asset", euro), fill("#name", name))
	p.submits("[name=preview]", http.StatusOK)
	for _, action := range onColumns {
		p.Do(action)
	}
	p.submits("form[action=upload] button.first", http.StatusOK)
	return p.page()
}

// tabsTo presses the Tab key until the focus is on an element with a text, and checks that the focus can be seen.
func (p *person) tabsTo(text string) {
	p.o.t.Helper()
	for range 30 {
		p.Do(chromedp.KeyEvent(kb.Tab))
		if browsertest.Eval[string](p.Tab, "document.activeElement.textContent") != text {
			continue
		}
		if browsertest.Eval[string](p.Tab, "getComputedStyle(document.activeElement).outlineStyle") != "solid" {
			p.o.t.Errorf("the focus on %q cannot be seen", text)
		}
		return
	}
	p.o.t.Fatalf("the Tab key does not reach %q", text)
}
