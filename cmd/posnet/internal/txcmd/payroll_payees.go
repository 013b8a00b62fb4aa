package txcmd

import (
	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// warnOfUnknownPayees names each payee of a payroll that the address book lacks.
func (s *session) warnOfUnknownPayees(run *payroll.Run) (warnings int) {
	var txs []*chain.Tx
	for _, deal := range run.Unpaid() {
		order := deal.Order()
		txs = append(txs, &order.Tx)
	}

	unknown := review.PartiesOf(s.book, txs...).UnknownPayees
	for _, payee := range unknown {
		s.warn("the payee %s is not in the address book", payee)
	}
	return len(unknown)
}

// warnOfDoubtfulPayees names the payees that are frozen, signing keys or new to the chain, as a request does for its approvers.
// A check that could not be made counts as a warning too.
func (s *session) warnOfDoubtfulPayees(run *payroll.Run) (warnings int) {
	var parts []chain.Part
	for _, deal := range run.Unpaid() {
		order := deal.Order()
		parts = append(parts, order.Tx.Payments()...)
	}

	reviewer := s.reviewer.Patient(s.remote.Timeout)
	found := review.Texts(reviewer.PayeeWarnings(s.cmd.Context(), review.RowsOf(parts, 0)))
	if unseen := reviewer.NewPayeeNote(s.cmd.Context(), parts); unseen != "" {
		found = append(found, unseen)
	}
	for _, warning := range found {
		cli.Warn(s.cmd, warning)
	}
	return len(found)
}
