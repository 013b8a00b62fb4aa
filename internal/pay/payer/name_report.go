package payer

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Report is a [NameStatus] for people and scripts.
type Report struct {
	Name    string        `json:"name"`
	Account chain.Address `json:"account"`
	Status  NameState     `json:"status"`

	// ID and Height are those of the payment or its cancellation; for a payroll, of its last paid deal.
	ID     chain.Hash `json:"id,omitzero"`
	Height uint64     `json:"height,omitempty"`
	// Files are the approval files that were signed with this outbox, and can still be sent.
	Files []string `json:"files,omitempty"`

	Payroll *PayrollReport `json:"payroll,omitempty"`
	// Lost is set if a transaction of the name, or of its payroll, was or may have been final, and the chain no longer
	// has it, as after a recovery that has undone blocks.
	Lost *LossReport `json:"lost,omitempty"`

	Tx *chain.Tx `json:"-"` // the transaction whose ID is above; nil if it is not known
}

// LossReport describes a payment or cancellation that the chain no longer has.
type LossReport struct {
	Cancellation bool   `json:"cancellation,omitempty"` // the cancellation is lost, so the payment can happen again
	Height       uint64 `json:"height,omitempty"`       // of its lost block, if the outbox knows it
	// FirstLostHeight is 0 if the nodes publish no loss.
	FirstLostHeight uint64 `json:"firstLostHeight,omitempty"`
}

// PayrollReport is the progress of a payroll: a list of payments, its rows, that is paid in a sequence of transactions.
// Each is a deal with several rows, and they have the names NAME#1, NAME#2 and so on.
type PayrollReport struct {
	PaidRows int `json:"paidRows"`
	// Rows and Source are known only to the outbox that has run the payroll.
	Rows   int    `json:"rows,omitempty"`
	Source string `json:"file,omitempty"`
	// NextDeal is the name of the first deal that is not paid, if there may be one.
	NextDeal   string    `json:"nextDeal,omitempty"`
	NextStatus NameState `json:"nextStatus,omitempty"`
}

// Report describes what has become of the name.
func (s *NameStatus) Report() Report {
	r := Report{Name: s.name, Account: s.account, Status: s.State()}
	if r.Status == NameAwaitsApproval || r.Status == NamePartlyPaid {
		r.Files = s.waitingFiles()
	}
	if r.Status == NameLost || r.Status == NamePartlyPaid {
		r.Lost = s.lossReport()
	}

	switch alias := s.takenAlias(); {
	case len(s.deals) > 0:
		r.Payroll = s.payrollReport()
		for i, deal := range s.deals {
			if i == 0 || deal.ticketState() == NamePaid {
				r.addTicket(deal)
			}
		}
	case alias != nil:
		r.addTicket(alias)
	case !s.ticketState().Taken() && s.hasOwnEntry() && s.nonceState().Taken():
		if s.ofEntry != nil {
			r.Height = s.ofEntry.height
		}
		if r.Status != NameCancelled {
			r.ID = s.entry.ID
			r.Tx = s.entry.Tx()
		}
	default:
		r.addTicket(s)
	}
	return r
}

func (s *NameStatus) lossReport() *LossReport {
	for _, other := range slices.Concat([]*NameStatus{s}, s.deals, s.aliases) {
		if record := other.record; other.ticketState() == NameLost {
			loss, _ := lossSince(other.losses, record.Losses, record.Height)
			return &LossReport{Cancellation: isCancelled(record), Height: record.Height, FirstLostHeight: loss.FirstHeight}
		}
	}
	if s.nonceState() != NameLost {
		return nil
	}
	loss, _ := lossSince(s.losses, s.entry.Losses, s.entry.Height)
	return &LossReport{Cancellation: isUnwanted(s.entry), Height: s.entry.Height, FirstLostHeight: loss.FirstHeight}
}

func (s *NameStatus) waitingFiles() (paths []string) {
	for _, other := range slices.Concat([]*NameStatus{s}, s.aliases, s.deals) {
		for _, file := range other.liveFiles() {
			if !slices.Contains(paths, file.Path) {
				paths = append(paths, file.Path)
			}
		}
	}
	return paths
}

// addTicket sets ID, Height and Tx to the transaction that has used the ticket of s, or is about to. If there is none,
// it changes nothing.
func (r *Report) addTicket(s *NameStatus) {
	tx := s.transaction()
	switch {
	case s.onChain != nil && s.onChain.UsedBy != nil:
		r.ID = s.onChain.UsedBy.Id
		r.Height = s.onChain.UsedBy.Height
		r.Tx = tx
	case tx != nil:
		r.ID = tx.ID()
		r.Height = 0
		r.Tx = tx
	}
}

func (s *NameStatus) payrollReport() *PayrollReport {
	r := &PayrollReport{PaidRows: s.paidRows()}
	if s.payroll != nil {
		r.Rows = s.payroll.Rows
		r.Source = s.payroll.Source
	}
	if last := s.deals[len(s.deals)-1]; s.payrollState() != NamePaid {
		r.NextDeal = last.name
		r.NextStatus = last.ticketState()
	}
	return r
}

// blockTimeLimit bounds a request that a caller can do without.
const blockTimeLimit = 5 * time.Second

// BlockTime returns the time of a block, or nil if no node has it.
func (e *Engine) BlockTime(ctx context.Context, height uint64) *api.Time {
	if height == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, blockTimeLimit)
	defer cancel()

	block, err := tryingOnce(e.config.Nodes).LookUpBlock(ctx, height)
	if err != nil {
		return nil
	}
	return &block.Time
}
