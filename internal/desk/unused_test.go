package desk_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
)

func (o *office) runWithNotes() *desk.Entry {
	o.t.Helper()
	p := o.payroll("may", 0)
	p.CSV = []byte("to;amount;Status;Note\nThe worker;3;Open;<b>urgent</b>\nThe worker;1;Open;paid by check\nThe worker;5;Open;\n")
	p.Meanings = strings.Fields("to amount unused unused")
	return o.entry(o.ProposeRun(o.ctx, p))
}

func TestApproversSeeUnusedValuesAsTextAndNoRecordKeepsThem(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.runWithNotes()
	o.restart()
	o.reads(e.Link, "From the file: Note: <b>urgent</b> 2 The worker", "From the file: Note: paid by check 3 The worker",
		"Column Value Rows Total", "Status Open Note <b>urgent</b> 1 3.00 paid by check 1 1.00 (empty) 1 5.00", "!From the file: Status")
	if page := o.page("GET", e.Link); strings.Index(page, `<table class="sums">`) < strings.LastIndex(page, `data-sign=`) {
		t.Error("the table of unused columns comes before the form that approves")
	}

	o.pay(e)
	o.retireAll()
	o.reads(e.Link, "3 rows", "!paid by check", "!Status Open")
}

func TestARecordKeepsWarningsWithoutTheValuesThatTheyQuote(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.payroll("may", 0)
	p.CSV = []byte("to;amount;Status;Open balance;Side\n" +
		"The worker;3;Open;3;Soll\nThe worker;1;on hold, in hospital;1;Soll\nThe worker;5;Open;4.37;Haben\n")
	p.Meanings = strings.Fields("to amount unused unused unused")
	e := o.entry(o.ProposeRun(o.ctx, p))
	o.reads(e.Link, `such as "on hold, in hospital"`, "only 4.37 open", `says "Haben"`)

	o.pay(e)
	o.retireAll()
	o.reads(e.Link, `"Status" is not used`, `"Open balance" is below the amount`, `"Side" sets these rows apart`)
	paths, _ := filepath.Glob(filepath.Join(o.dir, "*", "records", e.ID.String()+".json"))
	if len(paths) != 1 {
		t.Fatalf("got the records %q, want one", paths)
	}
	record, err := os.ReadFile(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	if value := regexp.MustCompile(`hospital| 4\.37|Haben`).Find(record); value != nil {
		t.Errorf("the record has %q: %s", value, record)
	}
}

func TestTheRestOfARunKeepsTheValuesOfItsRows(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.runWithNotes()
	o.expire(e)

	rest := o.entry(o.ProposeRest(o.ctx, e.ID, []int{1}, "", false))
	o.reads(rest.Link, "From the file: Note: paid by check 2 The worker", "!From the file: Note: <b>",
		"Status Open", "They describe the whole file", "!(in the whole file)")
}

var privateValue = regexp.MustCompile(`hospital| 4\.37|Haben|Sparkasse`)

// privateRun has four private columns, to which it gives one meaning.
func (o *office) privateRun(meaning string) desk.Payroll {
	p := o.payroll("may", 0)
	p.CSV = []byte("to;amount;Status;Open balance;Side;Bank\nThe worker;3;Open;3;Soll;Sparkasse\n" +
		"The worker;1;on hold, in hospital;1;Soll;Sparkasse\nThe worker;5;Open;4.37;Haben;Sparkasse\n")
	p.Meanings = strings.Fields("to amount" + strings.Repeat(" "+meaning, 4))
	return p
}

// hasNoPrivateValue searches a request's page and every file of the desk.
func (o *office) hasNoPrivateValue(e *desk.Entry) {
	o.t.Helper()
	if value := privateValue.FindString(o.page("GET", e.Link)); value != "" {
		o.t.Errorf("the page has %q", value)
	}
	o.must(filepath.WalkDir(o.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if value := privateValue.Find(text); value != nil {
			o.t.Errorf("%s has %q", path, value)
		}
		return err
	}))
}

func TestWithheldValuesAreNeverStored(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposeRun(o.ctx, o.privateRun("withheld")))
	o.reads(e.Link, "Status, Open balance, Side, Bank", "withheld by the author", `"Status" is not used`)
	o.hasNoPrivateValue(e)
	if again := o.entry(o.ProposeRun(o.ctx, o.privateRun("withheld"))); again.ID != e.ID {
		t.Error("repeating the upload has made another request")
	}

	o.pay(e)
	o.hasNoPrivateValue(e)
}

func TestAnUploadWithoutAChoiceWithholdsItsUnusedColumns(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	p := o.privateRun("")
	p.Meanings = nil
	o.hasNoPrivateValue(o.entry(o.ProposeRun(o.ctx, p)))
}

func TestAChangedFileUnderAWaitingNameIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	upload := func(text, meanings, total string) (*desk.Entry, error) {
		p := o.payroll("may", 0)
		p.CSV, p.Meanings, p.ControlTotal = []byte(text), strings.Fields(meanings), total
		return o.ProposeRun(o.ctx, p)
	}
	const file, meanings = "to;amount;Status;Bank\nThe worker;3;Open;A 1\nThe worker;1;Open;B 2", "to amount withheld unused"
	e := o.entry(upload(file, meanings, ""))

	for what, err := range map[string]error{
		"other warnings":        failure(upload(strings.Replace(file, "Open", "on hold", 1), meanings, "")),
		"other unused columns":  failure(upload(strings.Replace(file, "B 2", "B 3", 1), meanings, "")),
		"or shows others":       failure(upload(file, "to amount withheld withheld", "")),
		"unused columns, or":    failure(upload("to;amount\nThe worker;3\nThe worker;1", "to amount", "")),
		"another control total": failure(upload(file, meanings, "4")),
		"skipped lines":         failure(upload(file+"\nThe worker;0", meanings, "")),
	} {
		o.refused(err, deskapi.CodeNameWaits, what, "reject that request first")
	}
	if again := o.entry(upload(file, meanings, "")); again.ID != e.ID {
		t.Error("the same file has made another request")
	}
}

func TestRejectingARequestDeletesItsUnusedValues(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposeRun(o.ctx, o.privateRun("unused")))
	o.approve(e, o.Alice) // its note has the warnings too
	o.reads(e.Link, "hospital", "4.37", "Haben", "Sparkasse", "unused columns are deleted")

	o.entry(o.Reject(o.ctx, e.ID))
	o.hasNoPrivateValue(e)
	o.settle()
	o.hasNoPrivateValue(e)
	o.reads(e.Link, "Approved by", `"Status" is not used`)
}

func TestTheValuesThatACrashLeavesAfterARejectionAreDeleted(t *testing.T) {
	t.Parallel()
	for name, goOn := range map[string]func(*office, *desk.Entry){
		"by the first round":    func(o *office, _ *desk.Entry) { o.settle() },
		"by rejecting it again": func(o *office, e *desk.Entry) { o.entry(o.Reject(o.ctx, e.ID)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			e := o.entry(o.ProposeRun(o.ctx, o.privateRun("unused")))
			dir := filepath.Dir(o.files(e, "origin.json")[0])
			o.must(os.WriteFile(filepath.Join(dir, "rejected.json"), []byte("{}"), 0o600))

			o.restart()
			goOn(o, e)
			o.hasNoPrivateValue(e)
		})
	}
}
