package csvtext

import (
	"encoding/xml"
	"slices"
	"strconv"

	"github.com/xuri/excelize/v2"
)

// zeroSizes finds the rows and columns of size 0, which a spreadsheet does not show. It reads the XML, because the library
// reports the default width for such a column.
type zeroSizes struct {
	rows    map[int]bool
	columns [][2]int // the first and the last of each range
	line    int      // of the last row
}

func (z *zeroSizes) start(element xml.StartElement) {
	isZero := func(name string) bool {
		size, err := strconv.ParseFloat(attribute(element, name), 64)
		return err == nil && size == 0
	}

	switch element.Name.Local {
	case "row":
		z.line++
		if line, err := strconv.Atoi(attribute(element, "r")); err == nil {
			z.line = line
		}
		if isZero("ht") {
			z.rows[z.line] = true
		}
	case "col":
		first, _ := strconv.Atoi(attribute(element, "min")) // the library refuses a wrong number
		last, _ := strconv.Atoi(attribute(element, "max"))
		if isZero("width") {
			z.columns = append(z.columns, [2]int{first, last})
		}
	}
}

func (z *zeroSizes) hasColumn(column int) bool {
	return slices.ContainsFunc(z.columns, func(span [2]int) bool { return span[0] <= column && column <= span[1] })
}

// zeroSizesOf picks those of a sheet among those of each part of its workbook. The library does not tell which part a sheet
// is, but loads only the one that it is asked about.
func zeroSizesOf(book *excelize.File, sheet string, byPart map[string]*zeroSizes) *zeroSizes {
	_, _ = book.GetColVisible(sheet, "A") // a damaged sheet fails again at its first cell
	for part, sizes := range byPart {
		if _, isLoaded := book.Sheet.Load(part); isLoaded {
			return sizes
		}
	}
	return &zeroSizes{}
}
