package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

const (
	// Withheld is the meaning of a column that has no bearing on the payments, and whose values appear in no [Report].
	Withheld = "withheld"
	// Shown is like Withheld, but approvers see the values. The other meanings are the roles of --column.
	Shown = "unused"

	previewRows = 3
	// maxPreviewColumns and maxCurrencies bound the fields of a form.
	maxPreviewColumns = 100
	maxCurrencies     = 20
)

// Preview is the beginning of a file, from which a person chooses [Options.Meanings].
type Preview struct {
	Rows    int   // below the header, with totals and others that are skipped
	Lines   []int // of the first rows
	Columns []PreviewColumn
	// Skipped are the lines above the header or, without one, above the first payment.
	Skipped []PreviewLine
	// Header is the line with the headings; 0 if there is none.
	Header int
	// HeaderMayBePayment means that some choices of the amount need [Options.ConfirmedHeader].
	HeaderMayBePayment bool
	// OtherSheets names those of a workbook that are skipped.
	OtherSheets []string
	// Currencies are the values of the asset's column that are not IDs of assets.
	Currencies []string
}

// PreviewLine is a line of a file that is not empty.
type PreviewLine struct {
	Number int
	Fields []string
}

// PreviewColumn is a column of a [Preview].
type PreviewColumn struct {
	Number  int      // from 1
	Heading string   // may be empty
	Values  []string // for each of the preview's lines
	Meaning string   // as chosen or recognised; empty if it is doubtful
}

// PreviewOf describes a file even if its rows are wrong. It keeps the options' meanings if they fit its columns.
func PreviewOf(text *csvtext.Text, options Options) (*Preview, error) {
	options.previewed = true
	t, err := findTable(text, &options)
	if err != nil {
		return nil, err
	}
	l := newLayout(t, &options)
	if len(l.columns) > maxPreviewColumns {
		return nil, fmt.Errorf("the file has more than %d columns: remove those that are not needed", maxPreviewColumns)
	}

	preview := &Preview{Columns: make([]PreviewColumn, len(l.columns)), OtherSheets: text.OtherSheets}
	for _, title := range t.titles {
		preview.Skipped = append(preview.Skipped, PreviewLine{Number: title.line, Fields: title.fields})
	}
	if t.hasHeader {
		preview.Header = t.top.line
		preview.HeaderMayBePayment = t.mayNeedConfirmation(l, &options)
	}

	meanings := options.Meanings
	if len(meanings) != len(l.columns) {
		meanings = l.guessMeanings(t, &options)
	}
	for i, c := range l.columns {
		preview.Columns[i] = PreviewColumn{Number: c.number, Heading: c.name, Meaning: meanings[i]}
	}

	assets := slices.Index(meanings, string(roleAsset))
	for r, err := range t.rows() {
		if err != nil {
			return nil, err
		}
		preview.addRow(r)
		preview.addCurrency(r.field(assets))
	}
	if preview.Rows == 0 {
		return nil, errNoPayments
	}
	return preview, nil
}

func (p *Preview) addRow(r record) {
	p.Rows++
	if p.Rows > previewRows {
		return
	}
	p.Lines = append(p.Lines, r.line)
	for i := range p.Columns {
		p.Columns[i].Values = append(p.Columns[i].Values, r.field(i))
	}
}

func (p *Preview) addCurrency(written string) {
	isKnown := slices.ContainsFunc(p.Currencies, func(other string) bool { return strings.EqualFold(other, written) })
	if written != "" && !isKnown && !isAsset(strings.ToUpper(written)) && len(p.Currencies) < maxCurrencies {
		p.Currencies = append(p.Currencies, written)
	}
}

// guessMeanings leaves open each column that would be refused without a choice, so that a person has to make one.
func (l *layout) guessMeanings(t *table, options *Options) []string {
	isDoubtful := map[*column]bool{}
	for _, use := range roles {
		found := l.namedAs(use)
		for _, c := range found {
			isDoubtful[c] = len(found) > 1
		}
		if len(found) == 1 {
			found[0].role = use
		}
	}

	// Without a heading for the payee, the address book shows where the payees are.
	if l.column(roleTo) == nil && len(l.namedAs(roleTo)) == 0 {
		found := l.withPayees(t, options)
		for _, c := range found {
			isDoubtful[c] = len(found) > 1
		}
		if len(found) == 1 {
			found[0].role = roleTo
		}
	}

	for r, err := range t.rows() {
		if err != nil {
			break // reading the payments reports it
		}
		for i, c := range l.columns {
			if c.role == "" && !isDoubtful[c] && r.field(i) != "" {
				what, _ := l.resemblance(c.words, r.field(i))
				isDoubtful[c] = what != "" || l.isMisspeltMemo(c)
			}
		}
	}

	meanings := make([]string, len(l.columns))
	for i, c := range l.columns {
		meanings[i] = string(c.role)
		if c.role == "" && !isDoubtful[c] {
			meanings[i] = Withheld
		}
	}
	return meanings
}

// withPayees returns the columns without a role that have an address or a name of the address book.
func (l *layout) withPayees(t *table, options *Options) []*column {
	first := firstRecords(t.body, t.separator)
	return l.matching(func(c *column) bool {
		return c.isUnused() && slices.ContainsFunc(first, func(r record) bool { return options.isPayee(r.field(c.number - 1)) })
	})
}

// applyMeanings gives each column the role that a person has chosen in a preview.
func (l *layout) applyMeanings(meanings []string) error {
	if len(meanings) != len(l.columns) {
		return errors.New("the columns of the form are not those of the file: check them again")
	}
	for _, c := range l.columns {
		c.role, c.setByFlag = "", true
	}

	for i, c := range l.columns {
		use := role(meanings[i])
		switch {
		case use == Shown, use == Withheld:
			c.withheld = use == Withheld
		case !slices.Contains(roles, use):
			return fmt.Errorf("choose what the column %s means", c)
		case l.column(use) != nil:
			return fmt.Errorf("the columns %s and %s have the same meaning: keep it for one of them", l.column(use), c)
		default:
			c.role = use
		}
	}

	if l.column(roleTo) == nil || l.column(roleAmount) == nil {
		return errors.New("choose one column as the payee, and one as the amount")
	}
	return nil
}
