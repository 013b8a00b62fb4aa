package payroll

import (
	"fmt"
	"slices"
	"strings"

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

// checkSkipped refuses a file if a line above its first payment may be one too.
func (t *table) checkSkipped(l *layout, options *Options) error {
	to, amount := l.column(roleTo), l.column(roleAmount)
	for _, title := range t.titles {
		// Above a header, a name may be a title or its author. It needs an error as its amount, or a word above unknown headings.
		written := title.field(amount.number - 1)
		mayBeRow := !t.hasHeader || isCellError(written) || (written != "" && !t.hasKnownHeader(l, options))
		hasPayee := l.previewed && mayBeRow && options.isPayee(title.field(to.number-1))
		if !hasPayee && !isAmount(written) && !mayBePayment(title) {
			continue
		}
		if !t.hasHeader {
			return fmt.Errorf("line %d may be a payment, but they begin in line %d: correct, move or remove it", title.line, t.top.line)
		}
		return fmt.Errorf("line %d may be a payment, but is above the header in line %d: correct, move or remove it",
			title.line, t.top.line)
	}

	isDoubtful := l.previewed && t.hasHeader && (t.needsConfirmation(amount, options) || t.hasPayeeAsHeading(to, options))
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
	return t.hasHeader && (options.hasKnownHeading(chosen) || (!l.previewed && options.hasKnownHeading(t.top)))
}

// doubtAboutStart returns the warning if a line that [table.checkSkipped] has let pass may still be a payment, whose payee
// is unknown and whose amount is no number.
func (t *table) doubtAboutStart(l *layout, options *Options) (_ Warning, isDoubtful bool) {
	if t.hasKnownHeader(l, options) {
		return Warning{}, false
	}
	about := func(line int, text string) (Warning, bool) {
		return Warning{Kind: KindFormat, Text: fmt.Sprintf("line %d: %s", line, text), Lines: []int{line}}, true
	}

	to, amount := l.column(roleTo), l.column(roleAmount)
	mayBeHeader := func(r record) bool { return r.field(to.number-1) != "" && r.field(amount.number-1) != "" }
	hasOtherHeader := slices.ContainsFunc(t.titles, mayBeHeader)
	switch {
	case t.hasHeader && !l.previewed: // nobody has seen it
		return about(t.top.line, "read as the header, and not as a payment. If that is right, name its headings in --column")
	case t.hasHeader && (hasOtherHeader || (hasDigit(amount.name) && options.ConfirmedHeader != t.top.line)):
		return about(t.top.line, "read as the header, and not as a payment")
	case hasOtherHeader:
		return about(t.titles[len(t.titles)-1].line, "not read as a payment")
	}
	return Warning{}, false
}

// withholdHeadings makes reports name the withheld columns by their numbers. It is for a header that may be a payment, whose
// private values a desk would keep for ever.
func (l *layout) withholdHeadings() {
	for _, c := range l.matching(func(c *column) bool { return c.isUnused() && c.withheld }) {
		c.name = ""
	}
}
