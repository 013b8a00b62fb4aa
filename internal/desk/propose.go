package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/textfile"
)

// maxLines bounds the memory for reading a payroll, of which a row takes far more than its text.
const maxLines = 5 * request.MaxRows

// The methods in this file store unsigned requests. They can be repeated: if the same payments wait under the name, or
// are final, that request is returned. Their errors are for a person who has filled in a form.

// Payment is a single payment as a person writes it.
type Payment struct {
	From   chain.Address // one of the desk's accounts
	Name   string
	To     string // an address, or a name in the address book
	Amount string
	Asset  string // a full name, or POS
	Memo   string
}

// ProposePayment stores the request for a payment.
func (d *Desk) ProposePayment(ctx context.Context, p Payment) (*Entry, error) {
	if strings.TrimSpace(p.Asset) == "" {
		return nil, invalid(errors.New("the asset is missing: choose one"))
	}
	asset, err := amounts.NewCatalog(d.Nodes()).Named(ctx, strings.TrimSpace(p.Asset))
	if err != nil {
		return nil, d.Explain(ctx, err)
	}

	book, _ := d.Book()
	name, nameErr := checkName(p.Name)
	to, toErr := book.Resolve(strings.TrimSpace(p.To))
	amount, amountErr := parseAmount(asset, p.Amount)
	memo, memoErr := chain.TextMemo(p.Memo)
	if err := errors.Join(d.checkAccount(p.From), nameErr, toErr, amountErr, memoErr); err != nil {
		return nil, invalid(err)
	}

	part := chain.Part{From: p.From, To: to, Asset: asset.ID, Amount: amount, Memo: memo}
	if err := part.Check(); err != nil {
		return nil, invalid(err)
	}
	tx := chain.Tx{From: p.From}
	payer.SetPayments(&tx, []chain.Part{part})

	r, err := request.Propose(ctx, d.config.Engine, payer.Order{Name: name, Tx: tx, Terms: payer.Terms{Audience: audience.Form}})
	if err != nil {
		return nil, d.explainName(ctx, err, p.From, name)
	}
	return d.propose(ctx, r, payroll.Report{})
}

// parseAmount reads an amount by the rule for files.
func parseAmount(asset amounts.Asset, written string) (uint64, error) {
	plain, err := payroll.PlainAmount(strings.TrimSpace(written), "remove it")
	if err != nil {
		return 0, err
	}
	return asset.Parse(plain)
}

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

	// Meanings are those that a person has chosen for the columns of [Payroll.Preview]. Without them, the headings decide.
	Meanings []string
	// Currencies has the full name of an asset for values in the column of the asset. It may be nil.
	Currencies map[string]string
}

// Preview returns the first rows of the file, and what its columns seem to mean. It asks no node.
func (p *Payroll) Preview() (*payroll.Preview, error) {
	if len(p.CSV) > request.MaxBytes {
		return nil, ErrTooLarge
	}
	text, err := p.decode()
	if err != nil {
		return nil, invalid(err)
	}
	preview, err := payroll.PreviewOf(text, payroll.Options{Audience: audience.Form, Meanings: p.Meanings})
	if err != nil {
		return nil, invalid(err)
	}
	return preview, nil
}

// ProposeRun stores the request for a payroll. The notes of its origin say what was skipped, and what may be a mistake.
func (d *Desk) ProposeRun(ctx context.Context, p Payroll) (*Entry, error) {
	if len(p.CSV) > request.MaxBytes {
		return nil, ErrTooLarge
	}
	book, _ := d.Book()
	name, nameErr := checkName(p.Name)
	file, fileErr := p.parse(func(written string) bool {
		_, isName := book.Address(written)
		return isName
	})
	if err := errors.Join(d.checkAccount(p.From), nameErr, fileErr); err != nil {
		return nil, invalid(err)
	}

	run, err := payroll.Plan(ctx, payroll.Job{
		Name: name, Terms: payer.Terms{Signer: &payer.Signer{Account: p.From}, Audience: audience.Form},
		Engine: d.config.Engine, Assets: amounts.NewCatalog(d.Nodes()), ReadAddress: book.Resolve, Timeout: d.config.Timeout,
	}, file.Rows)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	r, err := request.ProposeRun(ctx, run)
	if err != nil {
		return nil, d.explainName(ctx, err, p.From, name)
	}
	return d.propose(ctx, r, file.ReportOfUpload())
}

// parse reads the rows. isName tells a payee that is called Total from the label of a total.
func (p *Payroll) parse(isName func(written string) bool) (*payroll.File, error) {
	options := payroll.Options{IsKeyFile: isName, Audience: audience.Form, Meanings: p.Meanings}
	for _, asset := range strings.Fields(p.Asset) {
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

	text, err := p.decode()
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

func (p *Payroll) decode() (*csvtext.Text, error) {
	text, err := csvtext.Decode(p.CSV)
	if err != nil {
		return nil, err
	}
	if strings.Count(text.CSV, "\n") > maxLines {
		return nil, fmt.Errorf("the file has more than %d lines, and one approval covers at most %d rows: remove empty lines, or divide it",
			maxLines, request.MaxRows)
	}
	return text, nil
}

// ProposeCancellation stores the request that cancels what is unpaid of another, which may be rejected.
func (d *Desk) ProposeCancellation(ctx context.Context, id chain.Hash) (*Entry, error) {
	e, err := d.Get(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case e.Cancellation:
		return nil, invalid(errors.New("this request is a cancellation itself: approve or reject it"))
	case !e.Opened.IsOpen():
		return nil, hasEnded(e)
	case !slices.Contains(d.config.Accounts, e.Sender):
		return nil, refuse(http.StatusUnprocessableEntity, CodeNotOurs, "only its sender, %s, can cancel the request", e.Sender)
	}

	r, err := d.tracker.ProposeCancellation(ctx, e.Opened.Request(), payer.Terms{})
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	return d.propose(ctx, r, payroll.Report{})
}

// propose is [Desk.submit] for a request that was just made, and so differs from any other by its expiry.
func (d *Desk) propose(ctx context.Context, r *request.Request, report payroll.Report) (*Entry, error) {
	e, err := d.submit(ctx, r, report)
	waits, isRefused := errors.AsType[*nameWaitsError](err)
	if !isRefused || !waits.rival.Opened.Request().SamePayments(r) {
		return e, err
	}
	if err := d.checkWithheld(waits.rival, report); err != nil {
		return nil, err
	}

	if waits.rival.Name == "" { // it has lost the name, and its ticket shows that this is the right one
		named, err := request.New(r.Name(), waits.rival.Opened.Request().Files()...)
		if err != nil {
			return nil, invalid(err)
		}
		return d.submit(ctx, named, report)
	}
	return d.keep(ctx, waits.rival, false)
}

// checkName returns a name without what a person cannot see in a form.
func checkName(written string) (string, error) {
	name := settlement.VisibleName(written)
	switch {
	case name == "":
		return "", errors.New("the name is missing: give one such as invoice-17, which the chain then pays only once")
	case len(name) > approval.MaxNameBytes:
		return "", fmt.Errorf("the name has more than %d bytes", approval.MaxNameBytes)
	}
	return name, nil
}

func (d *Desk) checkAccount(account chain.Address) error {
	if !slices.Contains(d.config.Accounts, account) {
		return fmt.Errorf("%s is not an account of this desk", account)
	}
	return nil
}
