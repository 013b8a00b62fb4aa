package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// fromFirstPayment returns the table that a person sees in a preview, given the one that has the whole text. It guesses no
// header: a desk pays only addresses and the names of its book, so the payments begin at the first line that has one. The
// line above is the header, unless it has only one field.
func (t *table) fromFirstPayment(separators string, options *Options) (*table, error) {
	separator, start := options.bestSplit(t.body, separators)
	first, err := options.firstPayment(start)
	if err != nil {
		return nil, err
	}
	if first > 0 && len(start[first-1].fields) > 1 {
		return t.below(separator, start[:first-1], start[first-1]), nil
	}

	headless := &table{text: t.text, separator: separator, titles: start[:first], top: start[first], body: t.body}
	if first > 0 {
		headless.body = t.after(start[first-1])
	}
	return headless, nil
}

// bestSplit returns the separator with which most of the first records have several fields, and a payee or known
// headings among them. It also returns those first records.
func (o *Options) bestSplit(text, separators string) (best rune, start []record) {
	most := -1
	for _, separator := range separators {
		records, count := firstRecords(text, separator), 0
		for _, r := range records {
			if r.width > 1 && (o.namesPayee(r) || o.isCompleteHeader(r)) {
				count++
			}
		}
		if count > most {
			best, start, most = separator, records, count
		}
	}
	return best, start
}

func (o *Options) namesPayee(r record) bool { return slices.ContainsFunc(r.fields, o.isPayee) }

// firstPayment returns the index of the record with which the payments begin. If that is len(start), they follow a header.
func (o *Options) firstPayment(start []record) (int, error) {
	if o.FirstLine > 0 {
		at := slices.IndexFunc(start, func(r record) bool { return r.line >= o.FirstLine })
		if at < 0 {
			return 0, fmt.Errorf("the payments cannot begin in line %d: choose one up to %d", o.FirstLine, start[len(start)-1].line)
		}
		return at, nil
	}

	// Below known headings, a row with an unknown payee is reported as such, and not taken for the header.
	if header := o.completeHeader(start); header >= 0 {
		return header + 1, nil
	}
	if at := slices.IndexFunc(start, o.namesPayee); at >= 0 {
		for i, r := range slices.Backward(start[:at]) {
			if o.isPartialHeader(r) && len(r.fields) >= len(start[at].fields) { // and no report's parameter, such as "Payee: all"
				return i + 1, nil
			}
		}
		return at, nil
	}
	return 0, fmt.Errorf("no line up to line %d has an address or a name of the address book: correct the payees, "+
		"or remove the lines above them", start[len(start)-1].line)
}

// checkTitles refuses a file if a line above its header, or else above its first payment, may be a payment.
func (t *table) checkTitles(l *layout, options *Options) error {
	to, amount := l.column(roleTo), l.column(roleAmount)
	for _, title := range t.titles {
		// Above a header, a name may be a title or its author. It needs an error as its amount, or a word above unknown headings.
		written := title.field(amount.number - 1)
		mayBeRow := !t.hasHeader || isCellError(written) || (written != "" && !t.hasKnownHeader(l, options))
		hasPayee := l.previewed && mayBeRow && options.isPayee(title.field(to.number-1))
		hasPayee = hasPayee || (l.previewed && options.isRowInOneField(title))
		if !hasPayee && !isAmount(written) && !mayBePayment(title) {
			continue
		}
		if !t.hasHeader {
			return fmt.Errorf("line %d may be a payment, but they begin in line %d: correct, move or remove it", title.line, t.top.line)
		}
		return fmt.Errorf("line %d may be a payment, but is above the header in line %d: correct, move or remove it",
			title.line, t.top.line)
	}
	return nil
}

