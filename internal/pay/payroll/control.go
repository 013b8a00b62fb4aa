package payroll

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// control is what the accounting system shows for a run. A figure that was not stated is nil or 0.
type control struct {
	sum   *big.Rat
	count int
}

// SetControlTotal states the sum of all payments. As in the payment files of banks, it adds up different assets too.
func (o *Options) SetControlTotal(text string) error {
	plain, err := PlainAmount(strings.TrimSpace(text), "remove it")
	if err != nil {
		return err
	}
	o.control.sum = amountOf(Row{Amount: plain})
	return nil
}

var wholeNumber = regexp.MustCompile(`^\d+([., ']\d{3})*$`)

// SetControlCount states the number of payments.
func (o *Options) SetControlCount(text string) error {
	count, err := strconv.Atoi(nonDigit.ReplaceAllString(text, ""))
	if err != nil || count == 0 || !wholeNumber.MatchString(strings.TrimSpace(text)) {
		return fmt.Errorf("%s is not a number of payments, such as 12", textfile.Quote(text))
	}
	o.control.count = count
	return nil
}

// check compares the stated figures with the payments of a file, and returns them for [Report.ControlTotal].
func (c control) check(rows []Row, all *big.Rat) (string, error) {
	sumDiffers := c.sum != nil && c.sum.Cmp(all) != 0
	countDiffers := c.count != 0 && c.count != len(rows)
	if sumDiffers || countDiffers {
		return "", fmt.Errorf("the control total is %s, but the file has %s: "+
			"look for subtotals, credit notes, other currencies and missing rows", c, control{all, len(rows)})
	}

	if c.sum != nil && slices.ContainsFunc(rows, func(row Row) bool { return row.Asset != rows[0].Asset }) {
		return c.String() + ", over all assets", nil
	}
	return c.String(), nil
}

func (c control) String() string {
	switch {
	case c.sum != nil && c.count != 0:
		return formatSum(c.sum) + " in " + plural(c.count, "payment")
	case c.sum != nil:
		return formatSum(c.sum)
	case c.count != 0:
		return plural(c.count, "payment") + " (no sum was stated)"
	}
	return ""
}

// formatSum writes all decimals, and at least two.
func formatSum(sum *big.Rat) string {
	digits, _ := sum.FloatPrec()
	return assets.Grouped(sum.FloatString(max(digits, 2)))
}

func plural(count int, word string) string {
	if count == 1 {
		return "1 " + word
	}
	return assets.Grouped(strconv.Itoa(count)) + " " + word + "s"
}
