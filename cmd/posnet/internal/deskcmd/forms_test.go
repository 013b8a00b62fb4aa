//go:build unix

package deskcmd_test

import (
	"fmt"
	"html"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

// The tests in this file need no browser.

func (o *office) get(token, path string) answer {
	o.t.Helper()
	a, err := o.send(token, http.MethodGet, path, "", "")
	o.must(err)
	return a
}

func (o *office) post(path string, form url.Values) answer {
	o.t.Helper()
	a, err := o.send(token, http.MethodPost, path, "application/x-www-form-urlencoded", form.Encode())
	o.must(err)
	return a
}

func (o *office) upload(path, name, content string) answer {
	o.t.Helper()
	return o.uploadIn(euro, path, name, content)
}

func (o *office) uploadIn(asset, path, name, content string) answer {
	o.t.Helper()
	var body strings.Builder
	form := multipart.NewWriter(&body)
	form.WriteField("account", o.Acme.Address.String())
	form.WriteField("asset", asset)
	form.WriteField("name", name)
	form.WriteField("allow-no-memo", "on")
	file, _ := form.CreateFormFile("file", "upload")
	file.Write([]byte(content))
	form.Close()

	a, err := o.send(token, http.MethodPost, path, form.FormDataContentType(), body.String())
	o.must(err)
	return a
}

func (o *office) payment(name, to, amount string) url.Values {
	return url.Values{"account": {o.Acme.Address.String()}, "name": {name}, "to": {to}, "amount": {amount}, "asset": {euro}}
}

// shows checks the status and the text of an answer.
func (o *office) shows(a answer, status int, parts ...string) {
	o.t.Helper()
	if a.StatusCode != status {
		o.t.Fatalf("%s answers with %d, want %d:\n%s", a.Request.URL.Path, a.StatusCode, status, a.text)
	}
	clitest.Shows(o.t, html.UnescapeString(a.text), parts...)
}

func TestAWrongFormComesBackWithItsErrors(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	o.shows(o.post("/pay", o.payment("invoice-17", "the mill", "5")), http.StatusUnprocessableEntity,
		`is spelt "The mill"`, `value="the mill"`, `value="invoice-17"`, euro+`" selected`)
	o.shows(o.post("/pay", o.payment(" ", "the mill", "0")), http.StatusUnprocessableEntity,
		"the name is missing", `is spelt "The mill"`, "the amount of "+euro+" is 0")
	o.shows(o.upload("/upload", "run-1", "payee,amount\nThe mill,5\nThe mill,ten\nThe mill,1.234\n"), http.StatusUnprocessableEntity,
		">line 3: ", ">line 4: ", `value="run-1"`)
	o.shows(o.upload("/upload", "run-1", "payee,amount\nalice.pem,5\n"), http.StatusUnprocessableEntity, "neither an address nor a name")
	o.shows(o.upload("/import", "", "{}"), http.StatusUnprocessableEntity, "That did not work")

	page := o.invoice("invoice-17")
	o.shows(o.post("/pay", o.payment("invoice-17", "The mill", "5")), http.StatusConflict, `href=".`+page+`"`)
	for _, form := range []url.Values{
		{},
		{"account": {o.Acme.Address.String()}, "key": {"AAAA"}},
		{"account": {o.Acme.Address.String()}, "key": {strings.Repeat("A", 43)}, "signatures": {"AAAA"}},
	} {
		o.shows(o.post(page+"/approve", form), http.StatusBadRequest, `href="../..`+page+`"`)
	}
	o.shows(o.get(token, "/requests/17"), http.StatusNotFound, "no such page")
	o.shows(o.get(token, "/assets/none.css"), http.StatusNotFound, "no such page")
}

func TestEnteringAPaymentAgainPaysNothing(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	form := o.payment("invoice-17", "Nordic Freight", "420.50")
	page := o.post("/pay", form).Request.URL.Path
	if again := o.post("/pay", form).Request.URL.Path; again != page {
		t.Errorf("the form leads to %s, and then to %s", page, again)
	}

	for _, file := range []string{"alice.pem", "bob.pem"} {
		o.posnet("tx", "approve", o.url+page, "--for", o.Acme.Address.String(), "--key-file", file)
	}
	o.awaits(page, request.Final)
	o.shows(o.post("/pay", form), http.StatusOK, "Entering it again has paid nothing")
	o.hasPaid(42050)
}

var linkTarget = regexp.MustCompile(`(?:href|src|action)="([^"]*)"`)

func TestPagesKeepTheirPromises(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	csv := fmt.Sprintf("payee,amount,note\nEuro Bank,5,x\n%s,6,y\nEuro Bank,7,z\n", supplier(1))
	run := o.upload("/upload", "run-1", csv)
	page := run.Request.URL.Path

	t.Run("unknown payees come first, and the others are added up", func(t *testing.T) {
		_, payees, _ := strings.Cut(run.text, `id="payees"`)
		if unknown, known := strings.Index(payees, supplier(1).String()), strings.Index(payees, "Euro Bank"); unknown < 0 || known < unknown {
			t.Errorf("the payees are:\n%s", payees)
		}
		clitest.Shows(t, run.text, "18.00", "12.00", "How the uploaded file was read", "by office")
	})
	t.Run("a page that offers an approval never reloads itself", func(t *testing.T) {
		if !strings.Contains(run.text, "data-sign") || run.Header.Get("Refresh") != "" {
			t.Errorf("Refresh is %q for:\n%s", run.Header.Get("Refresh"), run.text)
		}
	})
	t.Run("a link can neither fake a result nor fill in a payment", func(t *testing.T) {
		faked := o.get(token, page+"?again=approval&late=rejection&by="+o.Alice.Address.String()).text + o.get(token, "/pay?amount=4711").text
		if found := regexp.MustCompile(`is stored|id="repetition"|"4711"`).FindString(faked); found != "" {
			t.Errorf("a page says %q", found)
		}
	})
	t.Run("a read-only token is offered no change", func(t *testing.T) {
		if text := o.get(auditorsToken, page).text; strings.Contains(text, "<form") || !strings.Contains(text, "18.00") {
			t.Errorf("the page is:\n%s", text)
		}
	})
	t.Run("every link stays below the path of a proxy", func(t *testing.T) {
		for _, path := range []string{"/", page, "/pay", "/upload", "/history", "/statement", "/passkey", "/no/such/page"} {
			base := &url.URL{Path: "/finance" + path}
			for _, link := range linkTarget.FindAllStringSubmatch(o.get(token, path).text, -1) {
				if target, err := base.Parse(link[1]); err != nil || !strings.HasPrefix(target.Path, "/finance/") {
					t.Errorf("%s links to %s", path, link[1])
				}
			}
		}
	})
	t.Run("a lookalike asset comes last", func(t *testing.T) {
		form := o.get(token, "/pay").text
		if named := strings.Index(form, euro+", issued by Euro Bank"); named < 0 || strings.Index(form, httpapitest.Lookalike) < named {
			t.Errorf("the form is:\n%s", form)
		}
	})
}

func TestAStatementHasNames(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	month := time.UnixMilli(int64(o.solo.View().Time)).UTC().Format(statement.MonthLayout)
	query := url.Values{"account": {o.Acme.Address.String()}, "asset": {euro}, "month": {month}}

	a := o.get(auditorsToken, "/statement.csv?"+query.Encode())
	o.shows(a, http.StatusOK, "5000000.00", "Euro Bank")
	clitest.Shows(t, a.Header.Get("Content-Disposition"), `attachment; filename="`+month+"-"+euro)

	query.Set("time-zone", "Berlin")
	o.shows(o.get(auditorsToken, "/statement.csv?"+query.Encode()), http.StatusUnprocessableEntity, "is not a time zone", `value="Berlin"`,
		`value="`+month+`-01"`)
}

func TestTheStatementOfANewChainDefaultsToItsFirstMonth(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	genesis, err := chain.ParseGenesis(o.solo.Genesis())
	o.must(err)

	first := time.UnixMilli(int64(genesis.Time)).UTC().Format(statement.MonthLayout)
	o.shows(o.get(token, "/statement"), http.StatusOK, `name="from" type="date" value="`+first+`-01"`)
}

func TestErrorsNameWhatAClerkCanDoAndNoFlag(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.posnet("tx", "transfer", o.Worker.Address.String(), "1", "--once", "paid", "--asset", "POS", "--key-file", "alice.pem",
		"--for", o.Acme.Address.String(), "--out", "paid.json")
	replaced := o.invoice("paid")
	o.posnet("tx", "approve", "paid.json", "--for", o.Acme.Address.String(), "--key-file", "bob.pem", "--wait", "--insist")
	o.shows(o.post("/pay", o.payment("paid", "The mill", "5")), http.StatusUnprocessableEntity, "paid was used before", "check the statement")
	o.awaits(replaced, request.Replaced)
	o.shows(o.post(replaced+"/reject", nil), http.StatusOK, "had ended before your rejection", "Check the statement before you pay under a new name")
	o.shows(o.post("/pay", o.payment("new", "the mill", "5")), http.StatusUnprocessableEntity, `<li>"the mill" is spelt`)

	flag := regexp.MustCompile(`.* --[a-z].*`)
	for _, c := range []struct{ asset, csv, want string }{
		{euro, "payee,to,amount\nThe mill,The mill,5", "remove or rename all but one"},
		{euro, "payee,sum\n" + o.Worker.Address.String() + ",5", `to "amount"`},
		{euro, "payee;amount;mmeo\nThe mill;5;x", `rename it to "memo"`},
		{euro, "payee;amount;net\nThe mill;5;4", `make it the only one for "amount"`},
		{euro, "payee;amount;lockup\nThe mill;5;x", "cannot have: remove the column"},
		{euro, "payee,amount,note\nThe mill,5,50", "or remove column 3"},
		{euro, "payee,memo,sum\nThe mill,May,5", `rename one of "payee", "memo", "sum" to "amount"`},
		{euro, "Supplier,Amount\nThe mill,5", `the headings "payee" and "amount"`},
		{euro, "from;payee;amount\nThe mill;The mill;5", "choose another account"},
		{euro, "payee;amount;asset\nThe mill;5;POS", "is not " + euro + ", which this form names"},
		{euro, "payee;amount;asset\nThe mill;5;USD", "is not " + euro + ", which this form names"},
		{"", "payee;amount\nThe mill;5", "choose the asset in this form"},
		{"", "payee;amount;asset\nThe mill;5;", "in this form"},
		{"", "from,to,amount,asset,memo\n,The mill,5,,x", "in this form"},
		{"", "payee;amount;asset\nThe mill;5;EUR", "choose the asset in this form"},
	} {
		a := o.uploadIn(c.asset, "/upload", "run", c.csv)
		o.shows(a, http.StatusUnprocessableEntity, c.want)
		if line := flag.FindString(a.text); line != "" {
			t.Errorf("the error of %q names a flag: %s", c.csv, line)
		}
	}
}

func TestAChangeOfKeysWarnsAnApproverWithoutAFlag(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	change := o.propose("keys-2027", "keys", "alice.pem", "carol.pem", "--need", "2")
	o.shows(o.get(token, change), http.StatusOK, "to change the keys again. Ask for a change that lists a spare key")
}

func TestARunNamesWhatAClerkCanDoAndNoCommand(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const csv = "payee,amount\nThe mill,5\nNordic Freight,"
	run := o.uploadIn("POS", "/upload", "run", csv+"6")
	o.shows(run, http.StatusOK)

	page := run.Request.URL.Path
	for _, file := range []string{"alice.pem", "bob.pem"} {
		o.posnet("tx", "approve", o.url+page, "--for", o.Acme.Address.String(), "--key-file", file)
	}
	o.awaits(page, request.Final)

	changed := o.uploadIn("POS", "/upload", "run", csv+"7")
	o.shows(changed, http.StatusUnprocessableEntity, "all of that one is paid.",
		"Equal to a payment that the run has made: line 2.", "Unpaid: line 3.")
	if found := regexp.MustCompile(`--memo|posnet query`).FindString(changed.text); found != "" {
		t.Errorf("the error names %q", found)
	}
}

func TestAnUploadedApprovalThatIsNotKeptIsNamed(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	page := o.invoice("invoice-17")
	file := o.get(token, page+"/file").text
	if again := o.upload("/import", "", file); strings.Contains(again.text, "not kept") {
		t.Errorf("an approval that counts is reported as not kept:\n%s", again.text)
	}

	r, err := request.Parse([]byte(file))
	o.must(err)
	copied := r.Files()[0]
	unknownToTheDesk := chain.Agreement{{Account: o.Acme.Address, Keys: []chain.Address{o.Stranger.Address}, Threshold: 1}}
	_, err = copied.Approve(t.Context(), unknownToTheDesk, o.Acme.Address, o.Stranger.Address,
		func(message []byte) ([]byte, error) {
			signature := o.Stranger.Key.Sign(message)
			return signature[:], nil
		})
	o.must(err)
	o.shows(o.upload("/import", "", string(copied.Marshal())), http.StatusOK, "was not kept", o.Stranger.Address.String())
}

func TestThePagesWarnOfANewPayeeAndOfFewFees(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const lowFees = "which covers the fee of"
	stray := supplier(1).String()

	page := o.post("/pay", o.payment("invoice-17", stray, "5"))
	o.shows(page, http.StatusOK, "the chain has never seen the payee "+stray)
	if strings.Contains(page.text+o.get(token, "/").text, lowFees) {
		t.Error("an account with over 100 POS is warned")
	}

	spend := httpapitest.Deal(o.Acme.Gives(o.Bank, 109*chain.UnitsPerPOS, chain.POS, ""))
	o.solo.Commit(o.solo.Approve(spend, o.Alice.For(o.Acme), o.Bob.For(o.Acme)))
	o.shows(o.get(token, "/"), http.StatusOK, lowFees)
	o.shows(o.get(token, page.Request.URL.Path), http.StatusOK, lowFees)
}
