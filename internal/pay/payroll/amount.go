package payroll

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

var (
	// notations match a number's whole part and its fraction.
	notations = []*regexp.Regexp{
		regexp.MustCompile(`^(\d+)(?:[.,](\d+))?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:\.\d{3})+)(?:,(\d+))?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:[ '’\x{a0}\x{202f}]\d{3})+)(?:[.,](\d+))?$`),
	}
	ambiguous = regexp.MustCompile(`^[1-9]\d{0,2}[.,]\d{3}$`)
	nonDigit  = regexp.MustCompile(`\D`)

	// currency is the pattern of a currency or an asset, such as €, EUR, EURB or EURB.3.0.
	currency      = `(?i:\p{Sc}|POS|(?:` + strings.ReplaceAll(strings.Join(currencies, "|"), "$", `\$`) + `)[a-z]?(?:\.\d+\.\d+)?)`
	currencyFirst = regexp.MustCompile(`^` + currency)
	currencyLast  = regexp.MustCompile(currency + `$`)
)

// withoutCurrency removes a currency before or after an amount.
func withoutCurrency(amount string) string {
	const longestName = len("USDCe")

	amount = amount[len(currencyFirst.FindString(amount)):]
	end := amount // all of a long text would be slow to search
	if strings.Count(amount, ".") < 2 {
		end = end[max(0, len(end)-longestName):]
		end = end[strings.LastIndexAny(end, "0123456789 ")+1:]
	}
	return strings.TrimSpace(strings.TrimSuffix(amount, currencyLast.FindString(end)))
}

// PlainAmount rewrites an amount as people write it, in a file or a form, with a decimal point and no other separator.
// It never consults other rows, so that editing one row cannot change the meaning of another. ifCurrency is the remedy
// for an amount with a currency symbol.
func PlainAmount(amount, ifCurrency string) (string, error) {
	if ambiguous.MatchString(amount) {
		return "", fmt.Errorf("the amount %s is ambiguous: write %s for thousands, or %s0 for decimals if the asset has three",
			amount, nonDigit.ReplaceAllString(amount, ""), amount)
	}

	plain, ok := plainNumber(amount)
	if !ok && isNumber(withoutCurrency(amount)) {
		return "", fmt.Errorf("the amount %s has a currency symbol: %s", textfile.Quote(amount), ifCurrency)
	}
	if !ok {
		return "", fmt.Errorf("%s is not an amount such as 1234.50 or 1234,50", textfile.Quote(amount))
	}
	return plain, nil
}

// plainNumber rewrites a number with a decimal point, and without separators or trailing zeros in its fraction.
func plainNumber(text string) (string, bool) {
	for _, notation := range notations {
		if match := notation.FindStringSubmatch(text); match != nil {
			whole := nonDigit.ReplaceAllString(match[1], "")
			fraction := strings.TrimRight(match[2], "0")
			return strings.TrimSuffix(whole+"."+fraction, "."), true
		}
	}
	return "", false
}
