package csvtext

import (
	"encoding/xml"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// strikes finds the ways in which a workbook strikes text through, other than by the font of a cell. It reads the XML,
// because the library omits the conditional formats of newer versions of Excel.
type strikes struct {
	inText bool // a piece of some text is struck
	inRule bool // a rule has a format of its own that strikes

	formats       int             // conditional formats so far, in the present list
	struckFormats []string        // the indexes of those that strike
	usedFormats   map[string]bool // the indexes to which rules refer
	isOpen        map[string]bool // the elements around the present one, of those that matter
}

func newStrikes() *strikes {
	return &strikes{usedFormats: map[string]bool{}, isOpen: map[string]bool{}}
}

func (s *strikes) start(element xml.StartElement) {
	switch name := element.Name.Local; name {
	case "dxfs":
		s.formats = 0
	case "dxf":
		s.formats++
		s.isOpen[name] = true
	case "cfRule":
		s.usedFormats[attribute(element, "dxfId")] = true
		s.isOpen[name] = true
	case "rPr":
		s.isOpen[name] = true
	case "strike":
		if value := attribute(element, "val"); value != "0" && value != "false" {
			s.addStrike()
		}
	}
}

func (s *strikes) end(element xml.EndElement) { delete(s.isOpen, element.Name.Local) }

func (s *strikes) addStrike() {
	switch {
	case s.isOpen["rPr"]:
		s.inText = true
	case s.isOpen["cfRule"]:
		s.inRule = true
	case s.isOpen["dxf"]:
		s.struckFormats = append(s.struckFormats, strconv.Itoa(s.formats-1))
	}
}

// byRule reports whether a conditional format strikes cells when its condition holds.
func (s *strikes) byRule() bool {
	return s.inRule || slices.ContainsFunc(s.struckFormats, func(index string) bool { return s.usedFormats[index] })
}

func attribute(element xml.StartElement, name string) string {
	for _, a := range element.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// hasStruckText reports whether a visible piece of a cell's text is struck through.
func (s *sheet) hasStruckText(name string) bool {
	if !s.strikes.inText {
		return false
	}
	pieces, _ := s.book.GetCellRichText(s.name, name) // its value has been read
	return slices.ContainsFunc(pieces, func(piece excelize.RichTextRun) bool {
		return piece.Font != nil && piece.Font.Strike && strings.TrimSpace(piece.Text) != ""
	})
}
