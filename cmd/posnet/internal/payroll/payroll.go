// Package payroll reads payments from a CSV file, as spreadsheets save it, and pays them in deals.
package payroll

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

const (
	// MaxBytes is the size of the largest file.
	MaxBytes = 32 << 20
	// maxLineBytes bounds the memory that the fields of one line take.
	maxLineBytes = 4096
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

// Parse returns the rows of a file's content, at least one. An error names the wrong lines.
func Parse(content []byte) ([]Row, error) {
	reader, err := newReader(string(textfile.Clean(content)))
	if err != nil {
		return nil, err
	}

	var rows []Row
	var wrong Errors
	layout := defaultColumns
	for !wrong.Full() {
		fields, err := reader.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		line, _ := reader.FieldPos(0)
		fields = trim(fields)
		if len(fields) == 0 {
			continue
		}

		if len(rows) == 0 && isHeader(fields) {
			layout, err = columnsOf(fields)
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", line, err)
			}
			continue
		}

		row, err := layout.row(fields, reader.Comma)
		if err != nil {
			wrong.Add(line, err)
			continue
		}
		row.Line = line
		rows = append(rows, row)
	}

	if len(wrong) > 0 {
		return nil, wrong.Err()
	}
	if len(rows) == 0 {
		return nil, errors.New("the file has no payments")
	}
	return rows, nil
}

// newReader uses the first separator in the text, because neither an address nor a column's name contains one.
func newReader(text string) (*csv.Reader, error) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if len(line) > maxLineBytes {
			return nil, fmt.Errorf("line %d has more than %d bytes: save the file as CSV", number, maxLineBytes)
		}
	}

	separator := ","
	if i := strings.IndexAny(text, ",;\t"); i >= 0 {
		separator = text[i : i+1]
	}

	reader := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "sep="+separator))) // a hint for Excel
	reader.Comma = rune(separator[0])
	reader.FieldsPerRecord = -1
	reader.TrimLeadingSpace = separator != "\t"
	return reader, nil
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
