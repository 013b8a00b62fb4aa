package web

import (
	"cmp"
	"encoding/base64"
	"net/http"
	"slices"
	"strconv"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/payroll"
)

// uploadedFile is the file on the page of columns. That page carries it, so the desk stores nothing between the steps.
type uploadedFile struct {
	*payroll.Preview
	Name       string
	Content    string // in base64
	Currencies []currencyChoice
	// IsHeaderConfirmed is the state of the box below a header that may be a payment.
	IsHeaderConfirmed bool
}

// currencyChoice asks what a value in the column of the asset stands for.
type currencyChoice struct {
	Written, Asset string
	IsImplied      bool // by the asset of the run
}

// Meanings lists what a column can mean.
func (*uploadedFile) Meanings() []struct{ Value, Label string } {
	return []struct{ Value, Label string }{
		{"to", "Payee"}, {"amount", "Amount"}, {"asset", "Currency or asset"}, {"memo", "Memo, public"},
		{"from", "Paying account"}, {payroll.Withheld, "Not used, withheld"}, {payroll.Shown, "Not used, shown"},
	}
}

// NamesAssets reports whether a column is chosen for the currency or asset.
func (f *uploadedFile) NamesAssets() bool {
	return slices.ContainsFunc(f.Columns, func(c payroll.PreviewColumn) bool { return c.Meaning == "asset" })
}

// uploadRun serves both steps of an upload. The first has the field preview, and leads to the page of columns. Without
// it, a file is entered at once, and its headings decide.
func (s *site) uploadRun(w http.ResponseWriter, r *http.Request) error {
	run, err := runOf(r)
	if err != nil {
		return err
	}
	if r.Form.Has("preview") || hasOtherRows(r) {
		return s.showColumns(w, r, run, nil)
	}

	e, err := s.desk.ProposeRun(r.Context(), run)
	if err != nil {
		return s.showColumns(w, r, run, err)
	}
	showEntered(w, r, e)
	return nil
}

// attachedName returns the name of the file that a form has attached, or "".
func attachedName(r *http.Request) string {
	if r.MultipartForm == nil || len(r.MultipartForm.File["file"]) == 0 {
		return ""
	}
	return r.MultipartForm.File["file"][0].Filename
}

// isReplacement reports whether the page of columns was submitted with another file, which the person has to see first.
func isReplacement(r *http.Request) bool { return r.Form.Has("content") && attachedName(r) != "" }

// hasOtherRows reports whether a form has other first rows than its page has shown.
func hasOtherRows(r *http.Request) bool {
	chosen, shown := r.Form.Get("first-line"), r.Form.Get("shown-first-line")
	return isReplacement(r) || (chosen != "" && shown != "" && chosen != shown)
}

func runOf(r *http.Request) (run desk.Payroll, err error) {
	run = desk.Payroll{
		Name: r.Form.Get("name"), Asset: r.Form.Get("asset"), Meanings: r.Form["meaning"],
		ControlTotal: r.Form.Get("control-total"), ControlCount: r.Form.Get("control-count"), Again: r.Form.Get("pay-again"),
		AllowNoMemo: r.Form.Get("allow-no-memo") != "", SkipPaid: r.Form.Get("skip-paid") != "",
	}
	if run.From, err = accountOf(r); err != nil {
		return run, err
	}

	if !isReplacement(r) { // without a number, the first line with a payee decides, and nothing is confirmed
		run.FirstLine, _ = strconv.Atoi(r.Form.Get("first-line"))
		run.ConfirmedHeader, _ = strconv.Atoi(r.Form.Get("header"))
	}

	currencies, assets := r.Form["currency"], r.Form["currency-asset"]
	if len(currencies) != len(assets) {
		return run, errBadForm
	}
	run.Currencies = map[string]string{}
	for i, currency := range currencies {
		if assets[i] != "" && slices.Contains(run.Meanings, "asset") {
			run.Currencies[currency] = assets[i]
		}
	}

	if !r.Form.Has("content") || isReplacement(r) {
		run.CSV, err = fileOf(r)
		return run, err
	}
	if run.CSV, err = base64.RawURLEncoding.DecodeString(r.Form.Get("content")); err != nil {
		return run, errBadForm
	}
	return run, nil
}

// showColumns shows the first rows of a file, and the reason why it was not entered, if there is one. It fails if the
// file cannot be read at all.
func (s *site) showColumns(w http.ResponseWriter, r *http.Request, run desk.Payroll, failure error) error {
	preview, err := s.preview(r, run)
	if err != nil && run.FirstLine > 0 {
		failure, run.FirstLine = cmp.Or(failure, err), 0
		preview, err = s.preview(r, run)
	}
	if err != nil && isReplacement(r) {
		return s.keepEarlierFile(w, r, err)
	}
	if err != nil {
		return cmp.Or(failure, err)
	}

	file := &uploadedFile{
		Preview: preview, Name: cmp.Or(attachedName(r), r.Form.Get("file-name")),
		Content: base64.RawURLEncoding.EncodeToString(run.CSV), IsHeaderConfirmed: run.ConfirmedHeader == preview.Header,
	}
	for _, written := range preview.Currencies {
		file.Currencies = append(file.Currencies, currencyChoice{
			Written: written, Asset: run.Currencies[written], IsImplied: payroll.IsCurrencyOf(written, run.Asset),
		})
	}

	if failure == nil {
		failure = s.desk.CheckInvoices(r.Context(), withMeanings(run, preview))
	}
	p, body := s.filledIn(r, "columns", failure)
	body.File = file
	return p.write(w, "columns")
}

// withMeanings returns the run that the page of a preview would submit as it is.
func withMeanings(run desk.Payroll, preview *payroll.Preview) desk.Payroll {
	run.Meanings = nil
	for _, c := range preview.Columns {
		run.Meanings = append(run.Meanings, c.Meaning)
	}
	return run
}

// keepEarlierFile shows the page of columns as it was, with the reason why the file that should replace it is unreadable.
func (s *site) keepEarlierFile(w http.ResponseWriter, r *http.Request, unreadable error) error {
	refusal := *desk.ErrorOf(unreadable)
	refusal.Message += "\nthe attached file was not taken, so the rows below are still those of the earlier file"

	delete(r.MultipartForm.File, "file")
	run, err := runOf(r)
	if err != nil {
		return err
	}
	return s.showColumns(w, r, run, &refusal)
}

// preview keeps the meanings of a form as far as they hold for its rows. A change never shows a column, and never
// publishes one that was withheld.
func (s *site) preview(r *http.Request, run desk.Payroll) (*payroll.Preview, error) {
	preview, err := s.desk.Preview(run)
	if err != nil || !hasOtherRows(r) {
		return preview, err
	}

	headings, chosen := r.Form["heading"], r.Form["meaning"]
	if !hasHeadings(preview, headings) {
		run.Meanings = nil
		if preview, err = s.desk.Preview(run); err != nil {
			return nil, err
		}
	}
	for i, c := range preview.Columns {
		at := slices.Index(headings, c.Heading)
		wasWithheld := c.Heading != "" && at >= 0 && at < len(chosen) && chosen[at] == payroll.Withheld
		if c.Meaning == payroll.Shown || (run.Meanings == nil && wasWithheld) {
			preview.Columns[i].Meaning = payroll.Withheld
		}
	}
	return preview, nil
}

func hasHeadings(preview *payroll.Preview, headings []string) bool {
	return slices.EqualFunc(preview.Columns, headings, func(c payroll.PreviewColumn, heading string) bool { return c.Heading == heading })
}
