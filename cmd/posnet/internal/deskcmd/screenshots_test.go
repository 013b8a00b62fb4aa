//go:build unix

package deskcmd_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// To look at the pages as PNG files, among which is docs/desk.png (it needs the font Inter; on Debian: fonts-inter):
//
//	go test ./cmd/posnet/internal/deskcmd -run Screenshots -screenshots DIRECTORY
var screenshots = flag.String("screenshots", "", "`directory` for pictures of all pages")

// knowSuppliers gives the chain and the book three suppliers, and returns the second EURB, of which every page would warn.
func (o *office) knowSuppliers() {
	o.t.Helper()
	parts := []chain.Part{o.Acme.Gives(o.Stranger, 7000, o.LookalikeID, "")}
	for n := 1; n <= 3; n++ {
		parts = append(parts, o.Bank.Gives(httpapitest.Party{Address: supplier(n)}, chain.UnitsPerPOS, chain.POS, ""))
	}
	o.solo.Commit(o.solo.Approve(httpapitest.Deal(parts...), o.Alice.For(o.Acme), o.Bob.For(o.Acme), o.Bank.Own()))

	o.kill()
	o.writeBook(map[chain.Address]string{
		supplier(1): "Müller & Söhne Logistik GmbH", supplier(2): "Harbour Packaging", supplier(3): "Lindqvist Consulting",
	})
	o.start()
}

// enters posts a form, and returns the path of the request that follows.
func (o *office) enters(path string, form url.Values) string {
	o.t.Helper()
	a := o.post(path, form)
	o.shows(a, http.StatusOK)
	return a.Request.URL.Path
}

// completes approves a request twice, and waits until it is final.
func (o *office) completes(page string) {
	o.t.Helper()
	for _, key := range []string{"alice.pem", "bob.pem"} {
		o.posnet("tx", "approve", o.url+page, "--for", o.Acme.Address.String(), "--key-file", key)
	}
	o.awaits(page, request.Final)
}

// tour fills an office with every kind of request, and calls look on each page.
func (p *person) tour(look func(name string)) {
	o := p.o
	o.t.Helper()
	p.Visit("/")
	look("empty")

	o.knowSuppliers()
	invoice := o.payment("harbour-2291", "Harbour Packaging", "6152.50")
	invoice.Set("memo", "Invoice 2291")
	rejected := o.enters("/pay", invoice)
	o.enters(rejected+"/reject", url.Values{"reason": {"The invoice says 615.25"}})
	invoice.Set("amount", "615.25")
	paid := o.enters("/pay", invoice)
	o.completes(paid)

	stopped := o.upload("/upload", "rents-2027-01", "payee;amount\nEuro Bank;3200\nNordic Freight;850\n").Request.URL.Path
	cancellation := o.enters(stopped+"/cancel", nil)
	o.completes(cancellation)
	withdrawn := o.enters("/pay", o.payment("mill-31", "The mill", "900"))
	o.enters(withdrawn+"/reject", nil)

	overtaken := o.upload("/upload", "february", "payee;amount;memo\nEuro Bank;80;Invoice 33\nEuro Bank;95;Invoice 34\n").Request.URL.Path
	invoice = o.payment("bank-34", "Euro Bank", "90")
	invoice.Set("memo", "Invoice 34")
	invoice.Set("pay-again", "on")
	again := o.enters("/pay", invoice)
	o.completes(again)

	run := p.uploads("suppliers-2027-01", "payee;amount;memo\nLindqvist Consulting;12450,00;Invoice 2027-0117\n"+
		"Müller & Söhne Logistik GmbH;8320,40;Order 4711: two pallets of coffee\nHarbour Packaging;615,25;Invoice 2292\n"+
		"Harbour Packaging;1980,00;Invoice 2304\n", fill("#control-total", "23365,65"), fill("#control-count", "4"))
	p.approvesWithFile(run, "alice.pem")
	look("approved")

	doubtful := o.upload("/upload", "travel", "payee;amount;Due\nBob;340;\n"+supplier(6).String()+";1980;31.01.2031\n").Request.URL.Path
	wide := o.propose(strings.Repeat("W", 90), "transfer", supplier(4).String(), "99999.999999999999",
		"--asset", httpapitest.Lookalike, "--memo", strings.Repeat("W", 40))
	for name, path := range map[string]string{
		"run": run, "paid": paid, "rejected": rejected, "stopped": stopped, "doubtful": doubtful, "wide": wide,
		"overtaken": overtaken, "again": again,
		"invoice": o.invoice("freight-invoice-17"), "exchange": p.imports(o.exchange()),
		"keys":  o.propose("keys-2027", "keys", "bob.pem", "carol.pem", supplier(5).String(), "--need", "1"),
		"issue": o.propose("points", "issue", "POINTS", "--decimals", "0"),
		"list":  "/", "pay": "/pay", "upload": "/upload", "statement": "/statement", "passkey": "/passkey",
		"history": "/history", "found": "/history?payee=r", "cancellation": cancellation, "withdrawn": withdrawn + "?again=rejection",
		"correction": "/pay?correct=" + filepath.Base(withdrawn), "stopping": o.enters(o.invoice("freight-18")+"/cancel", nil),
	} {
		p.Visit(path)
		look(name)
	}

	p.Visit(run)
	p.Do(chromedp.Evaluate[chromedp.Void](`document.querySelectorAll("details").forEach(e => { e.open = true; })`))
	look("unfolded")
	p.withDevice(true).enrols("Ann")
	look("enrolled")
	p.Visit("/upload")
	p.Do(attach("#file", o.write("wrong.csv", "payee,amount\nNordic Freight,ten\nThe mill,1.234\n")), choose("#asset", euro),
		fill("#name", "suppliers-2027-02"))
	p.submits("[name=preview]", http.StatusOK)
	p.submits("form[action=upload] button.first", http.StatusUnprocessableEntity)
	look("wrong")
	p.Do(attach("#file", o.write("export.csv", "Supplier;Amount;Net;Currency;Reference;Due\n"+
		"Nordic Freight;2.450,00;2.058,82;EUR;Invoice 117;31.01.2027\n"+supplier(3).String()+";980,50;823,95;€;Order 4711;\n")))
	p.submits("form[action=upload] button.first", http.StatusOK)
	look("columns")
	p.Visit("/requests/" + strings.Repeat("0", 64))
	p.Expect("404")
	look("missing")
}

func TestEveryPageIsAccessible(t *testing.T) {
	p := slowOffice(t).person()
	p.tour(func(name string) {
		p.CheckAccessible(name)
		p.Do(chromedp.ResetViewport())
	})
}

func TestScreenshots(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	p := newOffice(t).person()
	save := func(name, scheme string, size chromedp.Action[chromedp.Void], picture chromedp.Action[[]byte]) {
		p.Prefer("prefers-color-scheme", scheme)
		p.Do(size)
		p.o.must(os.WriteFile(filepath.Join(*screenshots, name+".png"), browsertest.Run(p.Tab, picture), 0o600))
	}

	p.tour(func(name string) {
		for _, width := range []int64{390, 1280} {
			save(fmt.Sprintf("%s-%d", name, width), "light", chromedp.EmulateViewport(width, 800), chromedp.FullScreenshot(100))
		}
		if name == "run" {
			save("run-dark", "dark", chromedp.EmulateViewport(1280, 800), chromedp.FullScreenshot(100))
			save("desk", "light", chromedp.EmulateViewport(1220, 790), chromedp.CaptureScreenshot())
		}
	})
}
