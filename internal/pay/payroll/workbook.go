package payroll

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/pkg/files/textfile"
)

var (
	// shownNumber matches the number in a formatted cell, such as "2,450.00 €".
	shownNumber = regexp.MustCompile(`\d([\d,' ]*\d)?(\.\d+)?`)
	// shownSign matches a number that is formatted as a negative one, as some books do with credits.
	shownSign = regexp.MustCompile(`^\D*[-−(]\D*\d`)
	// shownUnit matches the currency in it.
	shownUnit = regexp.MustCompile(`[\pL\p{Sc}]+`)
)

const nettingAdvice = "subtract a credit note from an invoice of its payee, and remove its row. " +
	"If all bills are negative, reverse their signs"

// amountOf returns the amount of a record in plain digits. A number in a workbook is never ambiguous, but its format
// may round it, or make it a date or a percentage.
func (l *layout) amountOf(r record) (string, error) {
	at := l.column(roleAmount).number
	shown := r.field(at - 1)
	stored, isStored := l.text.Numbers[csvtext.Cell{Line: r.line, Column: at}]
	if !isStored && shownSign.MatchString(shown) && isNumber(strings.Trim(shown, "-−() ")) {
		return "", fmt.Errorf("%s is not an amount that can be paid: %s", textfile.Quote(shown), nettingAdvice)
	}
	if !isStored {
		return PlainAmount(shown, "remove it, or format the column as a number and save the file again")
	}
	if stored == "0" { // accountants show it as a dash
		return stored, nil
	}
	if strings.HasPrefix(stored, "-") {
		return "", fmt.Errorf("the amount %s is negative: %s", stored, nettingAdvice)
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

// checkCells refuses a payment that a person reads differently in the workbook, and warns if that is only possible.
func (p *parser) checkCells(row Row) error {
	text := p.layout.text
	for _, c := range p.layout.columns {
		cell := csvtext.Cell{Line: row.Line, Column: c.number}
		switch {
		case text.PartlyStruck[cell] && c.role != "" && c.role != roleMemo:
			return fmt.Errorf("text in the column %s is struck through: delete it, or remove that format", c)
		case text.PartlyStruck[cell] && (c.role == roleMemo || p.layout.isQuestioned(c)):
			p.warnOfColumn(KindCell, c, row.Line, "some text is struck through, but the row is paid as if it were not")
		case text.Uncalculated[cell] && c.role != "":
			p.warn(KindCell, row.Line, "the saved result of a formula may be outdated: recalculate the workbook in a spreadsheet, and save it")
		case text.Merged[cell] != "" && c.role != "":
			if err := p.checkMerged(row, c, text.Merged[cell]); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkMerged handles a field that is read as empty, although a merged cell shows a value there.
func (p *parser) checkMerged(row Row, c *column, shown string) error {
	isSame := c.role == roleFrom // the row above has it, and a file has one paying account
	if c.role == roleAsset {
		asset, err := p.options.assetOf(shown, c)
		isSame = err == nil && asset == p.options.asset
	}

	switch {
	case c.role == roleMemo:
		p.warn(KindCell, row.Line, "the row has no memo, because a merged cell counts only for its first row")
	case !isSame:
		return fmt.Errorf("%s in the column %s is merged across rows: unmerge the cells, and fill in each", textfile.Quote(shown), c)
	}
	return nil
}

// asShown returns a record with the values that merged cells show in it.
func (l *layout) asShown(r record) record {
	if len(l.text.Merged) == 0 {
		return r
	}
	fields := make([]string, len(l.columns))
	for i := range fields {
		fields[i] = cmp.Or(r.field(i), l.text.Merged[csvtext.Cell{Line: r.line, Column: i + 1}])
	}
	r.fields = fields
	return r
}
