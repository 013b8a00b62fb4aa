package statement

import (
	"io"
	"iter"
)

// Format is a kind of file for a spreadsheet. Its value is the extension of such a file's name.
type Format string

// The formats. CSV has no types, so a spreadsheet that opens it turns the memo 007 into a number. A workbook keeps it.
const (
	CSV      Format = "csv"
	Workbook Format = "xlsx"
)

// MediaType returns that of the format.
func (f Format) MediaType() string {
	if f == Workbook {
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	return "text/csv; charset=utf-8"
}

// CellType says what the cells of a column are. A cell of any type may be empty.
type CellType int

// The types of cells.
const (
	Text   CellType = iota // that anyone may have written
	Number                 // such as -1.50
	Time                   // in [time.DateTime], without a zone, which spreadsheets would take for text
)

// Column is one of a [Sheet].
type Column struct {
	Heading string
	Type    CellType
}

// Sheet is a table for a spreadsheet. Each row has a cell for each column.
type Sheet struct {
	Columns []Column
	Rows    iter.Seq[[]string]
}

// Write writes the sheet as a file. If the rows of a workbook fail, nothing has been written.
func (s Sheet) Write(to io.Writer, format Format) error {
	if format == Workbook {
		return writeWorkbook(to, s)
	}
	return writeCSV(to, s)
}

func (s Sheet) headings() []string {
	headings := make([]string, len(s.Columns))
	for i, column := range s.Columns {
		headings[i] = column.Heading
	}
	return headings
}
