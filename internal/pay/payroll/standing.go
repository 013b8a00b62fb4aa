package payroll

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Standing says what has become of the lines of a file. Each is in exactly one of Paid, Pending and Unpaid.
type Standing struct {
	// Paid have an equal payment in a final deal.
	Paid []int `json:"paidLines"`
	// Pending have one in a deal that can still become final.
	Pending []int `json:"pendingLines"`
	Unpaid  []int `json:"unpaidLines"`
	// PaidOtherwise are those of Unpaid whose invoice, or without a memo whose payee, has got a payment that equals no line.
	PaidOtherwise []int `json:"paidOtherwiseLines,omitempty"`
	// Unmatched is the number of final payments that equal no line.
	Unmatched int `json:"unmatchedPayments,omitempty"`
	// IsCancelled means that a final cancellation has ended the run.
	IsCancelled bool `json:"cancelled,omitempty"`
}

func newStanding() *Standing { return &Standing{Paid: []int{}, Pending: []int{}, Unpaid: []int{}} }

// Standing is nil if the chain was not read for all deals, or does not show what another version of the file has paid.
func (p *Run) Standing() *Standing {
	if p.isChanged || p.hasUnreadDeals() {
		return p.ofChangedFile
	}

	s := newStanding()
	s.IsCancelled = p.isCancelled
	lists := map[dealState]*[]int{dealFinal: &s.Paid, dealPending: &s.Pending, dealUnpaid: &s.Unpaid}
	for _, deal := range p.deals {
		for _, row := range deal.rows {
			*lists[deal.state] = append(*lists[deal.state], row.Line)
		}
	}
	return s
}

func (p *Run) hasUnreadDeals() bool {
	return slices.ContainsFunc(p.deals, func(d *Deal) bool { return d.state == dealUnread })
}

// numbered is a row's payment with its line.
type numbered struct {
	payment
	line int
}

// matchLines compares rows with payments in any order, because an added or removed row moves the others into other deals.
// Each payment accounts for one row.
func matchLines(rows []numbered, final, pending []payment) *Standing {
	s := newStanding()
	spare, waiting := countOf(final), countOf(pending)
	var unpaid []numbered
	for _, row := range rows {
		switch {
		case spare[row.payment] > 0:
			spare[row.payment]--
			s.Paid = append(s.Paid, row.line)
		case waiting[row.payment] > 0:
			waiting[row.payment]--
			s.Pending = append(s.Pending, row.line)
		default:
			unpaid = append(unpaid, row)
		}
	}

	hasSpare := map[Invoice]bool{}
	for paid, count := range spare {
		if s.Unmatched += count; count > 0 {
			hasSpare[paid.invoice()], hasSpare[Invoice{payee: paid.to}] = true, true
		}
	}
	for _, row := range unpaid {
		s.Unpaid = append(s.Unpaid, row.line)
		if hasSpare[row.invoice()] {
			s.PaidOtherwise = append(s.PaidOtherwise, row.line)
		}
	}
	return s
}

// invoice has only the payee if the payment has no memo.
func (p payment) invoice() Invoice { return InvoiceOf(chain.Part{To: p.to, Memo: []byte(p.memo)}) }

func countOf(payments []payment) map[payment]int {
	counts := map[payment]int{}
	for _, one := range payments {
		counts[one]++
	}
	return counts
}
