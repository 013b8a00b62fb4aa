package addressbook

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

// table is the part of a file that has the entries.
type table struct {
	separator     rune
	name, address int    // the indexes of the columns
	width         int    // the number of fields in the header, or in the first row
	above         int    // the number of lines before the body
	body          string // the rows
}

// row has the cells of an entry, without outer white space.
type row struct {
	line          int
	name, address string
}

// findTable skips titles up to the header. If an address comes first, there is no header, and the columns are name,address.
func findTable(text string) (*table, error) {
	number, end := 0, 0
	for line := range strings.Lines(text) {
		number++
		end += len(line)

		if hasAddress(line) {
			return withoutHeader(line, number, text)
		}
		t, err := belowHeader(line, number, text[end:])
		if t != nil || err != nil {
			return t, err
		}
	}
	return nil, errors.New("there is no header with the columns name and address")
}

// belowHeader returns nil if the line is no header.
func belowHeader(line string, number int, body string) (*table, error) {
	line = strings.ToLower(line)
	if !strings.Contains(line, "address") {
		return nil, nil
	}

	for _, separator := range csvtext.Separators {
		fields := split(line, separator)
		name, address := slices.Index(fields, "name"), slices.Index(fields, "address")
		if name < 0 || address < 0 {
			continue
		}
		if slices.Contains(fields[name+1:], "name") || slices.Contains(fields[address+1:], "address") {
			return nil, fmt.Errorf("line %d: the column name or address is repeated: rename the one that does not count", number)
		}
		return &table{separator: separator, name: name, address: address, width: len(fields), above: number, body: body}, nil
	}
	return nil, nil
}

// withoutHeader accepts no titles, because nothing would tell them from an entry whose address is missing.
func withoutHeader(line string, number int, body string) (*table, error) {
	for _, separator := range csvtext.Separators {
		fields := split(line, separator)
		if number == 1 && len(fields) == 2 && hasAddress(fields[1]) {
			return &table{separator: separator, name: 0, address: 1, width: 2, body: body}, nil
		}
	}
	return nil, fmt.Errorf("line %d has an address, but no header with the columns name and address is above it", number)
}

// split returns the fields of one line, or none if its quotes are wrong.
func split(line string, separator rune) []string {
	fields, err := csvtext.NewReader(line, separator).Read()
	if err != nil {
		return nil
	}
	return trim(fields)
}

func trim(fields []string) []string {
	for i := range fields {
		fields[i] = strings.TrimSpace(fields[i])
	}
	return fields
}

// rows yields the rows that are not empty. With an error, a row has only its line.
func (t *table) rows() iter.Seq2[row, error] {
	return func(yield func(row, error) bool) {
		reader := csvtext.NewReader(t.body, t.separator)
		for {
			fields, err := reader.Read()
			if errors.Is(err, io.EOF) {
				return
			}
			if malformed, ok := errors.AsType[*csv.ParseError](err); ok {
				yield(row{line: t.above + malformed.StartLine}, csvtext.ErrQuotes)
				return
			}

			line, _ := reader.FieldPos(0)
			fields = trim(fields)
			if isEmpty(fields) {
				continue
			}
			if !yield(t.row(t.above+line, fields)) {
				return
			}
		}
	}
}

func (t *table) row(line int, fields []string) (row, error) {
	used := max(t.name, t.address) + 1
	mayBeShifted := len(fields) > t.width && !isEmpty(fields[used:])
	if mayBeShifted {
		return row{line: line}, fmt.Errorf("expected %d fields, not %d: quote a field that contains %q", t.width, len(fields), t.separator)
	}

	for len(fields) < used {
		fields = append(fields, "")
	}
	return row{line: line, name: fields[t.name], address: fields[t.address]}, nil
}

func isEmpty(fields []string) bool { return strings.Join(fields, "") == "" }