// checkSkipped refuses a file if a line above its first payment may be one too.
func (t *table) checkSkipped(l *layout, options *Options) error {
	if err := t.checkTitles(l, options); err != nil || !l.previewed {
		return err
	}
	to, amount := l.column(roleTo), l.column(roleAmount)

	// A wrong first row hides the header above it, if no heading is known.
	isUnknown := !t.hasKnownHeader(l, options) && !options.isCompleteHeader(t.top)
	hidesHeader := isUnknown && t.hasOtherHeader(l)
	if !t.hasHeader && hidesHeader {
		return fmt.Errorf("line %d may be a payment, but they begin in line %d: correct it, or remove the lines above the payments",
			t.titles[len(t.titles)-1].line, t.top.line)
	}
	if !t.hasHeader {
		return nil
	}

	hasValues := isUnknown && t.hasDigitInHeader()
	isDoubtful := hidesHeader || hasValues || t.needsConfirmation(amount, options) || t.hasPayeeAsHeading(to, options)
	if isDoubtful && options.ConfirmedHeader != t.top.line {
		payee := ""
		if !options.isPayee(to.name) {
			payee = fmt.Sprintf(" to %s, whom the address book lacks", textfile.Quote(to.name))
		}
		return fmt.Errorf("line %[1]d is read as the header, but may be a payment%[2]s. If it is one, correct it, or let the payments "+
			"begin in line %[1]d. Otherwise, confirm that it has only headings", t.top.line, payee)
	}
	return nil
}

// isRowInOneField reports whether a record has a payee and an amount, with another separator than the file.
func (o *Options) isRowInOneField(r record) bool {
	fields := trim(strings.FieldsFunc(r.field(0), func(c rune) bool { return strings.ContainsRune(csvtext.Separators, c) }))
	return len(r.fields) == 1 && slices.ContainsFunc(fields, o.isPayee) && slices.ContainsFunc(fields, isAmount)
}

// hasOtherHeader reports whether a skipped line has something in the columns of the payee and the amount.
func (t *table) hasOtherHeader(l *layout) bool {
	to, amount := l.column(roleTo), l.column(roleAmount)
	return slices.ContainsFunc(t.titles, func(r record) bool { return r.field(to.number-1) != "" && r.field(amount.number-1) != "" })
}

// hasDigitInHeader reports whether the header may have an invoice's number or a mistyped amount.
func (t *table) hasDigitInHeader() bool { return slices.ContainsFunc(t.top.fields, hasDigit) }

// mayNeedConfirmation reports whether [table.checkSkipped] refuses the header for some choice of the columns.
func (t *table) mayNeedConfirmation(l *layout, options *Options) bool {
	hasWideTitle := slices.ContainsFunc(t.titles, func(r record) bool { return len(r.fields) > 1 })
	if !options.isCompleteHeader(t.top) && (hasWideTitle || t.hasDigitInHeader()) {
		return true
	}
	return slices.ContainsFunc(l.columns, func(c *column) bool { return t.needsConfirmation(c, options) || t.hasPayeeAsHeading(c, options) })
}

// needsConfirmation reports whether the header may be a payment if a column is the amount: it has a number there, nothing,
// or a spreadsheet's error such as #N/A.
func (t *table) needsConfirmation(amount *column, options *Options) bool {
	return !options.isCompleteHeader(t.top) && (amount.name == "" || isAmount(amount.name) || isCellError(amount.name))
}

func isCellError(field string) bool { return strings.HasPrefix(field, "#") }

// hasPayeeAsHeading reports whether the header may be a payment if a column is the payee.
func (t *table) hasPayeeAsHeading(to *column, options *Options) bool {
	return !options.isCompleteHeader(t.top) && options.isPayee(to.name)
}

// hasKnownHeader reports whether the column of the payee or of the amount has a recognised heading.
func (t *table) hasKnownHeader(l *layout, options *Options) bool {
	chosen := record{fields: []string{l.column(roleTo).name, l.column(roleAmount).name}}
	return t.hasHeader && options.hasKnownHeading(chosen)
}

// doubtAboutStart returns the warning if a header that [table.checkSkipped] has let pass may still be a payment, whose payee
// is unknown and whose amount is no number.
func (t *table) doubtAboutStart(l *layout, options *Options) (_ Warning, isDoubtful bool) {
	if !t.hasHeader || t.hasKnownHeader(l, options) {
		return Warning{}, false
	}

	warning := Warning{Kind: KindFormat, Lines: []int{t.top.line}}
	warning.Text = fmt.Sprintf("line %d: read as the header, and not as a payment", t.top.line)
	if !l.previewed { // nobody has seen it
		warning.Text += ". If that is right, name its headings in --column"
		return warning, !options.isCompleteHeader(t.top)
	}
	return warning, t.hasOtherHeader(l)
}

// withholdHeadings makes reports name the withheld columns by their numbers. It is for every header without a known
// heading: whatever a person confirms, that may be a row, whose private values a desk would keep for ever.
func (l *layout) withholdHeadings() {
	for _, c := range l.columns {
		c.anonymous = c.isUnused() && c.withheld
	}
}
