package csvtext

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// value is the content of a cell.
type value struct {
	shown  string
	number string // empty unless it is a number or a date
	unit   string // that its format shows, and that shown lacks
}

// read returns the value of a cell, unless a person who looks at the sheet may take it for another.
func (s *sheet) read(row sheetRow, column int) (value, error) {
	stored := row.stored[column-1]
	name, nameErr := excelize.CoordinatesToCellName(column, row.line)
	kind, kindErr := s.book.GetCellType(s.name, name)
	inFront, frontErr := s.book.GetCellValue(s.name, name, excelize.Options{RawCellValue: true})
	if cmp.Or(nameErr, kindErr, frontErr) != nil {
		return value{}, errDamaged
	}

	// Of merged cells, the first one is in front of the others.
	style := s.styleOf(name)
	var err error
	switch {
	case s.lacksResult(name, kind, inFront):
		err = errors.New("has a formula without its result: open the workbook in a spreadsheet, calculate it, and save it")
	case strings.TrimSpace(stored) == "":
		return value{}, nil
	case stored != inFront:
		err = errors.New("has a value that a merged cell covers: unmerge the cells")
	case kind == excelize.CellTypeError:
		err = fmt.Errorf("has the error %s: correct or clear it", textfile.Quote(stored))
	case style.Font != nil && style.Font.Strike:
		err = errors.New("is struck through: delete it, or remove that format")
	default:
		err = s.checkVisible(row, column)
	}

	var v value
	if err == nil {
		v, err = s.format(name, kind, stored, style)
	}
	if err != nil {
		return value{}, fmt.Errorf("line %d: the cell %s %w", row.line, name, err)
	}
	return v, nil
}

// lacksResult reports whether a program has written a formula without calculating it. Some write 0 as its result.
func (s *sheet) lacksResult(name string, kind excelize.CellType, result string) bool {
	isMissing := result == "" && kind != excelize.CellTypeFormula // that type means a text, which may be empty
	isPlaceholder := s.uncalculated && (result == "" || result == "0")
	return (isMissing || isPlaceholder) && s.hasFormula(name)
}

func (s *sheet) hasFormula(name string) bool {
	formula, err := s.book.GetCellFormula(s.name, name)
	return err != nil || formula != ""
}

func (s *sheet) checkVisible(row sheetRow, column int) error {
	// Each way of asking the library misses a case: a row without a number, or a first row below empty ones.
	if isVisible, _ := s.book.GetRowVisible(s.name, row.line); !isVisible || row.isHidden || s.zeroSizes.rows[row.line] {
		return errors.New("is in a hidden or filtered row: show or delete all such rows")
	}
	letters, _ := excelize.ColumnNumberToName(column) // the cell has a name
	if isVisible, _ := s.book.GetColVisible(s.name, letters); !isVisible || s.zeroSizes.hasColumn(column) {
		return errors.New("is in a hidden column: delete all such columns, or show them")
	}
	return nil
}

// styleOf returns an empty style if the workbook has none for the cell.
func (s *sheet) styleOf(name string) *excelize.Style {
	index, _ := s.book.GetCellStyle(s.name, name)
	if s.styles[index] == nil {
		style, _ := s.book.GetStyle(index)
		s.styles[index] = cmp.Or(style, &excelize.Style{})
		if style != nil && style.CustomNumFmt == nil {
			s.replaceCurrencyFormat(index)
		}
	}
	return s.styles[index]
}

// plainFormats has, for the built-in currency formats, whose symbol depends on the reader's country, those
// that round in the same way.
var plainFormats = map[int]int{5: 3, 6: 3, 7: 4, 8: 4, 42: 3, 44: 4}

// replaceCurrencyFormat applies [plainFormats] to a style that the workbook has.
func (s *sheet) replaceCurrencyFormat(index int) {
	if id := s.book.Styles.CellXfs.Xf[index].NumFmtID; id != nil && plainFormats[*id] != 0 {
		*id = plainFormats[*id]
		s.styles[index].NumFmt = *id
	}
}

// generalWithUnit matches a format such as General" HUF", whose text the library drops.
var generalWithUnit = regexp.MustCompile(`^(?:"([^"]+)"[\\ ]*General|General[\\ ]*"([^"]+)")$`)

// format applies the format of a number. It keeps all digits where only the width of the column would round them.
func (s *sheet) format(name string, kind excelize.CellType, stored string, style *excelize.Style) (value, error) {
	if kind == excelize.CellTypeBool {
		return value{shown: strings.ToUpper(strconv.FormatBool(stored == "1"))}, nil
	}
	if kind != excelize.CellTypeNumber && kind != excelize.CellTypeUnset {
		return value{shown: stored}, nil
	}

	number, err := decimal(stored)
	if err != nil {
		return value{}, err
	}
	isGeneral := style.NumFmt == 0
	if style.CustomNumFmt != nil {
		isGeneral = strings.EqualFold(*style.CustomNumFmt, "General")
		if match := generalWithUnit.FindStringSubmatch(*style.CustomNumFmt); match != nil {
			return value{shown: number, number: number, unit: match[1] + match[2]}, nil
		}
	}
	if isGeneral {
		return value{shown: number, number: number}, nil
	}

	shown, err := s.book.GetCellValue(s.name, name)
	return value{shown: shown, number: number}, err
}

// decimal writes a stored number with the 15 digits that a spreadsheet keeps. It also removes the error that binary
// arithmetic leaves in a difference, such as 50.4500000000003.
func decimal(stored string) (string, error) {
	const digits, noise = 15, 5e-10
	number, err := strconv.ParseFloat(strings.TrimSpace(stored), 64)
	isExact := err == nil && math.Abs(number) < math.Pow10(digits)
	if !isExact {
		return "", fmt.Errorf("is not a number of up to %d digits, so it may have lost some: format it as text, and type it again", digits)
	}

	number, _ = strconv.ParseFloat(strconv.FormatFloat(number, 'g', digits, 64), 64)
	short, _ := strconv.ParseFloat(strconv.FormatFloat(number, 'f', 6, 64), 64)
	if short != 0 && math.Abs(number-short) < noise {
		number = short
	}
	return strconv.FormatFloat(number, 'f', -1, 64), nil
}
