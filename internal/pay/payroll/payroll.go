// Package payroll reads payments from a CSV file or a workbook, and pays them in deals.
package payroll

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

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
	Report
	// Assumption is what the reader has taken for granted without a warning, if anything.
	Assumption string

	warnings []Warning // those of the report
	parser   *parser
}

// Parse reads a file's content. An error names the wrong lines.
func Parse(content []byte, options Options) (*File, error) {
	text, err := options.Decode(content)
	if err != nil {
		return nil, err
	}
	return ParseText(text, options)
}

// Decode is the first step of [Parse]. Of several sheets, it reads the one that names payees.
func (o *Options) Decode(content []byte) (*csvtext.Text, error) {
	return csvtext.Decode(content, func(value string) bool { return address.MatchString(value) || o.isPayee(value) })
}

// ParseText is [Parse] for a file that is already decoded.
func ParseText(text *csvtext.Text, options Options) (*File, error) {
	options.previewed = options.Meanings != nil
	if options.Now.IsZero() {
		options.Now = time.Now()
	}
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

	if err := table.checkSkipped(layout, &options); err != nil {
		return nil, err
	}
	if !table.hasKnownHeader(layout, &options) {
		layout.withholdHeadings()
	}

	p := &parser{options: &options, layout: layout, units: map[string]string{}, subtotals: subtotals{byPayee: map[string]*sum{}}}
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
	return p.finish(table)
}

// parser sorts the records below the header into payments, skipped rows and faults.
type parser struct {
	options *Options
	layout  *layout
	rows    []Row
	sums    sums
	errs    Errors

	warnings  []Warning // whose texts lack their lines
	subtotals subtotals

	units             map[string]string // by asset, the currency with which a workbook shows its amounts
	wrongAssets       []string          // reported once, because one field of a form corrects all their rows
	lastNamedAsset    string            // of the last row whose field for it is not empty
	namesDefaultAsset bool              // a row has named the asset of the options
	emptyAssetLines   []int             // whose asset is empty below another than that

	zeroLines, totalLines []int // skipped
	unpaidLines           []int // skipped: they have a payee, and the amount 0
	bareTotalLines        []int // totals without a label, below the last payment so far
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
		p.skipZero(row)
		return nil
	}

	if !p.hasRecipient(row) {
		return p.skipTotal(row, r)
	}
	p.refuseBareTotals()
	if err := cmp.Or(p.checkCells(row), p.checkNoTotal(row, r)); err != nil {
		return err
	}
	p.checkSubtotal(row, r)
	if p.layout.mayBeSplit(r) || p.layout.mayBeSplitUnseen(r) {
		p.warn(KindFormat, r.line, "the amount ends at the comma, but may continue in the next field")
	}
	p.sums.add(row)

	for _, err := range p.layout.checkIgnored(r) {
		p.errs.Add(r.line, err)
	}
	return p.addPayment(row, p.layout.asShown(r))
}

func (p *parser) skipZero(row Row) {
	if p.hasRecipient(row) {
		p.unpaidLines = append(p.unpaidLines, row.Line)
	} else {
		p.zeroLines = append(p.zeroLines, row.Line)
	}
}

// addPayment finds the asset of a row, and keeps the row.
func (p *parser) addPayment(row Row, r record) (err error) {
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

	p.layout.keepUnused(len(p.rows)-1, r)
	p.layout.addToGroups(row, r)
	p.checkCredit(r)
	p.checkWrittenAsset(row, written)
	return p.checkUnit(row, r)
}

// finish makes the checks that need all rows.
func (p *parser) finish(t *table) (*File, error) {
	p.checkTotalOnTop()
	p.checkDirections()
	p.checkEmptyAssets()
	cautions, assumption := p.cautions()
	file := &File{Rows: p.rows, Report: p.report(t), Assumption: assumption, parser: p}
	if file.Assumption != "" {
		file.Notes = append(file.Notes, assumptionPrefix+file.Assumption)
	}
	file.add(slices.Concat(p.lineWarnings(), p.fileWarnings(t), cautions)...)

	stated, err := p.options.control.check(p.rows, &p.sums.all.amount)
	if err != nil {
		for _, warning := range file.Warnings() { // they often explain the difference
			err = fmt.Errorf("%w\n%s", err, WarningPrefix+warning.Text)
		}
		return nil, err
	}
	file.ControlTotal = stated
	return file, nil
}
