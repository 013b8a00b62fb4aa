package payroll

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// payment is a part of the paying account, in a form that can be compared.
type payment struct {
	to     chain.Address
	asset  chain.AssetID
	amount uint64
	memo   string
}

// paymentsOf returns the payments of a transaction, each with the memo that its recipient sees.
func paymentsOf(tx *chain.Tx) []payment {
	var payments []payment
	for _, part := range tx.Payments() {
		payments = append(payments, payment{to: part.To, asset: part.Asset, amount: part.Amount, memo: string(part.Memo)})
	}
	return payments
}

// EqualRows returns a warning for each payment that is in the file more than once.
func (p *Run) EqualRows() []string {
	lines := map[payment][]int{}
	var repeated []payment
	for _, deal := range p.deals {
		for i, row := range paymentsOf(&deal.order.Tx) {
			lines[row] = append(lines[row], deal.rows[i].Line)
			if len(lines[row]) == 2 {
				repeated = append(repeated, row)
			}
		}
	}

	var warnings []string
	for i, row := range repeated {
		if i == maxErrors {
			return append(warnings, fmt.Sprintf("%d more payments are in the file more than once", len(repeated)-i))
		}
		warnings = append(warnings, listLines(lines[row])+" have the same recipient, amount and memo: each is a separate payment")
	}
	return warnings
}
