package txcmd

import (
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// warnOfUnknownPayees names each payee of a payroll that the address book lacks.
func (s *session) warnOfUnknownPayees(run *payroll.Run) {
	var txs []*chain.Tx
	for _, deal := range run.Unpaid() {
		order := deal.Order()
		txs = append(txs, &order.Tx)
	}
	for _, payee := range review.PartiesOf(s.book, txs...).UnknownPayees {
		s.warn("the payee %s is not in the address book", payee)
	}
}
