package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

// columns has the name of each field of a row.
type columns []string

var defaultColumns = columns{"from", "to", "amount", "asset", "memo"}

// isHeader requires known names, so that a mistyped first payment is never skipped.
func isHeader(fields []string) bool {
	known := 0
	for _, field := range fields {
		if slices.Contains(defaultColumns, strings.ToLower(field)) {
			known++
		}
	}
	return known >= 2
}

// columnsOf refuses unknown names: ignoring a misspelt "memo" would pay without references.
func columnsOf(header []string) (columns, error) {
	var c columns
	for _, field := range header {
		name := strings.ToLower(field)
		if !slices.Contains(defaultColumns, name) || slices.Contains(c, name) {
			return nil, fmt.Errorf("the column %s is unknown or repeated: use from, to, amount, asset and memo", textfile.Quote(field))
		}
		c = append(c, name)
	}

	for _, name := range []string{"to", "amount", "asset"} {
		if !slices.Contains(c, name) {
			return nil, fmt.Errorf("the header has no column %q", name)
		}
	}
	return c, nil
}

func (c columns) row(fields []string, separator rune) (Row, error) {
	value := func(name string) string {
		if i := slices.Index(c, name); i >= 0 && i < len(fields) {
			return fields[i]
		}
		return ""
	}
	row := Row{From: value("from"), To: value("to"), Amount: value("amount"), Asset: value("asset"), Memo: value("memo")}

	if next := slices.Index(c, "amount") + 1; separator == ',' && next < len(fields) {
		joined := row.Amount + "," + fields[next]
		if _, ok := plainNumber(joined); ok {
			return Row{}, fmt.Errorf("%s is ambiguous, as one amount or two fields: write the amount like 1234.50", textfile.Quote(joined))
		}
	}
	if row.To == "" || row.Asset == "" {
		return Row{}, fmt.Errorf("expected the fields %s; to and asset must not be empty", strings.Join(c, ", "))
	}
	if len(fields) > len(c) {
		return Row{}, fmt.Errorf("expected the fields %s; quote a field that contains %q", strings.Join(c, ", "), separator)
	}
	if slices.ContainsFunc(fields, func(field string) bool { return strings.Contains(field, "\n") }) {
		return Row{}, errors.New("a field contains a line break: check its quotes")
	}

	var err error
	row.Amount, err = normalise(row.Amount)
	return row, err
}
