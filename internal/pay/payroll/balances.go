package payroll

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

var (
	// balanceWords head a column that may have what is left to pay of a bill.
	balanceWords = strings.Fields(`balance open outstanding remaining residual unpaid due saldo offen offener rest restbetrag
		fälliger solde ouvert reste restant dû pendiente restante adeudado residuo aperto dovuto openstaand restbedrag`)
	// otherBalanceWords give those another meaning, as in "Balance after payment" or "Past due".
	otherBalanceWords = append(strings.Fields("after new account running opening past not date"), "due in")
	// quantityWords head a number that is not the bill's amount, as in "Days outstanding" or "Hours paid".
	quantityWords = strings.Fields("days tage qty quantity hours leave pto vacation holiday tax vat discount disc skonto")

	// sign matches a minus, parentheses, or an abbreviation of debit or credit.
	sign = regexp.MustCompile(`^[-−( ]+|([-−) ]| [SH]| [DC][rR])+$`)
)

// hasQuantities is false for a heading such as "Outstanding incl. VAT".
func (c *column) hasQuantities() bool {
	return c.has(quantityWords) && !strings.Contains(c.heading(), " inc")
}

func (c *column) hasBalances() bool {
	isAgeRange := hasDigit(c.name) // such as "Due 1-30"
	return c.has(balanceWords) && !c.has(otherBalanceWords) && !c.hasQuantities() && !isAgeRange
}

// checkBalance warns of the rows whose open balance in a column is below their amount. --ignore-column does not silence
// this, because a column such as "Amount due" is refused without it.
func (p *parser) checkBalance(c *column, isStrict bool) []lineWarning {
	var below []cell
	equal := 0
	for _, v := range c.cells {
		figure := p.figureOf(c, v)
		if figure == nil {
			continue
		}
		switch excess := new(big.Rat).Sub(amountOf(p.rows[v.row]), figure); {
		case excess.Sign() == 0:
			equal++
		case excess.Cmp(roundingError(p.rows[v.row])) > 0:
			below = append(below, v)
		}
	}
	if len(below) == 0 {
		return nil
	}

	// Another heading may mean the balance of an account, or what is left after this payment.
	isCertain := c.heading() == "open balance" && 2*equal >= len(p.rows)
	isConfirmed := p.options.control.sum != nil || p.layout.isIgnoredByFlag(c) // a wrong total refuses the file anyway
	return []lineWarning{{
		text: p.describeBalances(c, below), lines: p.linesOf(below),
		isAdvisory: isConfirmed || (!isStrict && !isCertain), isLowBalance: true,
	}}
}

// roundingError returns half a cent, or half a unit of a later decimal place that the amount has. It is at most a
// hundredth of the amount, because the asset may have more places than the row shows.
func roundingError(row Row) *big.Rat {
	_, fraction, _ := strings.Cut(row.Amount, ".")
	halfUnit := amountOf(Row{Amount: "0." + strings.Repeat("0", max(2, len(fraction))) + "5"})
	hundredth := new(big.Rat).Mul(amountOf(row), big.NewRat(1, 100))
	return slices.MinFunc([]*big.Rat{halfUnit, hundredth}, (*big.Rat).Cmp)
}

// figureOf returns the number in a cell, or nil. It drops the sign, because some books show debts as negative.
func (p *parser) figureOf(c *column, v cell) *big.Rat {
	text, isStored := p.layout.text.Numbers[csvtext.Cell{Line: p.rows[v.row].Line, Column: c.number}]
	if !isStored {
		text = sign.ReplaceAllString(withoutCurrency(sign.ReplaceAllString(v.value, "")), "")
		if text == "" && strings.Contains(v.value, "-") { // the accounting format shows 0 as a dash
			text = "0"
		}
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

	start := "the column " + c.String() + beforeBalances
	if c.withheld {
		return start + "check " + listLines(p.linesOf(below))
	}

	var rows []string
	for _, v := range below[:min(len(below), maxShown)] {
		row := p.rows[v.row]
		rows = append(rows, fmt.Sprintf("line %d pays %s with only %s open",
			row.Line, formatSum(amountOf(row)), formatSum(p.figureOf(c, v))))
	}
	if len(below) > maxShown {
		rows = append(rows, "also check "+listLines(p.linesOf(below[maxShown:])))
	}
	return start + strings.Join(rows, "; ")
}
