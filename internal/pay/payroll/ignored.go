package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// Words that make a column too important to ignore without --ignore-column.
var (
	assetWords  = strings.Fields("asset currency ccy token coin symbol mint währung devise moneda valuta")
	senderWords = strings.Fields("from sender payer debtor source")
	amountWords = strings.Fields("amount amt value total sum net gross pay salary wage wages bonus quantity betrag montant importe")
	lockupWords = strings.Fields("lockup vesting unlock")

	misspeltMemos = strings.Fields("mmeo meom emmo memmo meno mem mmo meo memos")
	currencies    = strings.Fields("AUD BRL CAD CHF CNY CZK DKK EUR GBP HKD INR JPY MXN NOK NZD PLN SEK SGD USD USDC USDT EURC € $ £")
)

// checkMisspeltMemo keeps a typing error from paying without references.
func (l *layout) checkMisspeltMemo() error {
	for _, c := range l.columns {
		if l.isMisspeltMemo(c) {
			remedy := l.audience.Choose(
				fmt.Sprintf("give --column memo=%s or --ignore-column %s", c, c),
				`rename it to "memo", or remove it`)
			return fmt.Errorf("the column %s is unknown, and looks like the memo: %s", c, remedy)
		}
	}
	return nil
}

func (l *layout) isMisspeltMemo(c *column) bool {
	return !c.setByFlag && l.column(roleMemo) == nil && slices.Contains(misspeltMemos, simplify(c.name))
}

// checkIgnored refuses the values of ignored columns that may belong to the payment. It reports each column once.
func (l *layout) checkIgnored(r record) []error {
	var errs []error
	for i, value := range r.fields {
		c := l.columns[i]
		if value == "" || c.role != "" || c.setByFlag || c.reported {
			continue
		}
		what, choice := l.resemblance(c.words, value)
		if what == "" {
			continue
		}

		c.reported = true
		remedy := l.audience.Choose(fmt.Sprintf("give --ignore-column %s", c), "remove the column")
		if choice != "" {
			remedy = l.audience.Choose(
				fmt.Sprintf("give --column %s=%s or --ignore-column %s", choice, c, c),
				fmt.Sprintf("remove the column, or make it the only one for %q", choice))
		}
		errs = append(errs, fmt.Errorf("the column %s is not used, but %s looks like %s: %s",
			c, textfile.Quote(value), what, remedy))
	}
	return errs
}

func resemblesAsset(inName []string, value string) bool {
	isNamed := hasAny(inName, assetWords) && !slices.Contains(inName, "type")
	return isNamed || isAsset(value) || slices.Contains(currencies, strings.ToUpper(value))
}

// resemblance says what an ignored value looks like, if anything, and the role that its column could have. A flag that
// chooses the amount or the recipient settles it, whereas a second asset or sender may contradict the first.
func (l *layout) resemblance(inName []string, value string) (what string, choice role) {
	has := func(list ...string) bool { return hasAny(inName, list) }

	switch {
	case resemblesAsset(inName, value):
		return "an asset", roleAsset
	case has(senderWords...):
		return "the sender", roleFrom
	case has(lockupWords...):
		return "a lockup, which a payment cannot have", ""
	case has(amountWords...) && isNumber(strings.Trim(value, "-€$£ ")) && !l.isChosen(roleAmount):
		return "an amount", roleAmount
	case !l.isChosen(roleTo) && hasAddress(value):
		return "the sender or the recipient", roleTo
	}
	return "", ""
}
