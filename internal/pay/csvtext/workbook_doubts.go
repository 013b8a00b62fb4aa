package csvtext

import (
	"strings"

	"github.com/xuri/excelize/v2"
)

// Doubts says where a person may see something else in a workbook than its text has. Whether that matters depends on
// what a column means, so the caller decides.
type Doubts struct {
	// PartlyStruck has the cells in which a piece of the text is struck through.
	PartlyStruck map[Cell]bool
	// Uncalculated has the formulas whose saved results may be outdated.
	Uncalculated map[Cell]bool
	// Merged has the value that an empty cell shows, because it is merged with one above.
	Merged map[Cell]string
	// StrikesByRule means that a conditional format may strike cells through. No condition is evaluated.
	StrikesByRule bool
}

// doubts must follow [sheet.read] for all cells, which has refused a damaged sheet.
func (s *sheet) doubts() (Doubts, error) {
	d := Doubts{
		PartlyStruck: map[Cell]bool{}, Uncalculated: map[Cell]bool{}, Merged: map[Cell]string{},
		StrikesByRule: s.strikes.byRule(),
	}
	for _, row := range s.rows {
		if err := s.addDoubts(&d, row); err != nil {
			return d, err
		}
	}
	return d, nil
}

func (s *sheet) addDoubts(d *Doubts, row sheetRow) error {
	left := "" // the value in front of the previous cell
	for i := range s.width {
		if err := s.checkDeadline(); err != nil {
			return err
		}
		cell := Cell{Line: row.line, Column: i + 1}
		name, _ := excelize.CoordinatesToCellName(cell.Column, cell.Line)
		if i >= len(row.stored) || row.stored[i] == "" {
			inFront, _ := s.book.GetCellValue(s.name, name, excelize.Options{RawCellValue: true})
			if inFront != "" && inFront != left {
				d.Merged[cell] = strings.TrimSpace(inFront)
			}
			left = inFront
			continue
		}

		left = row.stored[i]
		if s.hasStruckText(name) {
			d.PartlyStruck[cell] = true
		}
		if s.mayBeOutdated && s.hasFormula(name) {
			d.Uncalculated[cell] = true
		}
	}
	return nil
}

// readCalculation finds out whether the saved results of formulas can be trusted.
func (s *sheet) readCalculation() {
	settings, _ := s.book.GetCalcProps() // it fails only if the list of sheets has
	isManual := settings.CalcMode != nil && *settings.CalcMode == "manual"
	s.uncalculated = settings.FullCalcOnLoad != nil && *settings.FullCalcOnLoad
	s.mayBeOutdated = s.uncalculated || isManual
}
