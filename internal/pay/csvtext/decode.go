package csvtext

import (
	"bytes"
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/posnet/posnet/node/textfile"
)

// Format is how a file was saved.
type Format int

const (
	// Unicode is CSV in UTF-8 or UTF-16. Bytes that are invalid in it are kept, and refused where they are used.
	Unicode Format = iota
	// Windows is CSV that is read as Windows-1252. That is a guess, because a file does not name its code page.
	Windows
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
func Decode(content []byte) (*Text, error) {
	const zipMark, oldOfficeMark, pdfMark = "PK\x03\x04", "\xd0\xcf\x11\xe0", "%PDF-"
	begins := func(mark string) bool { return bytes.HasPrefix(content, []byte(mark)) }

	var text *Text
	var err error
	switch {
	case begins(zipMark):
		text, err = decodeWorkbook(content)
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

func decodeCSV(content []byte) (*Text, error) {
	text := string(textfile.Clean(content))
	if bytes.HasPrefix(content, []byte("\ufeff")) || !mayBeWestern(text) {
		return &Text{CSV: text}, nil
	}
	text, err := charmap.Windows1252.NewDecoder().String(text)
	return &Text{CSV: text, Format: Windows}, err
}

// mayBeWestern reports whether a text has characters beyond ASCII, and all of them look like Windows-1252. In other
// alphabets, whole words consist of such bytes.
func mayBeWestern(text string) bool {
	const maxInARow = 3
	inARow := 0
	for i, r := range text {
		if r < utf8.RuneSelf {
			inARow = 0
			continue
		}

		inARow++
		isUTF8 := strings.HasPrefix(text[i:], string(r))
		western := charmap.Windows1252.DecodeByte(text[i])
		isUnassigned := western == utf8.RuneError || unicode.IsControl(western)
		if isUTF8 || isUnassigned || inARow > maxInARow {
			return false
		}
	}
	return !utf8.ValidString(text)
}
