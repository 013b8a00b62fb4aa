// Package payroll reads payments from a CSV file or a workbook, and pays them in deals.
package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
)

const (
	// MaxBytes is the size of the largest file.
	MaxBytes = 32 << 20
	// maxErrors is how many wrong lines are reported at once.
	maxErrors = 20
)

// Row is one payment. Its amount has a decimal point, if any, and no thousands separators.
type Row struct {
	Line                          int // from 1
	From, To, Amount, Asset, Memo string
}

// Errors collects the faults of a file by line.
type Errors []error

// Add records the fault of a line.
func (e *Errors) Add(line int, err error) { *e = append(*e, fmt.Errorf("line %d: %w", line, err)) }

// Full reports whether there are enough errors to stop reading.
func (e *Errors) Full() bool { return len(*e) >= maxErrors }

// Err joins the errors, and is nil if there are none.
func (e *Errors) Err() error {
	err := errors.Join(*e...)
	if e.Full() {
		return fmt.Errorf("%w\nlater lines were not checked", err)
	}
	return err
}

// File is the content of a payroll file.
type File struct {
	Rows []Row // at least one
	// Notes say which columns were used, and what was left out, and what may be a mistake.
	Notes []string
}

// WarningPrefix begins each note of a [File] that is a warning.
const WarningPrefix = "warning: "

// Warnings returns the warnings among some notes, without their prefix.
func Warnings(notes []string) (warnings []string) {
	for _, note := range notes {
		if warning, isWarning := strings.CutPrefix(note, WarningPrefix); isWarning {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// Parse reads a file's content. An error names the wrong lines.
func Parse(content []byte, options Options) (*File, error) {
	text, err := csvtext.Decode(content)
	if err != nil {
		return nil, err
	}
	return ParseText(text, options)
}

// ParseText is [Parse] for a file that is already decoded.
func ParseText(text *csvtext.Text, options Options) (*File, error) {
	options.previewed = options.Meanings != nil
	table, err := findTable(text, &options)
	if err != nil {
		return nil, err
	}
	layout, err := layoutOf(table, &options)
	if err != nil && options.previewed { // the fault is in the form
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("line %d: %w", table.top.line, err)
	}

	if err := table.checkTitles(layout.column(roleAmount)); err != nil {
		return nil, err
	}

	p := &parser{options: &options, layout: layout, units: map[string]string{}}
	for record, err := range table.rows() {
		if err != nil {
			return nil, err
		}
		p.add(record)
		if p.errs.Full() {
			break
		}
	}

	if len(p.errs) > 0 {
		return nil, p.errs.Err()
	}
	if len(p.rows) == 0 {
		return nil, errNoPayments
	}
	return &File{Rows: p.rows, Notes: p.notes(table)}, nil
}

// parser sorts the records below the header into payments, skipped rows and faults.
type parser struct {
	options *Options
	layout  *layout
	rows    []Row
	sums    sums
	errs    Errors

	units        map[string]string // by asset, the currency with which a workbook shows its amounts
	wrongAssets  []string          // reported once, because one field of a form corrects all their rows
	guessedLines []int             // whose memo depends on the code page

	zeroLines, totalLines          []int // skipped
	bareTotalLines                 []int // totals without a label, below the last payment so far
	possibleTotalLines, splitLines []int // paid with a warning
}

func (p *parser) add(r record) {
	if err := p.addRow(r); err != nil {
		p.errs.Add(r.line, err)
	}
}

func (p *parser) addRow(r record) error {
	row, err := p.layout.row(r)
	if err != nil {
		return err
	}
	if strings.Trim(row.Amount, "0") == "" {
		p.zeroLines = append(p.zeroLines, r.line)
		return nil
	}

	if !p.hasRecipient(row) {
		return p.skipTotal(row, r)
	}
	p.refuseBareTotals()
	if err := p.checkNoTotal(row, r); err != nil {
		return err
	}
	if p.layout.mayBeSplit(r) || p.layout.mayBeSplitUnseen(r) {
		p.splitLines = append(p.splitLines, r.line)
	}
	if p.layout.certain(row.Memo) != row.Memo {
		p.guessedLines = append(p.guessedLines, r.line)
	}
	p.sums.add(row)

	p.layout.noteCautions(r)
	for _, err := range p.layout.checkIgnored(r) {
		p.errs.Add(r.line, err)
	}
	if row.Asset == "" && p.layout.standard && p.options.asset == "" {
		return fmt.Errorf("%s; the asset %s", p.layout.expected(),
			p.options.Audience.Choose("must not be empty without --asset", "is empty: fill it in, or choose it in this form"))
	}
	written := row.Asset
	if slices.Contains(p.wrongAssets, written) {
		return nil
	}
	row.Asset, err = p.options.assetOf(written, p.layout.column(roleAsset))
	if err != nil {
		if written != "" && p.options.Audience == audience.Form {
			p.wrongAssets = append(p.wrongAssets, written)
		}
		return err
	}
	p.rows = append(p.rows, row)
	return p.checkUnit(row, r)
}

func (p *parser) notes(t *table) []string {
	notes := p.layout.describe()
	skipped := func(lines []int, why string) {
		if len(lines) > 0 {
			notes = append(notes, fmt.Sprintf("skipped %s: %s", listLines(lines), why))
		}
	}
	skipped(t.titleLines(), "above the header")
	skipped(p.zeroLines, "the amount is 0")
	skipped(p.totalLines, "a total of the rows above")

	warn := func(lines []int, why string) {
		if len(lines) > 0 {
			notes = append(notes, WarningPrefix+listLines(lines)+": "+why)
		}
	}
	warn(p.possibleTotalLines, "read as a payment, but may be a total: the amount is the sum of the rows above")
	warn(p.splitLines, "the amount ends at the comma, but may continue in the next field")
	warn(p.guessedLines, "the memo was read as Windows-1252: if its letters are wrong, save the file as CSV UTF-8")

	hasKnownHeading := p.options.hasHeading(t.top, roleTo) || p.options.hasHeading(t.top, roleAmount)
	isConfirmed := p.options.previewed && p.options.mayBeHeader(t.top)
	if t.hasHeader && !hasKnownHeading && !isConfirmed {
		warn([]int{t.top.line}, "read as the header, and not as a payment")
	}
	return append(notes, p.layout.cautions()...)
}
