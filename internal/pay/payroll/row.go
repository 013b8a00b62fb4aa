package payroll

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// row reads the fields of a record. Its recipient and asset may be empty.
func (l *layout) row(r record) (Row, error) {
	for l.allowsExtra && len(l.columns) < len(r.fields) {
		l.addColumn("")
	}
	if err := l.checkFields(r); err != nil {
		return Row{}, err
	}

	value := func(use role) string {
		if c := l.column(use); c != nil {
			return r.field(c.number - 1)
		}
		return ""
	}
	if value(roleAmount) == "" && l.previewed {
		return Row{}, errors.New("there is no amount: fill it in, or remove the row")
	}
	if value(roleAmount) == "" {
		return Row{}, errors.New(l.audience.Choose(l.expected()+"; the amount must not be empty",
			`there is no amount: upload a CSV file with the headings "payee" and "amount", and an amount in each row`))
	}
	amount, err := l.amountOf(r)
	if err != nil {
		err = chain.AmountError(err.Error())
	}
	row := Row{Line: r.line, From: value(roleFrom), To: value(roleTo), Amount: amount, Asset: value(roleAsset), Memo: value(roleMemo)}
	return row, err
}

// checkFields refuses a record whose fields may not be in their columns.
func (l *layout) checkFields(r record) error {
	next := l.column(roleAmount).number
	joined := l.joined(r)
	hasOnlyStandardColumns := l.standard && l.column(roleAsset) != nil // such a file must stay payable, and gets a warning
	if l.separator == ',' && isNumber(joined) || l.mayBeSplit(r) && !hasOnlyStandardColumns {
		if !l.confirmsAmount(r) {
			remedy := l.audience.Choose(
				fmt.Sprintf("confirm column %d with --column or --ignore-column", next+1),
				fmt.Sprintf("remove column %d, or separate the columns with semicolons", next+1))
			return fmt.Errorf("%s is ambiguous, as one amount or two fields: write the amount like 1234.50, or %s",
				textfile.Quote(joined), remedy)
		}
	}

	if len(r.fields) > len(l.columns) || r.width > l.width && l.canShift() {
		return fmt.Errorf("%s; quote a field that contains %q", l.expected(), l.separator)
	}
	if slices.ContainsFunc(r.fields, func(field string) bool { return strings.Contains(field, "\n") }) {
		return errors.New("a field contains a line break: remove the line break, or add the closing quote if one is missing")
	}
	return nil
}

// joined returns the amount, a comma, and the next field.
func (l *layout) joined(r record) string {
	next := l.column(roleAmount).number
	return r.field(next-1) + "," + r.field(next)
}

// mayBeSplitUnseen reports whether a row's amount may be divided, although a person has confirmed the columns of the
// first rows.
func (l *layout) mayBeSplitUnseen(r record) bool {
	return l.previewed && l.separator == ',' && isNumber(l.joined(r))
}

// splitAmount matches the start of a number with a comma, such as "1,500 net".
var splitAmount = regexp.MustCompile(`^\d+(\.\d{3})*,\d{1,3}(\D|$)`)

// mayBeSplit reports whether a comma may have divided an amount that text follows, as in 1,500 EUR.
func (l *layout) mayBeSplit(r record) bool {
	joined := l.joined(r)
	if l.separator != ',' || !splitAmount.MatchString(joined) {
		return false
	}

	if r.width > l.width {
		return true
	}
	return !l.confirmsAmount(r) && isNumber(withoutCurrency(joined))
}

// confirmsAmount reports whether a flag names the column after the amount, and a record has the expected width.
func (l *layout) confirmsAmount(r record) bool {
	next := l.column(roleAmount).number
	return next < len(l.columns) && l.columns[next].setByFlag && r.width == l.width
}

// canShift reports whether a separator in an ignored field would move a value into a column that is used. Without a
// header, the optional columns at the end make rows differ in width, so that this cannot be checked for the memo.
func (l *layout) canShift() bool {
	ignored := slices.IndexFunc(l.columns, func(c *column) bool { return c.role == "" })
	isChecked := func(c *column) bool { return c.role != "" && (c.role != roleMemo || !l.allowsExtra) }
	return ignored >= 0 && slices.ContainsFunc(l.columns[ignored:], isChecked)
}

func (l *layout) expected() string {
	names := make([]string, len(l.columns))
	for i, c := range l.columns {
		names[i] = string(c.role)
		if c.role == "" {
			names[i] = c.String()
		}
	}
	return "expected the fields " + strings.Join(names, ", ")
}
