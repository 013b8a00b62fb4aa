package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
)

// firstDeal is the name of a payroll's first deal. The payroll's own name has no transaction, so it looks unused.
func firstDeal(payroll string) string { return payroll + "#1" }

func payrollNameError(name string) error {
	return unknown(fmt.Errorf("%s is the name of a payroll, whose rows may be paid: repeat its command to continue it, "+
		"or with --dry-run to see what is paid. Its deals have names such as %s", name, firstDeal(name)))
}

// refuseStoredPayroll fails if the outbox has a payroll of an account under the command's name.
func (s *sender) refuseStoredPayroll(account chain.Address) error {
	if s.box == nil || s.once == "" {
		return nil
	}

	first, err := s.box.FindTicket(s.hash, account, firstDeal(s.once))
	if err != nil {
		return unknown(err)
	}
	if first != nil && (first.State == "" || first.MayHaveHappened()) {
		return payrollNameError(s.once)
	}
	return nil
}

// refusePayroll fails if an unused name is that of a payroll which the outbox or the nodes know.
func (s *sender) refusePayroll(ctx context.Context, t *ticket) error {
	if t.doubt {
		return nil
	}

	first, err := s.readTicket(ctx, t.Account, firstDeal(t.Name))
	if err != nil {
		return err
	}
	if first.doubt {
		return payrollNameError(t.Name)
	}
	return nil
}

// explainPayrolls replaces the error of labels that were not found if one of them is a payroll.
func (s *sender) explainPayrolls(labels []string, notFound error) error {
	if s.box == nil {
		return notFound
	}

	all, _ := s.box.Tickets() // a damaged record is reported when it is needed
	for _, label := range labels {
		isFirst := func(t *outbox.Ticket) bool { return t.Genesis == s.hash && t.Name == firstDeal(label) }
		if slices.ContainsFunc(all, isFirst) {
			return payrollNameError(label)
		}
	}
	return notFound
}
