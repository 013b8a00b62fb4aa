package payer

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
)

// resumeName continues a name of an account that has no transaction of its own in the outbox: it was paid elsewhere,
// waits in a file, or is a payroll.
func resumeName(ctx context.Context, c *call, account chain.Address, name string, wait bool) (*Sent, error) {
	s, err := c.lookup(ctx, account, name)
	if err != nil {
		return nil, Undecided(err)
	}

	var sent *Sent
	switch report := s.Report(); {
	case report.Status == NameUnused:
		return nil, AsRefused(fmt.Errorf("the account %s has not paid %q according to the chain, and no payment of that name was begun "+
			"on this machine, or it has failed; --for names another account, and --outbox another directory", account, name))
	case report.Status == NameAwaitsApproval:
		return nil, awaitsApproval(name, report.Files)
	case s.nonceState().Taken() && s.hasOwnEntry():
		return (&tracked{call: c, Entry: s.entry, signer: c.order.Signer}).settle(ctx, wait)
	default:
		if sent, err = s.resumeLastTicket(ctx, c, wait); len(s.deals) == 0 {
			return sent, err
		}
	}

	if err != nil || sent.Height == 0 {
		return sent, partlyPaidOr(s, err)
	}
	if s, err = c.lookup(ctx, account, name); err != nil {
		return sent, Undecided(err)
	}
	return sent, partlyPaidOr(s, nil)
}

// resumeLastTicket resumes the ticket that decides a name; for a payroll, that of the last deal that was sent.
func (s *NameStatus) resumeLastTicket(ctx context.Context, c *call, wait bool) (*Sent, error) {
	name := s.name
	for _, deal := range s.deals {
		if deal.ticketState().Taken() {
			name = deal.name
		}
	}
	t, err := c.readTicket(ctx, s.account, name)
	if err != nil {
		return nil, err
	}
	return t.resume(ctx, wait)
}

// partlyPaidOr returns the error of a payroll that is partly paid, and otherwise err.
func partlyPaidOr(s *NameStatus, err error) error {
	if s.State() != NamePartlyPaid {
		return err
	}

	r := s.payrollReport()
	paid := fmt.Sprintf("%d of %d rows are paid", r.PaidRows, r.Rows)
	if r.Rows == 0 {
		paid = fmt.Sprintf("%d rows are paid, and only its file shows whether it has more", r.PaidRows)
	}
	next := "repeat its command to continue it"
	switch {
	case r.NextStatus == NameCancelled:
		next = "a cancellation has ended it: pay only the other rows, under a new name"
	case r.NextStatus == NameLost:
		next = fmt.Sprintf("%s is lost: see 'posnet tx lost'", r.NextDeal)
	case r.NextStatus != NameUnused:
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
	wasEnded := len(s.deals) > 0 && s.deals[len(s.deals)-1].ticketState() == NameCancelled
	return wasEnded || s.State() == NamePaid || s.State() == NameCancelled
}

// resumeFiles reports a name whose files wait for approval, without an error. Files that have expired are reported once.
func resumeFiles(ctx context.Context, c *call, stored *outbox.Ticket, wait bool) (*Sent, error) {
	t, err := c.openTicket(ctx, *stored, stored.Name)
	if err != nil {
		return nil, err
	}
	if t.mayBeAccepted && t.initialState != NameLost {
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
