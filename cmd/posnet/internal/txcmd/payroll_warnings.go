package txcmd

import (
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// checkWarnings prints the warnings about equal rows, which need their addresses, and applies --fail-on-warning and
// --strict.
func (p *payrollFlags) checkWarnings(s *session, file *payroll.File, run *payroll.Run) error {
	equal := run.EqualRows()
	for _, warning := range equal {
		cli.Warn(s.cmd, warning)
	}

	warnings := len(file.Warnings()) + len(equal)
	if p.failOnWarning {
		if err := p.refuseAnyWarning(s, run, warnings); err != nil {
			return err
		}
	}
	if p.strict {
		return p.applyStrict(s, file, run, warnings-file.Advisories)
	}
	return nil
}

// refuseAnyWarning lets a run continue that has begun, because a refusal would tell a script that nothing was paid.
func (p *payrollFlags) refuseAnyWarning(s *session, run *payroll.Run, aboutFile int) error {
	if hasBegun, err := run.HasBegun(s.cmd.Context()); hasBegun || err != nil {
		return err
	}
	warnings := aboutFile + s.warnOfUnknownPayees(run) + s.warnOfDoubtfulPayees(run)
	if warnings == 0 {
		return nil
	}
	return payer.AsRefused(fmt.Errorf("%s has %s, so --fail-on-warning pays nothing: "+
		"remove the cause and repeat the command, or check each warning and omit the flag", p.path, cli.Plural(warnings, "warning")))
}

// applyStrict accepts an open balance and an assumption once the run has begun: paying changes balances, and a date of
// payment may have passed since.
func (p *payrollFlags) applyStrict(s *session, file *payroll.File, run *payroll.Run, warnings int) error {
	if warnings > file.LowBalances {
		return payer.AsRefused(fmt.Errorf("%s has %s, so --strict refuses it: "+
			"correct or remove those rows, or check them and omit --strict", p.path, cli.Plural(warnings, "warning")))
	}
	if file.LowBalances == 0 && file.Assumption == "" {
		return nil
	}
	if hasBegun, err := run.HasBegun(s.cmd.Context()); hasBegun || err != nil {
		return err
	}

	if file.LowBalances > 0 {
		return payer.AsRefused(fmt.Errorf("%s pays more than is open, and its run has not begun, so --strict refuses it: "+
			"correct the amounts or, if they are right, give --control-total or --ignore-column", p.path))
	}
	return payer.AsRefused(fmt.Errorf("%s: --strict refuses it, because it is not certain that %s: "+
		"check them, and then omit --strict or, without --desk, give --ignore-column", p.path, file.Assumption))
}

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
