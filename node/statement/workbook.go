package statement

import (
	"errors"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	// exactDigits is how many digits a spreadsheet keeps of a number.
	exactDigits = 15
	// columnWidth fits a time, in characters.
	columnWidth = 20

	textFormat = "@"
	timeFormat = "yyyy-mm-dd hh:mm:ss"
)

var errTooManyRows = errors.New("a workbook has at most 1,048,576 rows: choose a shorter period, or CSV")

// workbook is one that is being written.
type workbook struct {
	file   *excelize.File
	styles map[string]int // by number format
}

func writeWorkbook(to io.Writer, sheet Sheet) error {
	w := workbook{file: excelize.NewFile(), styles: map[string]int{}}
	defer func() { _ = w.file.Close() }() // it only removes temporary files
	stream, err := w.file.NewStreamWriter(w.file.GetSheetName(0))
	if err != nil {
		return err
	}

	row := make([]any, len(sheet.Columns))
	for i, heading := range sheet.headings() {
		row[i] = heading
	}
	frozenHeader := &excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}
	if err := errors.Join(stream.SetColWidth(1, len(row), columnWidth), stream.SetPanes(frozenHeader), stream.SetRow("A1", row)); err != nil {
		return err
	}

	number := 1
	for cells := range sheet.Rows {
		if number++; number > excelize.TotalRows {
			return errTooManyRows
		}
		for i, column := range sheet.Columns {
			if row[i], err = w.cell(column.Type, cells[i]); err != nil {
				return err
			}
		}
		if err := stream.SetRow("A"+strconv.Itoa(number), row); err != nil {
			return err
		}
	}

	if err := stream.Flush(); err != nil {
		return err
	}
	return w.file.Write(to)
}

// cell returns a value with its format, or nil for an empty one.
func (w workbook) cell(kind CellType, text string) (_ any, err error) {
	if text == "" {
		return nil, nil
	}

	value, format := typed(kind, text)
	if _, exists := w.styles[format]; !exists {
		w.styles[format], err = w.file.NewStyle(&excelize.Style{CustomNumFmt: &format})
	}
	return excelize.Cell{Value: value, StyleID: w.styles[format]}, err
}

// typed returns the value of a cell, and the format that shows it as it is written. A number that a spreadsheet would
// round stays text.
func typed(kind CellType, text string) (value any, format string) {
	switch kind {
	case Number:
		whole, fraction, _ := strings.Cut(text, ".")
		number, err := strconv.ParseFloat(text, 64)
		if err == nil && len(strings.Trim(whole+fraction, "-0")) <= exactDigits {
			return number, strings.TrimSuffix("0."+strings.Repeat("0", len(fraction)), ".")
		}
	case Time:
		if t, err := time.Parse(time.DateTime, text); err == nil {
			return t, timeFormat
		}
	case Text:
	}
	return workbookText(text), textFormat
}

// workbookText escapes what is no part of a line of text. It keeps what scripts and emoji need although it is invisible,
// such as joiners, marks of direction and soft hyphens. A cell of text is never run, so nothing else must change.
func workbookText(text string) string {
	if isPrintableASCII := !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' }); isPrintableASCII {
		return text
	}

	var out strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		character := text[:size]
		text = text[size:]

		isMalformed := r == utf8.RuneError && size == 1
		reversesDigits := r == '\u202d' || r == '\u202e' // the overrides of direction can show invoice 12 as 21
		if isMalformed || reversesDigits || unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Noncharacter_Code_Point) {
			character = terminal.Line(character)
		}
		out.WriteString(character)
	}
	return out.String()
}
