package payroll

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

// maxTitles is how many lines that are not empty may precede the header.
const maxTitles = 30

var errNoPayments = errors.New("the file has no payments")

// record is a row of the file that is not empty.
type record struct {
	line   int
	fields []string // without outer white space, and without empty fields at the end
	width  int      // the number of fields as written
	end    int      // the offset of the next line
}

func (r record) field(i int) string {
	if i < 0 || i >= len(r.fields) {
		return ""
	}
	return r.fields[i]
}

// table is the part of a file that has columns.
type table struct {
	text      *csvtext.Text
	separator rune
	titles    []record // the lines above top
	top       record   // the header, or else the first row
	hasHeader bool
	body      string // the rows, on their original lines
}

// findTable looks for a header with each separator. Without one, the separator is the first in the text, because an
// address contains none. For a preview, [table.fromFirstPayment] decides.
func findTable(file *csvtext.Text, options *Options) (*table, error) {
	text, separators := file.CSV, file.Separators()
	first := separators[:1]
	if i := strings.IndexAny(text, separators); i >= 0 {
		first = text[i : i+1]
	}
	text = strings.TrimPrefix(text, "sep="+first) // a hint for Excel

	plain := &table{text: file, separator: rune(first[0]), body: text}
	start := firstRecords(text, plain.separator)
	if len(start) == 0 {
		return nil, errNoPayments
	}
	plain.top = start[0]
	separators = first + strings.Replace(separators, first, "", 1)
	if options.previewed {
		return plain.fromFirstPayment(separators, options)
	}
	if isStandardRow(plain.top) {
		return plain, nil
	}

	for _, find := range []func([]record) int{options.completeHeader, options.likelyHeader} {
		for _, separator := range separators {
			start := firstRecords(text, separator)
			if at := find(start); at >= 0 {
				return plain.below(separator, start[:at], start[at]), nil
			}
		}
	}
	if options.isPartialHeader(plain.top) { // rows that name their payees do not look like payments
		return plain.below(plain.separator, nil, plain.top), nil
	}
	if len(plain.top.fields) == 1 && strings.Count(plain.top.field(0), "|") > 1 {
		return nil, fmt.Errorf("line %d: separate the columns with commas, semicolons or tabs, and not with |", plain.top.line)
	}
	for _, separator := range separators {
		start := firstRecords(text, separator)
		if at := options.unknownHeader(start); at >= 0 {
			return plain.below(separator, start[:at], start[at]), nil
		}
	}
	return plain, nil
}

// unknownHeader returns the index of a record that has only text, above the first row with an amount, or -1.
//
// It serves the refusal that lists the headings: a file is paid only if the payee's or the amount's is known or chosen.
// That is not so if flags give both columns by number, where a wrong first row must not pass as the header.
func (o *Options) unknownHeader(start []record) int {
	if isNumber(o.columns[roleTo]) && isNumber(o.columns[roleAmount]) {
		return -1
	}
	for i, r := range start {
		if mayBePayment(r) || (len(r.fields) > 2 && o.namesPayee(r)) || i+1 == len(start) {
			break
		}
		next := start[i+1]
		hasOnlyText := len(r.fields) > 1 && !slices.ContainsFunc(r.fields, isValue) && !o.namesPayee(r)
		if hasOnlyText && len(next.fields) <= r.width && slices.ContainsFunc(next.fields, isAmount) {
			return i
		}
	}
	return -1
}

// completeHeader returns the index of the record that names a recipient and an amount, or -1. Of several in a row, the
// last one counts.
func (o *Options) completeHeader(start []record) int {
	at := slices.IndexFunc(start, o.isCompleteHeader)
	for at >= 0 && at+1 < len(start) && o.isCompleteHeader(start[at+1]) {
		at++
	}
	return at
}

// likelyHeader returns the index of a record with unknown names above the first payment, or -1.
func (o *Options) likelyHeader(start []record) int {
	payment := slices.IndexFunc(start, mayBePayment)
	if payment > 0 && len(start[payment].fields) > 1 && o.mayBeHeader(start[payment-1]) {
		return payment - 1
	}
	return -1
}

// below returns the table under a header, given the one that has the whole text.
func (t *table) below(separator rune, titles []record, header record) *table {
	return &table{text: t.text, separator: separator, titles: titles, top: header, hasHeader: true, body: t.after(header)}
}

// after returns the text that follows a record, on its original lines.
func (t *table) after(r record) string {
	return strings.Repeat("\n", strings.Count(t.body[:r.end], "\n")) + t.body[r.end:]
}

func (t *table) rows() iter.Seq2[record, error] {
	return records(csvtext.NewReader(t.body, t.separator))
}

func (t *table) titleLines() []int {
	lines := make([]int, len(t.titles))
	for i, title := range t.titles {
		lines[i] = title.line
	}
	return lines
}

// firstRecords returns those among which the header must be. It tolerates the stray quotes of a title.
func firstRecords(text string, separator rune) []record {
	reader := csvtext.NewReader(text, separator)
	reader.LazyQuotes = true

	var first []record
	for record, err := range records(reader) {
		if err != nil || len(first) > maxTitles {
			break
		}
		first = append(first, record)
	}
	return first
}

// records ends after the first error.
func records(reader *csv.Reader) iter.Seq2[record, error] {
	return func(yield func(record, error) bool) {
		for {
			fields, err := reader.Read()
			if errors.Is(err, io.EOF) {
				return
			}
			if malformed, ok := errors.AsType[*csv.ParseError](err); ok { // a string cannot fail otherwise
				yield(record{}, fmt.Errorf("line %d: %w", malformed.StartLine, csvtext.ErrQuotes))
				return
			}

			line, _ := reader.FieldPos(0)
			r := record{line: line, fields: trim(fields), width: len(fields), end: int(reader.InputOffset())}
			if len(r.fields) > 0 && !yield(r, nil) {
				return
			}
		}
	}
}

// trim removes the white space around fields, and the empty fields at the end.
func trim(fields []string) []string {
	end := 0
	for i := range fields {
		fields[i] = strings.TrimSpace(fields[i])
		if fields[i] != "" {
			end = i + 1
		}
	}
	return slices.Clip(fields[:end])
}
