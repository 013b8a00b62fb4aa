package csvtext

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/pkg/files/textfile"
)

const sheetSeparator = ';'

var errDamaged = errors.New("the workbook is damaged: open it in a spreadsheet, and save it again as .xlsx or CSV UTF-8")

// decodingLarge lets a desk hold only one large workbook in memory, however many are uploaded at once.
var decodingLarge sync.Mutex

// sheet is a visible sheet of a workbook.
type sheet struct {
	book  *excelize.File
	name  string
	rows  []sheetRow // only those with a value or a formula
	width int        // of the widest of them

	deadline time.Time // see [readingTime]

	uncalculated  bool // the workbook asks to be calculated, so its results may be placeholders
	mayBeOutdated bool // that, or it is calculated only on request
	strikes       *strikes
	zeroSizes     *zeroSizes
	styles        map[int]*excelize.Style // those that were looked up, by index
}

type sheetRow struct {
	line     int
	stored   []string // without their formats
	isHidden bool
}

// decodeWorkbook takes its time limit from a function such as [readingTime].
func decodeWorkbook(content []byte, namesAccount func(string) bool, timeLimit func(time.Duration) time.Duration) (_ *Text, err error) {
	began := time.Now()
	strikes, sizes := newStrikes(), map[string]*zeroSizes{}
	used, err := checkPackage(content, strikes, sizes)
	if err != nil {
		return nil, err
	}
	allowed := timeLimit(time.Since(began))
	if used.isLarge() {
		decodingLarge.Lock()
		defer decodingLarge.Unlock()
	}
	deadline := time.Now().Add(allowed)

	defer func() {
		if recover() != nil { // the library trusts some indexes in a file
			err = errDamaged
		}
	}()

	// With equal limits, the library writes no temporary files.
	book, err := excelize.OpenReader(bytes.NewReader(content), excelize.Options{
		UnzipSizeLimit: maxUnpackedBytes, UnzipXMLSizeLimit: maxUnpackedBytes,
		CultureInfo: excelize.CultureNameEnUS, ShortDatePattern: "yyyy-mm-dd",
	})
	if err != nil {
		return nil, errDamaged
	}
	defer func() { _ = book.Close() }() // nothing was written

	sheets, err := visibleSheets(book, deadline)
	if err != nil {
		return nil, err
	}
	s, err := chooseSheet(sheets, namesAccount)
	if err != nil {
		return nil, err
	}
	if s.width > maxColumns {
		return nil, fmt.Errorf("the sheet has more than %d columns: delete those to the right of the table", maxColumns)
	}
	s.strikes, s.zeroSizes = strikes, zeroSizesOf(book, s.name, sizes)
	s.readCalculation()

	text, err := s.text()
	if err != nil {
		return nil, err
	}
	for _, other := range sheets {
		if other != s {
			text.OtherSheets = append(text.OtherSheets, other.name)
		}
	}
	return text, nil
}

// visibleSheets returns those that are not empty.
func visibleSheets(book *excelize.File, deadline time.Time) (sheets []*sheet, _ error) {
	size := 0
	for _, name := range book.GetSheetList() {
		if isVisible, err := book.GetSheetVisible(name); err == nil && !isVisible {
			continue
		}
		s := &sheet{book: book, name: name, deadline: deadline, styles: map[int]*excelize.Style{}}
		if err := s.readRows(&size); err != nil {
			return nil, err
		}
		if len(s.rows) > 0 {
			sheets = append(sheets, s)
		}
	}
	return sheets, nil
}

// chooseSheet returns the only sheet, or else the only one that names an account. The others can have no payment.
func chooseSheet(sheets []*sheet, namesAccount func(string) bool) (*sheet, error) {
	switch len(sheets) {
	case 0:
		return nil, errors.New("the visible sheets of the workbook are empty")
	case 1:
		return sheets[0], nil
	}

	var chosen *sheet
	for _, s := range sheets {
		account := s.find(namesAccount)
		if account != "" && chosen != nil {
			return nil, fmt.Errorf("several sheets name accounts, as %s does with %s, and %s with %s: delete or hide all but one",
				textfile.Quote(chosen.name), textfile.Quote(chosen.find(namesAccount)), textfile.Quote(s.name), textfile.Quote(account))
		}
		if account != "" {
			chosen = s
		}
	}
	if chosen == nil {
		return nil, fmt.Errorf("the workbook has several sheets, such as %s and %s, and none has an address or a name of the "+
			"address book: correct the payees, or delete or hide all sheets but one", textfile.Quote(sheets[0].name), textfile.Quote(sheets[1].name))
	}
	return chosen, nil
}

// find returns the first value that matches, or "".
func (s *sheet) find(matches func(string) bool) string {
	for _, row := range s.rows {
		for _, stored := range row.stored {
			if value := strings.TrimSpace(stored); value != "" && matches(value) {
				return value
			}
		}
	}
	return ""
}

// readRows finds the cells that are not empty. It stops silently where a sheet is damaged, which [sheet.text] notices.
// It adds the bytes of their values to size.
func (s *sheet) readRows(size *int) error {
	rows, err := s.book.Rows(s.name)
	if err != nil {
		return errDamaged
	}

	for line := 1; rows.Next(); line++ {
		if err := s.checkDeadline(); err != nil {
			return err
		}
		isHidden := rows.GetRowOpts().Hidden
		stored, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return errDamaged
		}
		if len(stored) == 0 {
			continue
		}

		s.rows = append(s.rows, sheetRow{line: line, stored: stored, isHidden: isHidden})
		s.width = max(s.width, len(stored))
		*size += len(strings.Join(stored, ""))
		if *size > maxUnpackedBytes || len(s.rows)*s.width > maxCells {
			return errTooLarge
		}
	}
	if rows.Close() != nil {
		return errDamaged
	}
	return nil
}

// text writes the sheet as CSV whose lines have the numbers of its rows, and the same number of fields.
func (s *sheet) text() (*Text, error) {
	var out strings.Builder
	writer := csv.NewWriter(&out)
	writer.Comma = sheetSeparator
	numbers, units := map[Cell]string{}, map[Cell]string{}

	lastLine := 0
	for _, row := range s.rows {
		fields := make([]string, s.width)
		for i := range row.stored {
			if err := s.checkDeadline(); err != nil {
				return nil, err
			}
			cell := Cell{Line: row.line, Column: i + 1}
			value, err := s.read(row, cell.Column)
			if err != nil {
				return nil, err
			}
			fields[i] = lineBreaks.Replace(strings.TrimSpace(value.shown))
			if value.number != "" {
				numbers[cell] = value.number
			}
			if value.unit != "" {
				units[cell] = value.unit
			}
		}

		out.WriteString(strings.Repeat("\n", row.line-lastLine-1))
		_ = writer.WriteAll([][]string{fields}) // a builder never fails
		if out.Len() > maxUnpackedBytes {
			return nil, errTooLarge
		}
		lastLine = row.line
	}

	doubts, err := s.doubts()
	return &Text{CSV: out.String(), Format: Workbook, Numbers: numbers, Units: units, Doubts: doubts}, err
}

// lineBreaks keeps a row in one line. A space would join the amounts 100 and 200 to "100 200".
var lineBreaks = strings.NewReplacer("\r\n", " / ", "\n", " / ", "\r", " / ")
