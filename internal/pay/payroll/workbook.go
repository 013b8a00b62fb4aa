package payroll

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/node/textfile"
)

var (
	// shownNumber matches the number in a formatted cell, such as "2,450.00 €".
	shownNumber = regexp.MustCompile(`\d([\d,' ]*\d)?(\.\d+)?`)
	// shownSign matches a number that is formatted as a negative one, as some books do with credits.
	shownSign = regexp.MustCompile(`^\D*[-−(]\D*\d`)
	// shownUnit matches the currency in it.
	shownUnit = regexp.MustCompile(`[\pL\p{Sc}]+`)
)

// amountOf returns the amount of a record in plain digits. A number in a workbook is never ambiguous, but its format
// may round it, or make it a date or a percentage.
func (l *layout) amountOf(r record) (string, error) {
	at := l.column(roleAmount).number
	shown := r.field(at - 1)
	stored, isStored := l.text.Numbers[csvtext.Cell{Line: r.line, Column: at}]
	if !isStored {
		return PlainAmount(shown, "remove it, or format the column as a number and save the file again")
	}
	if stored == "0" { // accountants show it as a dash
		return stored, nil
	}
	if strings.HasPrefix(stored, "-") {
		return "", fmt.Errorf("the amount %s is negative", stored)
	}

	numbers := shownNumber.FindAllString(shown, 2)
	if len(numbers) == 1 && !strings.Contains(shown, "%") && !shownSign.MatchString(shown) {
		plain, _ := plainNumber(strings.NewReplacer(",", "", "'", "", " ", "").Replace(numbers[0]))
		if strings.TrimLeft(plain, "0") == strings.TrimLeft(stored, "0") {
			return stored, nil
		}
	}
	return "", fmt.Errorf("the amount is shown as %s, but its cell holds %s: "+
		"round it with ROUND, or format it as a number with all its decimals", textfile.Quote(shown), stored)
}

// checkUnit refuses amounts of one asset that a workbook formats as different currencies.
func (p *parser) checkUnit(row Row, r record) error {
	unit := shownUnit.FindString(r.field(p.layout.column(roleAmount).number - 1))
	if unit == "" {
		return nil
	}
	if first := p.units[row.Asset]; first != "" && first != unit {
		return fmt.Errorf("the amount is formatted as %s, and one above as %s, but both would be paid in %s: "+
			"correct the format, or add a column asset", textfile.Quote(unit), textfile.Quote(first), row.Asset)
	}
	p.units[row.Asset] = unit
	return nil
}
