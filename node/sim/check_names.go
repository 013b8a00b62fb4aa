package sim

import "github.com/posnet/posnet/node/chain"

// NameTotals count what has happened to names in runs that reach version 4.
type NameTotals struct {
	Sent          int `json:"sent"`          // transactions that compete for names and invoices, with or without a name
	Singles       int `json:"singles"`       // final
	Deals         int `json:"deals"`         // of runs, final
	Cancellations int `json:"cancellations"` // final
	Again         int `json:"again"`         // of the final ones, those that list a payment in again
}

// Add adds the figures of another run.
func (t *NameTotals) Add(other NameTotals) {
	t.Sent += other.Sent
	t.Singles += other.Singles
	t.Deals += other.Deals
	t.Cancellations += other.Cancellations
	t.Again += other.Again
}

// checkNames: no name and no invoice is paid twice, whatever the records of the reference says.
func (s *Simulation) checkNames(block *chain.Block) {
	if err := s.audit.Add(block); err != nil {
		s.ReportViolation("once: %v", err)
	}
}

// countName counts a final transaction by the form of its name.
func (s *Simulation) countName(t *chain.Tx) {
	totals := &s.result.Names
	name, _ := t.ReadName() // it is final, and so well-formed
	switch {
	case name.Tag.IsZero():
		return
	case name.Cancels():
		totals.Cancellations++
		return
	case t.Nonce == name.Tag.Ticket():
		totals.Singles++
	default:
		totals.Deals++
	}

	if len(name.Again) > 0 {
		totals.Again++
	} else {
		s.Paid = t
	}
}
