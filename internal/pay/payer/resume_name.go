package payer

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
)

// resumeName is [Engine.Resume] for a payment name under which the outbox has no transaction. It asks the chain what has
// become of the name: another machine may have paid it, an approval file may still be collecting signatures, or it may be
// a payroll, whose transactions are the deals NAME#1, NAME#2 and so on.
func resumeName(ctx context.Context, c *call, account chain.Address, name string, wait bool) (*Sent, error) {
	s, err := c.lookup(ctx, account, name)
	if err != nil {
		return nil, Undecided(err)
	}

	switch report := s.Report(); {
	case report.Status == NameUnused:
		return nil, AsRefused(fmt.Errorf("the account %s has not paid %q according to the chain, and no payment of that name was begun "+
			"on this machine, or it has failed; --for names another account, and --outbox another directory", account, name))
	case report.Status == NameAwaitsApproval:
		return nil, awaitsApproval(name, report.Files)
	case s.run != nil:
		return resumeRun(ctx, c, s, wait)
	case s.nonceState().Taken() && s.hasOwnEntry():
		return (&tracked{call: c, Entry: s.entry, signer: c.order.Signer}).settle(ctx, wait)
	}

	t, err := c.openName(ctx, account, name)
	if err != nil {
		return nil, err
	}
	return t.resume(ctx, wait)
}

// resumeRun resumes the deals of a run that were sent, and reports the last of them, or the first that is not final.
func resumeRun(ctx context.Context, c *call, s *NameStatus, wait bool) (sent *Sent, err error) {
	for i, deal := range s.run.deals {
		isPaidEarlier := s.run.isNameless && deal.ticketState() == NamePaid && i+2 < len(s.run.deals)
		if !deal.ticketState().Taken() || isPaidEarlier {
			continue
		}

		record := cmp.Or(deal.record, new(deal.claim.record(s.account)))
		if i == 0 && s.run.isNameless {
			record.InRun = false
		}
		one, failure := resumeTicket(ctx, c, record, wait)
		if err == nil && (sent == nil || sent.Height > 0 || failure != nil) {
			sent, err = one, failure
		}
	}
	if sent == nil || err != nil {
		return sent, partlyPaidOr(s, err)
	}
	if sent.Height == 0 && c.order.Wait {
		return sent, nil // the next pass waits for it
	}

	if s, err = c.lookup(ctx, s.account, s.name); err != nil {
		return sent, Undecided(err)
	}
	return sent, partlyPaidOr(s, nil)
}

// partlyPaidOr returns the error of a run that is partly paid, and otherwise err.
func partlyPaidOr(s *NameStatus, err error) error {
	if s.run == nil || s.runState() != NamePartlyPaid {
		return err
	}

	r := s.payrollReport()
	paid := fmt.Sprintf("some rows are paid, and the number of unpaid deals is %d", r.UnpaidDeals)
	switch {
	case r.PaidRows != nil && r.Rows > 0:
		paid = fmt.Sprintf("%d of %d rows are paid", *r.PaidRows, r.Rows)
	case r.PaidRows != nil && s.run.isNameless:
		paid = fmt.Sprintf("%d rows are paid, and only its file shows whether it has more", *r.PaidRows)
	case r.PaidRows != nil:
		paid = fmt.Sprintf("%d rows are paid, and the number of unpaid deals is %d", *r.PaidRows, r.UnpaidDeals)
	}

	next := "repeat its command to continue it"
	switch {
	case s.isStopped():
		next = "a cancellation has ended it: pay only the other rows, under a new name"
	case s.lossReport() != nil:
		next = "a part of it is lost: see 'posnet tx lost'"
	case r.NextDeal != "" && r.NextStatus != NameUnused:
		next = fmt.Sprintf("%s is %s", r.NextDeal, r.NextStatus)
	case r.Source != "":
		next += "; its file is " + r.Source
	}
	return AsUnknown(fmt.Errorf("payroll %s: %s; %s", s.name, paid, next))
}

func awaitsApproval(name string, files []string) error {
	if len(files) == 0 {
		return AsUnknown(fmt.Errorf("payment %s waits for approval in a file: 'posnet tx show FILE' shows who is missing", name))
	}
	return AsUnknown(fmt.Errorf("payment %s waits for approval in %s", name, strings.Join(files, " and ")))
}

// unfinishedPayrolls returns the error of each payroll of the outbox that is partly paid and can continue.
func (f finder) unfinishedPayrolls(ctx context.Context) (errs []error) {
	all, unreadable := f.journal.box.Payrolls()
	if unreadable != nil {
		errs = append(errs, AsUnknown(unreadable))
	}

	for _, payroll := range all {
		if payroll.Genesis != f.genesis || payroll.Finished {
			continue
		}
		s, err := f.lookup(ctx, payroll.Account, payroll.Name)
		if err != nil {
			errs = append(errs, Undecided(fmt.Errorf("payroll %s: %w", payroll.Name, err)))
			continue
		}

		if s.isFinishedPayroll() {
			payroll.Finished = true
			_ = f.journal.box.PutPayroll(payroll) // otherwise the next call asks again
		} else if err := partlyPaidOr(s, nil); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

func (s *NameStatus) isFinishedPayroll() bool {
	if s.run != nil {
		return s.isStopped() || s.runState() == NamePaid
	}
	return s.State() == NamePaid || s.State() == NameCancelled
}

// resumeFiles is [Engine.Resume] for a name whose approval files are still collecting signatures. That is no error: it
// reports the newest file as incomplete. If a transaction was sent for the name meanwhile, and is not lost, it resumes
// that instead. If all files have expired, it warns, marks the record so that the warning is not repeated, and returns
// nil, nil.
func resumeFiles(ctx context.Context, c *call, stored *outbox.Ticket, wait bool) (*Sent, error) {
	t, err := c.openRecord(ctx, stored, stored.Name)
	if err != nil {
		return nil, err
	}
	if t.phase != phaseFree && t.initialState != NameLost {
		return t.resume(ctx, wait)
	}

	live := liveFiles(&t.Ticket, t.sender)
	if len(live) == 0 {
		c.warn("payment %s has expired without all approvals, and did not happen: write a new file under the same name", t.label)
		t.Files = nil
		t.Expired = true
		t.storeOrWarn()
		return nil, nil
	}
	last := live[len(live)-1]
	sent := t.sent(last.Tx(), StatusIncomplete)
	sent.File = last.Path
	return sent, nil
}
