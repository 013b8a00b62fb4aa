package csvtext

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// Format is how a file was saved.
type Format int

const (
	// Unicode is CSV in UTF-8, or in UTF-16 with its mark.
	Unicode Format = iota
	// Workbook is an .xlsx file.
	Workbook
)

// Text is a file as CSV.
type Text struct {
	// CSV has \n at the ends of lines. For a workbook it is what the sheet shows, with one line for each row.
	CSV    string
	Format Format
	// Numbers has the cells of a workbook that hold a number or a date, in plain digits with a decimal point.
	Numbers map[Cell]string
	// Units has the text that a format shows beside a number, if CSV lacks it.
	Units map[Cell]string
	Doubts
	// OtherSheets names the visible sheets of a workbook that have content, and were not read.
	OtherSheets []string
}

// Cell is the place of a field. Both numbers begin at 1.
type Cell struct{ Line, Column int }

// Separators returns the characters of which one separates the fields.
func (t *Text) Separators() string {
	if t.Format == Workbook {
		return string(sheetSeparator)
	}
	return Separators
}

var errOtherFormat = errors.New("the file is an .xls or .ods workbook, has a password, or is no spreadsheet: " +
	"save it as .xlsx without a password, or as CSV UTF-8")

// Decode recognises a file by its content. It refuses a workbook whose values may differ from what a person sees in it.
// Of several sheets, it reads the only one that has a value which namesAccount accepts.
func Decode(content []byte, namesAccount func(value string) bool) (*Text, error) {
	const zipMark, oldOfficeMark, pdfMark = "PK\x03\x04", "\xd0\xcf\x11\xe0", "%PDF-"
	begins := func(mark string) bool { return bytes.HasPrefix(content, []byte(mark)) }

	var text *Text
	var err error
	switch {
	case begins(zipMark):
		text, err = decodeWorkbook(content, namesAccount, readingTime)
	case begins(oldOfficeMark), begins(pdfMark):
		err = errOtherFormat
	default:
		text, err = decodeCSV(content)
	}
	if err != nil {
		return nil, err
	}

	if err := checkLineLengths(text.CSV); err != nil {
		return nil, err
	}
	return text, nil
}

// decodeCSV refuses every other encoding. A file does not name its code page, and a wrong guess would put garbled
// memos on the chain. NULs are those of UTF-16 without its mark.
func decodeCSV(content []byte) (*Text, error) {
	text := string(textfile.Clean(content))
	mayBeDamaged := !utf8.Valid(content) // it is UTF-16, or neither
	number := 0
	for line := range strings.Lines(text) {
		number++
		if (mayBeDamaged && strings.ContainsRune(line, utf8.RuneError)) || strings.Contains(line, "\x00") {
			return nil, fmt.Errorf("the file is not UTF-8 text, as line %d shows: save it as CSV UTF-8, or as a workbook. "+
				"Choose that in the program that exports it if you can, because a spreadsheet changes long numbers", number)
		}
	}
	return &Text{CSV: text}, nil
}
