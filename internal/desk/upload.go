package desk

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxLines bounds the memory for reading a payroll, of which a row takes far more than its text.
const maxLines = 5 * request.MaxRows

// Payroll is a run of payments in a file.
type Payroll struct {
	From chain.Address // one of the desk's accounts
	Name string
	// CSV is read as by 'posnet tx deal --parts', so it may be a workbook. An account is an address or a name in the
	// address book, never a path.
	CSV []byte
	// Asset is that of the rows which name none, or several SYMBOL=ASSET with spaces between them. It may be empty.
	Asset string
	// ControlTotal and ControlCount are the sum and the number of payments that the file must have. Each may be empty.
	ControlTotal, ControlCount string
	// Again has a line of PAYEE,MEMO for each invoice that is paid even if it is paid already.
	Again string
	// SkipPaid leaves out the rows for whose invoice another name has paid exactly their sum.
	SkipPaid bool
	// AllowNoMemo means that the rows without a memo have no reference, and are paid all the same.
	AllowNoMemo bool

	// Meanings are those that a person has chosen for the columns of [Desk.Preview]. Without them, the headings decide.
	Meanings []string
	// FirstLine and ConfirmedHeader are those of [payroll.Options].
	FirstLine, ConfirmedHeader int
	// Currencies has the ID of an asset for values in the column of the asset. It may be nil.
	Currencies map[string]string
}

// Preview returns the first rows of the file, and what its columns seem to mean. It asks no node.
func (d *Desk) Preview(p Payroll) (*payroll.Preview, error) {
	if len(p.CSV) > request.MaxBytes {
		return nil, ErrTooLarge
	}
	options := d.optionsFor(&p)
	text, err := p.decode(&options)
	if err != nil {
		return nil, invalid(err)
	}
	preview, err := payroll.PreviewOf(text, options)
	if err != nil {
		return nil, invalid(err)
	}
	return preview, nil
}

// CheckInvoices returns the refusal that [Desk.ProposeRun] would give for paid invoices, so that a preview shows it. It is nil
// after any other result, which says nothing about the invoices: the columns may not have their meanings yet.
func (d *Desk) CheckInvoices(ctx context.Context, p Payroll) error {
	if _, _, err := d.planFile(ctx, p); err != nil && ErrorOf(err).Code == deskapi.CodeInvoicePaid {
		return err
	}
	return nil
}

func (d *Desk) planFile(ctx context.Context, p Payroll) (*payroll.File, *payroll.Run, error) {
	if len(p.CSV) > request.MaxBytes {
		return nil, nil, ErrTooLarge
	}
	book, _ := d.Book()
	name, nameErr := checkName(p.Name)
	file, fileErr := p.parse(d.optionsFor(&p))
	again, againErr := parseAgain(p.Again, book)
	if err := errors.Join(d.checkAccount(p.From), nameErr, fileErr, againErr); err != nil {
		return nil, nil, invalid(err)
	}

	job := payroll.Job{Name: name, Again: again.Has}
	if p.SkipPaid {
		job.SkipPaid = payroll.AnyRow
	}
	run, err := d.plan(ctx, p.From, job, file.Rows)
	return file, run, err
}

// plan compares the rows of a run with what its name has paid, and with the invoices that are paid. The job needs only
// its name, and what it pays again or skips.
func (d *Desk) plan(ctx context.Context, from chain.Address, job payroll.Job, rows []payroll.Row) (*payroll.Run, error) {
	book, _ := d.Book()
	job.Terms = payer.Terms{Signer: &payer.Signer{Account: from}, Audience: audience.Form}
	job.Engine, job.Invoices, job.Assets = d.config.Engine, d.tracker.Invoices, amounts.NewCatalog(d.Nodes())
	job.ReadAddress, job.Timeout = book.Resolve, d.config.Timeout

	run, err := payroll.Plan(ctx, job, rows)
	if err == nil && run.IsEmpty() {
		return nil, invalid(fmt.Errorf("nothing is left to pay, so no request was entered, and the name stays unused\n%s", run.SkipNote()))
	}
	if err == nil {
		err = run.Compare(ctx)
	}
	if err == nil {
		_, err = run.CheckInvoices(ctx) // the request's page has the warnings
	}
	if err != nil {
		return nil, d.explainName(ctx, err, from, job.Name)
	}
	return run, nil
}

