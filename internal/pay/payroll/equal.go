package payroll

import (
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/node/chain"
)

// payment is a part of the paying account, in a form that can be compared.
type payment struct {
	to     chain.Address
	asset  chain.AssetID
	amount uint64
	memo   string
}

// paymentsOf returns the payments of transactions, each with the memo that its recipient sees.
func paymentsOf(txs ...*chain.Tx) []payment {
	var payments []payment
	for _, tx := range txs {
		for _, part := range tx.Payments() {
			payments = append(payments, payment{to: part.To, asset: part.Asset, amount: part.Amount, memo: string(part.Memo)})
		}
	}
	return payments
}

// EqualRows returns a warning for each payment that is in the file more than once.
func (p *Run) EqualRows() []Warning {
	lines := map[payment][]int{}
	var repeated []payment
	for _, deal := range p.deals {
		for i, row := range paymentsOf(&deal.order.Tx) {
			row.memo = invoices.PlainMemo(row.memo)
			lines[row] = append(lines[row], deal.rows[i].Line)
			if len(lines[row]) == 2 {
				repeated = append(repeated, row)
			}
		}
	}

	var warnings []Warning
	for _, row := range repeated {
		text := listLines(lines[row]) + " have the same recipient, amount and memo: each is a separate payment"
		warnings = append(warnings, Warning{Kind: KindEqualRows, Text: text, Lines: lines[row]})
	}
	return warnings
}
