package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Report is a [NameStatus] for people and scripts.
type Report struct {
	Name    string        `json:"name"`
	Account chain.Address `json:"account"`
	Status  NameState     `json:"status"`
	// Reason says why the status is [NameUnknown].
	Reason string `json:"reason,omitempty"`
	// Stopped means that the name is partly paid, and that the other deals of its run are cancelled.
	Stopped bool `json:"stopped,omitempty"`
	// DealOf is the name of a run if the report is about one of its deals: see [Engine.LookupDeal].
	DealOf string `json:"dealOf,omitempty"`

	// ID and Height are those of the payment or its cancellation; for a run, of its last paid deal or its cancellation.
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
	// PaidRows is nil if the nodes have pruned the deals that show it.
	PaidRows *int `json:"paidRows,omitempty"`
	// UnpaidDeals is from the record of the name, which a nameless run lacks.
	UnpaidDeals uint64 `json:"unpaidDeals,omitempty"`
	// Rows and Source are known only to the outbox that has run the payroll.
	Rows   int    `json:"rows,omitempty"`
	Source string `json:"file,omitempty"`
	// NextDeal is the name of the first deal of a nameless run that is not paid, if there may be one.
	NextDeal   string    `json:"nextDeal,omitempty"`
	NextStatus NameState `json:"nextStatus,omitempty"`
}

// Report describes what has become of the name.
func (s *NameStatus) Report() Report {
	r := Report{Name: s.name, Account: s.account, Status: s.State()}
	state := r.Status
	if s.run != nil {
		state, r.Payroll = s.runState(), s.payrollReport()
		r.Stopped = r.Status == NamePartlyPaid && s.isStopped()
	}
	if !r.Stopped && (state == NameAwaitsApproval || state == NamePartlyPaid) {
		r.Files = s.waitingFiles()
	}
	if !r.Stopped && (state == NameLost || state == NamePartlyPaid) {
		r.Lost = s.lossReport()
	}
	if r.Status == NameUnknown {
		r.Reason = s.whyUnknown()
	}

	switch {
	case s.hasTaggedRecord():
		r.addTicket(s)
	case s.run != nil:
		for i, deal := range s.run.deals {
			if i == 0 || deal.ticketState() == NamePaid {
				r.addTicket(deal)
			}
		}
	case s.ticketState().Taken():
		r.addTicket(s)
	case s.hasOwnEntry() && s.nonceState().Taken():
		if s.ofEntry != nil {
			r.Height = s.ofEntry.height
		}
		if r.Status != NameCancelled {
			r.ID = s.entry.ID
			r.Tx = s.entry.Tx()
		}
	case s.otherTicket != nil:
		r.addTicket(s.otherTicket)
	}
	return r
}

func (s *NameStatus) whyUnknown() string {
	switch unreadable := cmp.Or(s.entryErr, s.recordErr); {
	case s.ticketState() == NameUnknown && s.isOnChain():
		used := s.onChain.UsedBy
		return (&settlement.UnreadableTicketError{ID: used.Id, Height: used.Height}).Error()
	case s.run != nil && s.hasNamelessRun() && s.canStopNamelessRun():
		return fmt.Sprintf("%v. To stop the others, cancel the name %q", settlement.ErrNamelessRun, s.run.last().name)
	case s.hasNamelessRun():
		return settlement.ErrNamelessRun.Error()
	case unreadable != nil:
		return unreadable.Error()
	case s.libraryFile != "":
		return refuseLibrary(s).Error()
	}
	return "the outbox has a transaction for it whose outcome the nodes do not show: see 'posnet tx resume'"
}

// canStopNamelessRun reports whether a nameless run has a next deal, whose cancellation would end it.
func (s *NameStatus) canStopNamelessRun() bool {
	return s.runState() == NamePartlyPaid && !s.isStopped()
}

// withDeals returns the status, and those of all other tickets of the name that were read.
func (s *NameStatus) withDeals() []*NameStatus {
	switch {
	case s.run != nil:
		return append([]*NameStatus{s}, s.run.deals...)
	case s.otherTicket != nil:
		return []*NameStatus{s, s.otherTicket}
	}
	return []*NameStatus{s}
}

func (s *NameStatus) lossReport() *LossReport {
	all := s.withDeals()
	if s.onChain != nil && s.onChain.UsedBy.IsOpenRun() { // the run's cancellation may be what is lost
		all[0] = new(*s)
		all[0].setOpenRunAside()
	}
	for _, other := range all {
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
	for _, other := range s.withDeals() {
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
	r, run := new(PayrollReport), s.run
	if rows, isKnown := s.paidRows(); isKnown {
		r.PaidRows = &rows
	}
	if s.hasTaggedRecord() {
		r.UnpaidDeals = s.onChain.UsedBy.Unpaid
	}
	if run.payroll != nil {
		r.Rows = run.payroll.Rows
		r.Source = run.payroll.Source
	}
	if run.isNameless && s.runState() != NamePaid {
		r.NextDeal = run.last().name
		r.NextStatus = run.last().ticketState()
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