// ProposeRun stores the request for a payroll. The notes of its origin say what was skipped, and what may be a mistake.
func (d *Desk) ProposeRun(ctx context.Context, p Payroll) (*Entry, error) {
	file, run, err := d.planFile(ctx, p)
	if err != nil {
		return nil, err
	}
	if err := file.CheckMemos(run); err != nil {
		return nil, invalid(err)
	}
	r, err := request.ProposeRun(ctx, run)
	if err != nil {
		return nil, d.explainName(ctx, err, p.From, run.Result().Name)
	}

	file.CheckBalances(run)
	report := run.WithoutSkipped(file.ReportForDesk(), file.Rows)
	e, err := d.propose(ctx, r, report)
	if err == nil && e.IsOpen() {
		err = d.checkSameFile(e, report)
	}
	if err != nil {
		return nil, err
	}
	return e, nil
}

// parseAgain reads a [Payroll.Again].
func parseAgain(text string, book *addressbook.Book) (payroll.Invoices, error) {
	var values []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			values = append(values, line)
		}
	}
	again, err := payroll.ParseInvoices(values, book.Resolve)
	if err != nil {
		return nil, fmt.Errorf("under “Pay again”, %w", err)
	}
	return again, nil
}

// optionsFor returns what the preview and the reading of a file share.
func (d *Desk) optionsFor(p *Payroll) payroll.Options {
	book, _ := d.Book()
	// A misspelt name counts, so that its row is refused and not skipped. The payer's own name may be a title.
	isName := func(written string) bool {
		address, found := book.Similar(written)
		return found && address != p.From
	}
	return payroll.Options{
		IsKeyFile: isName, Audience: audience.Form, Meanings: p.Meanings, FirstLine: p.FirstLine, ConfirmedHeader: p.ConfirmedHeader,
		AllowNoMemo: p.AllowNoMemo,
	}
}

// parse reads the rows.
func (p *Payroll) parse(options payroll.Options) (*payroll.File, error) {
	for asset := range strings.FieldsSeq(p.Asset) {
		if err := options.SetAsset(asset); err != nil {
			return nil, err
		}
	}
	for currency, asset := range p.Currencies {
		if err := options.SetAsset(currency + "=" + asset); err != nil {
			return nil, fmt.Errorf("%s cannot stand for %s: correct the file", textfile.Quote(currency), textfile.Quote(asset))
		}
	}
	if err := p.setControl(&options); err != nil {
		return nil, fmt.Errorf("control total: %w", err)
	}

	text, err := p.decode(&options)
	if err != nil {
		return nil, err
	}
	file, err := payroll.ParseText(text, options)
	if err != nil {
		return nil, err
	}
	if len(file.Rows) > request.MaxRows {
		return nil, fmt.Errorf("the file has %d rows, and one approval covers at most %d: divide it, and give each part a name of its own",
			len(file.Rows), request.MaxRows)
	}
	return file, nil
}

func (p *Payroll) setControl(options *payroll.Options) error {
	if strings.TrimSpace(p.ControlTotal) != "" {
		if err := options.SetControlTotal(p.ControlTotal); err != nil {
			return err
		}
	}
	if strings.TrimSpace(p.ControlCount) != "" {
		return options.SetControlCount(p.ControlCount)
	}
	return nil
}

func (p *Payroll) decode(options *payroll.Options) (*csvtext.Text, error) {
	text, err := options.Decode(p.CSV)
	if err != nil {
		return nil, err
	}
	if strings.Count(text.CSV, "\n") > maxLines {
		return nil, fmt.Errorf("the file has more than %d lines, and one approval covers at most %d rows: remove empty lines, or divide it",
			maxLines, request.MaxRows)
	}
	return text, nil
}
