//go:build unix

package deskcmd_test

import (
	"html"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/internal/pay/request"
)

// submitRun posts a form of the upload, with a file unless that is empty.
func (o *office) submitRun(fields url.Values, file string) answer {
	o.t.Helper()
	var body strings.Builder
	form := multipart.NewWriter(&body)
	for name, values := range fields {
		for _, value := range values {
			form.WriteField(name, value)
		}
	}
	if file != "" {
		part, _ := form.CreateFormFile("file", "export")
		part.Write([]byte(file))
	}
	form.Close()

	a, err := o.send(token, http.MethodPost, "/upload", form.FormDataContentType(), body.String())
	o.must(err)
	return a
}

var hiddenField = regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`)

// previews returns the page of columns for a file, and the fields that it would submit without its choices.
func (o *office) previews(file string) (answer, url.Values) {
	o.t.Helper()
	fields := url.Values{"account": {o.Acme.Address.String()}, "asset": {euro}, "name": {"run"}, "preview": {""}, "allow-no-memo": {"on"}}
	page := o.submitRun(fields, file)

	fields.Del("preview")
	for _, field := range hiddenField.FindAllStringSubmatch(page.text, -1) {
		fields.Add(field[1], html.UnescapeString(field[2]))
	}
	return page, fields
}

func TestAClerkSaysWhatTheColumnsOfAWorkbookMean(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	book := excelize.NewFile()
	o.must(book.SetSheetRow("Sheet1", "A1", &[]any{"Supplier", "Net", "Gross", "Currency", "Status"}))
	o.must(book.SetSheetRow("Sheet1", "A2", &[]any{"Nordic Freight", 2000, 2380.5, "Euro", "on hold"}))
	file, err := book.WriteToBuffer()
	o.must(err)

	page, fields := o.previews(file.String())
	o.shows(page, http.StatusOK, "Check the columns", "Supplier", "2380.5", `name="currency" value="Euro"`)
	o.shows(page, http.StatusOK, "Everyone who can open this desk can read", `<option value="withheld">`)

	fields["meaning"] = []string{"to", "withheld", "amount", "asset", "unused"}
	fields.Set("currency-asset", "")
	o.shows(o.submitRun(fields, ""), http.StatusUnprocessableEntity, "choose what it stands for", fields.Get("content"),
		`"to" selected`, `"withheld" selected`)

	fields.Set("currency-asset", euro)
	fields.Set("control-total", "2000")
	fields.Set("control-count", "1")
	o.shows(o.submitRun(fields, ""), http.StatusUnprocessableEntity, "is 2,000.00 in 1 payment, but the file has 2,380.50", `value="2000"`)

	fields.Set("control-total", "2.380,50")
	o.shows(o.submitRun(fields, ""), http.StatusOK, "Matches: 2,380.50", `in the uploaded file, the column "Status" is not used`)
}

func TestACorrectedFileIsShownBeforeItIsEntered(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	_, fields := o.previews("Supplier;Gross\nNordic Freight;1.234")
	fields["meaning"] = []string{"to", "amount"}

	o.shows(o.submitRun(fields, "Supplier;Gross\nNordic Freight;1234"), http.StatusOK, "Check the columns", `"amount" selected`)
	if page := o.submitRun(fields, "Supplier;Net\nNordic Freight;1000"); strings.Contains(page.text, `"amount" selected`) {
		t.Errorf("another column has kept the meaning:\n%s", page.text)
	}
}

func TestNoChangeOfTheFileShowsAColumn(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	page, fields := o.previews("payee;amount;Reference;Note\nNordic Freight;5;private;late")
	o.shows(page, http.StatusOK, `"memo" selected`, `"withheld" selected`)

	fields["meaning"] = []string{"to", "amount", "withheld", "unused"}
	for _, corrected := range []string{"payee;amount;Reference;Note\nNordic Freight;6;private;DE89", "payee;amount;Reference\nThe mill;6;x"} {
		page := o.submitRun(fields, corrected)
		o.shows(page, http.StatusOK, `"amount" selected`)
		if strings.Contains(page.text, `"unused" selected`) || strings.Contains(page.text, `"memo" selected`) {
			t.Errorf("%q shows or publishes a column:\n%s", corrected, page.text)
		}
	}
}

func TestAClerkChoosesTheFirstLineAndConfirmsAHeader(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	page, fields := o.previews("Dues of <b>May</b>\nMember;2027\nNordic Freight;5")
	o.shows(page, http.StatusOK, "Line 1: <bdi>Dues of <b>May</b>", `name="first-line" type="number" min="1" value="3"`, `name="header"`)

	fields["meaning"] = []string{"to", "amount"}
	for line, status := range map[string]int{"2": http.StatusOK, "9": http.StatusUnprocessableEntity} {
		fields.Set("first-line", line)
		o.shows(o.submitRun(fields, ""), status, "Check the columns") // the clerk sees other rows before they are entered
	}

	fields.Set("first-line", "3")
	o.shows(o.submitRun(fields, ""), http.StatusUnprocessableEntity, "line 2 is read as the header, but may be a payment")
	fields.Set("header", "2")
	o.shows(o.submitRun(fields, ""), http.StatusOK, "How the uploaded file was read", "skipped line 1")
}

func TestTheLargestFilePassesBothSteps(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const table = "payee;amount\nNordic Freight;5\n"
	_, fields := o.previews(table + strings.Repeat(" ", request.MaxBytes-len(table)))
	fields["meaning"] = []string{"to", "amount"}
	o.shows(o.submitRun(fields, ""), http.StatusOK, "How the uploaded file was read")
}

func TestThePayFormReadsAmountsAsFilesDoAndOffersNoSigningKey(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.shows(o.post("/pay", o.payment("a", "Nordic Freight", "2.450")), http.StatusUnprocessableEntity, "2.450 is ambiguous")
	for _, amount := range []string{"2.450,00", "2,450.00", " 2450 "} {
		o.shows(o.post("/pay", o.payment("a", "Nordic Freight", amount)), http.StatusOK, "2,450.00")
	}

	form := o.get(token, "/pay")
	o.shows(form, http.StatusOK, `<option value="The mill">`, "up to 40 characters")
	if strings.Contains(form.text, `<option value="Alice">`) {
		t.Error("a signing key is offered as a payee")
	}
}

func TestAFormKeepsItsInputWhileNoNodeAnswers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.isDown.Store(true)

	const status = http.StatusServiceUnavailable
	o.shows(o.post("/pay", o.payment("invoice-17", "Nordic Freight", "2450.55")), status,
		`value="2450.55"`, `value="invoice-17"`, euro+`" selected`, "safe to submit it again")
	o.shows(o.upload("/upload", "run-1", "payee;amount\nNordic Freight;5"), status, `value="run-1"`, `name="content"`, euro+`" selected`)
}
