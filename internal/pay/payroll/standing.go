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
// Each payment accounts for one row. It also returns how often each final payment is left over.
func matchLines(rows []numbered, final, pending []payment) (_ *Standing, spare map[payment]int) {
	s := newStanding()
	spare, waiting := countOf(final), countOf(pending)
	for _, row := range rows {
		switch key := row.plain(); {
		case spare[key] > 0:
			spare[key]--
			s.Paid = append(s.Paid, row.line)
		case waiting[key] > 0:
			waiting[key]--
			s.Pending = append(s.Pending, row.line)
		default:
			s.Unpaid = append(s.Unpaid, row.line)
		}
	}
	s.Unmatched = len(final) - len(s.Paid)
	return s, spare
}

// plain has the reference in place of the memo, so that it equals each payment that the chain takes for the same invoice.
func (p payment) plain() payment {
	reference := chain.Reference([]byte(p.memo))
	p.memo = string(reference[:])
	return p
}

func countOf(payments []payment) map[payment]int {
	counts := map[payment]int{}
	for _, one := range payments {
		counts[one.plain()]++
	}
	return counts
}
