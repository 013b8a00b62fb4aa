//go:build unix

package deskcmd_test

import (
	"flag"
	"fmt"
	"net/http"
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

// tour fills an office with every kind of request, and calls look on each page.
func (p *person) tour(look func(name string)) {
	o := p.o
	o.t.Helper()
	p.Visit("/")
	look("empty")

	o.kill()
	o.writeBook(map[chain.Address]string{supplier(1): "Müller & Söhne Logistik GmbH", supplier(2): "Harbour Packaging"})
	o.start()
	run := p.uploads("suppliers-2027-01", "payee;amount;memo\nNordic Freight;12450,00;Invoice 2027-0117\n"+
		"Müller & Söhne Logistik GmbH;8320,40;Order 4711: two pallets of coffee\n"+supplier(3).String()+";1980,00;Consulting\n"+
		"Harbour Packaging;615,25;\nNordic Freight;240,00;Invoice 2027-0121\n")
	p.approvesWithFile(run, "alice.pem")
	paid := o.invoice("freight-invoice-16")
	p.approvesWithFile(paid, "bob.pem")
	p.watchesUntil(request.Final)

	wide := o.propose(strings.Repeat("W", 90), "transfer", supplier(4).String(), "99999.999999999999",
		"--asset", httpapitest.Lookalike, "--memo", strings.Repeat("W", 40))
	for name, path := range map[string]string{
		"run": run, "paid": paid, "invoice": o.invoice("freight-invoice-17"), "exchange": p.imports(o.exchange()), "wide": wide,
		"keys":  o.propose("keys-2027", "keys", "bob.pem", "carol.pem", supplier(5).String(), "--need", "2"),
		"issue": o.propose("points", "issue", "POINTS", "--decimals", "0"),
		"list":  "/", "pay": "/pay", "upload": "/upload", "statement": "/statement", "passkey": "/passkey",
		"history": "/history",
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
	p.submits("form[action=upload] button", http.StatusUnprocessableEntity)
	look("wrong")
	p.Do(attach("#file", o.write("export.csv", "Supplier;Amount;Net;Currency;Reference;Due\n"+
		"Nordic Freight;2.450,00;2.058,82;EUR;Invoice 117;31.01.2027\n"+supplier(3).String()+";980,50;823,95;€;Order 4711;\n")))
	p.submits("form[action=upload] button", http.StatusOK)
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
			for _, scheme := range []string{"light", "dark"} {
				save(fmt.Sprintf("%s-%d-%s", name, width, scheme), scheme, chromedp.EmulateViewport(width, 800), chromedp.FullScreenshot(100))
			}
		}
		if name == "run" {
			save("desk", "light", chromedp.EmulateViewport(1220, 790), chromedp.CaptureScreenshot())
		}
	})
}
