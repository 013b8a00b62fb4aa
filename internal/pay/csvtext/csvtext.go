// Package csvtext reads tables as spreadsheets save them, for payrolls and address books. [Decode] turns a workbook, or
// CSV in UTF-8 or UTF-16, into one kind of text.
package csvtext

import (
	"encoding/csv"
	"errors"
	"fmt"
	"strings"
)

const (
	// Separators are the characters that may separate fields.
	Separators = ",;\t"
	// maxLineBytes bounds the memory that the fields of one line take.
	maxLineBytes = 4096
)

// ErrQuotes explains every error of a reader of [NewReader].
var ErrQuotes = errors.New(`the quotes are wrong: put a field that contains " in quotes, and write "" for each, as in "Monitor 27"""`)

// checkLineLengths refuses a text with a line that is too long to be a row.
func checkLineLengths(text string) error {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if len(line) > maxLineBytes {
			return fmt.Errorf("line %d has more than %d bytes: shorten it, or save the file as CSV", number, maxLineBytes)
		}
	}
	return nil
}

// NewReader returns a reader that accepts rows of any width, and spaces before a quoted field.
func NewReader(text string, separator rune) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.TrimLeadingSpace = separator != '\t'
	return reader
}
