package payroll

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

// Words in the heading of a column that may have what is left to pay of a bill.
var (
	openWords = strings.Fields(`open outstanding unpaid due residual offen offener fälliger dû ouvert
		pendiente adeudado residuo aperto dovuto openstaand`)
	// balanceWords may also mean the balance of an account, or what is left after this payment.
	balanceWords = strings.Fields("balance remaining saldo solde rest restbetrag reste restant restante restbedrag")
	// neutralWords do not change what those mean, unlike the others in "Balance after payment" or "Days outstanding".
	neutralWords = strings.Fields("amount amt total invoice bill signed betrag montant à payer importe importo bedrag")
)

// checkBalance warns of the rows whose open balance in a column is below their amount.
func (p *parser) checkBalance(c *column) []lineWarning {
	isOpen := hasAny(c.words, openWords)
	isAgeing := slices.Contains(c.words, "past") || hasDigit(c.name) // it is 0 for the bills of another age
	mayBeOpen := isOpen || hasAny(c.words, balanceWords)
	if !mayBeOpen || isAgeing {
		return nil
	}
	below, equal, zeros := p.compareWithAmounts(c)

	// Rows in which both figures agree show that this is the balance before the payment. Without them, only the heading
	// can tell, and a balance of 0 is usually the one after it.
	isPlain := isPlainBalance(c)
	isBalance := equal >= len(below) || (isPlain && (isOpen || equal > 0 || zeros == 0))
	if len(below) == 0 || !isBalance {
		return nil
	}
	// Equal figures alone prove nothing: after a deposit of one half, as much remains as is paid.
	isCertain := p.layout.listsDueBills() || (isPlain && isOpen && equal > zeros)

	// --ignore-column does not silence this warning, because a column such as "Amount due" is refused without it.
	return []lineWarning{{
		text: p.describeBalances(c, below), lines: p.linesOf(below), isAdvisory: !isCertain || !p.layout.isQuestioned(c),
	}}
}

// listsDueBills reports whether a file lists bills that await their payment, so that a balance is the one before it.
func (l *layout) listsDueBills() bool {
	return slices.ContainsFunc(l.columns, func(c *column) bool {
		return l.isQuestioned(c) && hasAny(c.words, dueWords) && len(c.cells) > 0
	})
}

// compareWithAmounts returns the figures below their row's amount, and counts those that equal it and those that are 0.
func (p *parser) compareWithAmounts(c *column) (below []cell, equal, zeros int) {
	for _, v := range c.cells {
		figure := p.figureOf(c, v)
		if figure == nil {
			continue
		}
		switch difference := figure.Cmp(amountOf(p.rows[v.row])); {
		case difference == 0:
			equal++
		case figure.Sign() == 0:
			zeros++
			below = append(below, v)
		case difference < 0:
			below = append(below, v)
		}
	}
	return below, equal, zeros
}

// isPlainBalance reports whether a heading names a balance, and nothing else.
func isPlainBalance(c *column) bool {
	known := slices.Concat(openWords, balanceWords, neutralWords)
	isOther := func(word string) bool { return !slices.Contains(known, word) && !isCurrency(strings.ToUpper(word)) }
	// Below a single word, such as "Due" or "Open", small whole numbers are days or flags.
	isCount := len(c.words) == 1 && !slices.ContainsFunc(c.cells, func(v cell) bool { return len(v.value) > 2 })
	return !isCount && !slices.ContainsFunc(c.words, isOther)
}

// isDeducted reports whether a cell has an earlier payment, and the file pays only the open balance.
func (p *parser) isDeducted(c *column, v cell) bool {
	return p.figureOf(c, v) != nil && hasAny(p.layout.column(roleAmount).words, slices.Concat(openWords, balanceWords))
}

// figureOf returns the number in a cell, or nil. It drops the sign, because some books show debts as negative.
func (p *parser) figureOf(c *column, v cell) *big.Rat {
	text, isStored := p.layout.text.Numbers[csvtext.Cell{Line: p.rows[v.row].Line, Column: c.number}]
	if !isStored {
		const signs = "-−() "
		text = strings.Trim(withoutCurrency(strings.Trim(v.value, signs)), signs)
		if ambiguous.MatchString(text) { // the larger reading raises no false alarm
			text = nonDigit.ReplaceAllString(text, "")
		}
		text, _ = plainNumber(text)
	}
	figure, ok := new(big.Rat).SetString(text)
	if !ok || date.MatchString(v.value) {
		return nil
	}
	return figure.Abs(figure)
}

func (p *parser) describeBalances(c *column, below []cell) string {
	const maxShown = 6 // a desk shortens a longer note

	var rows []string
	for _, v := range below[:min(len(below), maxShown)] {
		row := p.rows[v.row]
		rows = append(rows, fmt.Sprintf("line %d pays %s with only %s open",
			row.Line, formatSum(amountOf(row)), formatSum(p.figureOf(c, v))))
	}
	if len(below) > maxShown {
		rows = append(rows, "also check "+listLines(p.linesOf(below[maxShown:])))
	}
	return fmt.Sprintf("the column %s is below the amount: %s", c, strings.Join(rows, "; "))
}
