//go:build unix

package deskcmd_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func TestAKeyFileApprovesInFirefox(t *testing.T) {
	o := slowOffice(t)
	firefox := browsertest.OpenFirefox(t)
	page := o.invoice("invoice-17")

	firefox.Visit(strings.Replace(o.url, "//", "//any:"+token+"@", 1) + page)
	firefox.Click(".file summary")
	firefox.Fill(".file input", o.path("bob.pem"))
	firefox.Click("[data-key=file]")
	o.awaits(page, request.Final)
	o.hasPaid(42050)
}

// runs changes the present page by a script.
func (p *person) runs(script string) {
	p.o.t.Helper()
	p.Do(chromedp.Evaluate[chromedp.Void](script + "; null"))
}

// Firefox 140 is such a browser, and later releases are not.
func TestABrowserThatExportsNoPublicKeyFindsTheSameOne(t *testing.T) {
	o := slowOffice(t)
	p := o.person()
	page := o.invoice("invoice-17")

	// A refusal names the key that the browser has sent. These have both signs of x.
	for n := range 6 {
		key := keys.FromSeed([keys.SeedSize]byte{byte(n)})
		name := fmt.Sprintf("key-%d.pem", n)
		o.must(keys.SavePrivateFile(o.path(name), key))

		p.Visit(page)
		p.runs(`crypto.subtle.exportKey = () => Promise.reject(new DOMException("", "OperationError"))`)
		p.choosesFile(name)
		p.submits("[data-key=file]", http.StatusUnprocessableEntity)
		p.sees("main", "Your approval was not stored", chain.Address(key.Public()).String())
	}
}

func TestAPasskeyThatGivesSeveralKeysGetsNoAddress(t *testing.T) {
	p := slowOffice(t).person().withDevice(true)
	p.Visit("/passkey")
	p.sees("main", "This desk is on localhost")
	p.runs(`{
		const get = navigator.credentials.get.bind(navigator.credentials);
		let calls = 0;
		navigator.credentials.get = (options) => {
			if (++calls === 2) options.publicKey.extensions = {prf: {eval: {first: new Uint8Array(1)}}};
			return get(options);
		};
	}`)
	p.Do(fill("#name", "Ann"), click("[data-key=newPasskey]"))
	p.isTold("does not give the same key each time")
}

func TestAnApprovalThatMeetsAnOutageIsSentAgainWithOneClick(t *testing.T) {
	o := slowOffice(t)
	page, next := o.invoice("invoice-17"), o.invoice("invoice-18")
	bob := o.person()
	bob.Visit(page)
	bob.choosesFile("bob.pem")

	o.isDown.Store(true)
	bob.submits("[data-key=file]", http.StatusServiceUnavailable)
	bob.sees("main", "Your approval was not stored", "node answers the desk")

	o.isDown.Store(false)
	bob.submits("#retry button", http.StatusOK)
	o.awaits(page, request.Final)
	o.shows(o.get(token, page+"?by="+o.Bob.Address.String()), http.StatusOK, `href="`+strings.TrimPrefix(next, "/requests/"))
}
