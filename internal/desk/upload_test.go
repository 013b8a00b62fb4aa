package desk_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"testing"

	"github.com/posnet/posnet/internal/desk"
)

// uploadForm is the page of columns as a browser submits it.
func uploadForm(name, csv string, meanings ...string) url.Values {
	return url.Values{"name": {name}, "content": {base64.RawURLEncoding.EncodeToString([]byte(csv))}, "meaning": meanings}
}

func TestTheFormRequiresAMemoOrTheChoiceThatThereIsNone(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const csv = "Lieferant;Rechnung;Betrag\nThe worker;R-1;0,01\nThe worker;R-2;0,02"
	form := uploadForm("may", csv, "to", "withheld", "amount")
	text, _ := o.post("/upload", form)
	o.says(text, "lines 2, 3: ", `"Rechnung"`, "Memo, public", "Pay rows without a memo")
	o.lists("", "")

	form.Set("allow-no-memo", "on")
	_, e := o.post("/upload", form)
	o.pay(e)
	_, e = o.post("/upload", uploadForm("june", csv, "to", "memo", "amount"))
	o.pay(e)
	o.hasPaid(6)

	shortened := o.payroll("july", 0)
	shortened.CSV = append(shortened.CSV, "The worker,1,2.02612E+17"...)
	o.refused(failure(o.ProposeRun(o.ctx, shortened)), desk.CodeInvalid, "line 2: ", "spreadsheet")
}

func TestAFirstRowThatIsTakenForTheHeaderGivesApproversNoWithheldValue(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	form := uploadForm("may", "Mühle;DE89 3704;Y-1;offen\nThe worker;DE12 5001;Y-2;0,01", "to", "withheld", "memo", "amount")
	text, _ := o.post("/upload", form)
	o.says(text, "line 1 is read as the header, but may be a payment", "I have checked that line 1")

	form.Set("header", "1")
	_, e := o.post("/upload", form)
	o.reads(e.Link, "withheld by the author", "!DE89", "!DE12")
	o.pay(e)
	o.retireAll()
	o.reads(e.Link, "!DE89", "!DE12")
}

func TestEachNameOfAnAddressIsShownFoundAndWatched(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.names = fmt.Sprintf("The worker,%[1]s\nHuber,%[1]s\nLee,%[1]s\nKaya,%[1]s\n", o.Worker.Address)
	e := o.run("may", 2, "The worker,0.01,row 2", "Kaya,0.01,K-1")
	o.reads(e.Link, "The worker\u00a0/ Huber\u00a0/ Lee and 1 more")
	o.pay(e)
	o.retireAll()
	o.hasHistory("payee=kay", "may Paid 2")

	o.names = fmt.Sprintf("The worker,%s\nFactor,%[2]s\nKaya,%[2]s\n", o.Worker.Address, o.Stranger.Address)
	o.hasHistory("payee=kaya", "may Paid 2")
	o.reads(o.run("june", 2, "The worker", "Kaya").Link, "the address of “Kaya” has changed", "!“Factor” has changed")
}
