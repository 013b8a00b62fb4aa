package csvtext

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html/charset"
)

// The limits of a workbook, over all its sheets. The library keeps a whole sheet in memory, also the gaps in a row, so
// the unpacked size alone bounds neither memory nor time.
const (
	maxUnpackedBytes = 16 << 20
	maxCells         = 250_000
	maxColumns       = 1000
	maxElements      = 4 * maxCells
	maxOtherElements = maxCells         // those that are not cellElements
	maxStringBytes   = 2 * maxLineBytes // of a string that cells share
	maxTokenBytes    = 1 << 20          // of one tag or text: an attribute takes ten times its size in memory
	maxFormatBytes   = 1024             // of a number format, which the library parses again for each cell
)

// readingTime bounds what the other limits cannot: for each cell, the library searches lists such as those of merged cells,
// formats and shared formulas. scan is how long [checkPackage] has taken, which shows the workbook's size and how fast this
// machine is at present. An ordinary workbook takes about three times as long as that.
func readingTime(scan time.Duration) time.Duration { return 5*time.Second + 10*scan }

var errTooSlow = errors.New("the workbook takes too long to read: save it as CSV UTF-8")

func (s *sheet) checkDeadline() error {
	if time.Until(s.deadline) > 0 {
		return nil
	}
	return errTooSlow
}

// cellElements are those of cells and their texts. Others, such as styles and rules, take more memory each.
var cellElements = map[string]bool{"c": true, "v": true, "f": true, "is": true, "si": true, "t": true}

// maxByElement has the elements of which the library searches a list again and again.
var maxByElement = map[string]int{"sheet": 100, "row": 60_000, "col": 5_000, "mergeCell": 5_000}

var errTooLarge = fmt.Errorf("the workbook has more than %s when unpacked, or too many cells: "+
	"copy the table into a new one, or save it as CSV UTF-8", humanize.IBytes(maxUnpackedBytes))

// checkPackage refuses a zip file that is no workbook, or exceeds a limit. It passes all elements on to strikes.
func checkPackage(content []byte, strikes *strikes, sizes map[string]*zeroSizes) (*usage, error) {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, errDamaged
	}
	isWorkbook := func(part *zip.File) bool { return strings.HasSuffix(part.Name, "workbook.xml") }
	if !slices.ContainsFunc(archive.File, isWorkbook) {
		return nil, errOtherFormat
	}

	used := &usage{byElement: map[string]int{}}
	for _, part := range archive.File {
		ofPart := &zeroSizes{rows: map[int]bool{}}
		sizes[strings.ReplaceAll(part.Name, `\`, "/")] = ofPart // as the library names it
		if err := used.addPart(part, strikes, ofPart); err != nil {
			return nil, err
		}
	}
	return used, nil
}

// usage counts what the limits apply to.
type usage struct {
	bytes                   uint64
	elements, others, cells int
	byElement               map[string]int
	lastRow                 int // the highest number of a row. The library keeps all rows before it in memory too

	hasRows      bool // the part is a sheet; another one lists the cells with formulas again
	line, column int  // of the last cell; the line is 0 if no cell of the row has a name
	rowWidth     int  // the rightmost column in that line
	stringBytes  int  // of the last shared string
}

// isLarge reports whether a workbook takes more than a quarter of the memory that the limits allow.
func (u *usage) isLarge() bool {
	return u.bytes > maxUnpackedBytes/4 || u.elements > maxElements/4 || max(u.cells, u.lastRow) > maxCells/4
}

func (u *usage) addPart(part *zip.File, strikes *strikes, sizes *zeroSizes) error {
	if part.UncompressedSize64 > maxUnpackedBytes-u.bytes { // package zip reads no more than is announced
		return errTooLarge
	}
	u.bytes += part.UncompressedSize64

	content, err := part.Open()
	if err != nil {
		return errDamaged
	}
	defer content.Close()
	limited := &io.LimitedReader{R: content}
	decoder := xml.NewDecoder(limited)
	decoder.CharsetReader = charset.NewReaderLabel

	u.hasRows = false
	inString := false
	for {
		limited.N = maxTokenBytes
		token, _ := decoder.Token() // a part need not be XML, and the library reports one that has to be
		if limited.N == 0 {
			return errTooLarge
		}
		switch token := token.(type) {
		case nil:
			return nil
		case xml.StartElement:
			inString = inString || token.Name.Local == "si"
			if !u.addElement(token) {
				return errTooLarge
			}
			if token.Name.Local == "numFmt" && slices.ContainsFunc(token.Attr, isLongFormat) {
				return fmt.Errorf("a number format of the workbook has more than %d bytes: copy its values into a new one, "+
					"or save it as CSV UTF-8", maxFormatBytes)
			}
			strikes.start(token)
			sizes.start(token)
		case xml.EndElement:
			strikes.end(token)
		case xml.CharData:
			u.stringBytes += len(token)
			if inString && u.stringBytes > maxStringBytes {
				return fmt.Errorf("a cell of the workbook has more than %d bytes: shorten it", maxStringBytes)
			}
		}
	}
}

func isLongFormat(a xml.Attr) bool { return len(a.Value) > maxFormatBytes }

// addElement reports whether the limits still hold.
func (u *usage) addElement(element xml.StartElement) bool {
	name := element.Name.Local
	switch name {
	case "si":
		u.stringBytes = 0
	case "row":
		number, _ := strconv.Atoi(attribute(element, "r"))
		u.hasRows, u.lastRow = true, max(u.lastRow, number)
		u.line, u.column, u.rowWidth = 0, 0, 0
	case "c":
		if u.hasRows {
			u.addCell(element.Attr)
		}
	}

	u.elements++
	if !cellElements[name] {
		u.others++
	}
	if limit, isLimited := maxByElement[name]; isLimited {
		u.byElement[name]++
		if u.byElement[name] > limit {
			return false
		}
	}
	return u.elements <= maxElements && u.others <= maxOtherElements && u.cells <= maxCells
}

// addCell counts a cell, and the gap to its left. The library may put a cell into the line that it names, not into its row.
func (u *usage) addCell(attributes []xml.Attr) {
	u.column++
	for _, attribute := range attributes {
		if attribute.Name.Local != "r" {
			continue
		}
		column, line, _ := excelize.CellNameToCoordinates(attribute.Value) // the library refuses a wrong name
		if line != u.line {
			u.rowWidth = 0
		}
		u.line, u.column, u.lastRow = line, column, max(u.lastRow, line)
	}
	if u.column > u.rowWidth {
		u.cells += u.column - u.rowWidth
		u.rowWidth = u.column
	}
}
