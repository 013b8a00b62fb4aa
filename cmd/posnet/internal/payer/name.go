package payer

import (
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// NameState is what has become of a name.
type NameState string

// The states of a name.
const (
	NameUnused         NameState = "unused"               // also after a refusal, or when its transaction has expired
	NameAwaitsApproval NameState = "waiting for approval" // a proposal was signed, and is not known to be sent
	NamePending        NameState = "pending"              // a payment or a cancellation may still become final
	NamePartlyPaid     NameState = "partly paid"          // a payroll has final deals, and none is known to be its last
	NamePaid           NameState = "paid"
	NameCancelled      NameState = "cancelled"
	NameUnknown        NameState = "unknown" // it is in use, but the evidence is pruned, damaged or in another program
)

// Taken reports whether a transaction under the name is final, or may become so without another approval.
func (s NameState) Taken() bool { return s != NameUnused && s != NameAwaitsApproval }

// Standing is the evidence about one name of one account. journal.standing reads the outbox's part, and
// call.askChain adds the chain's. A step that holds the outbox's lock uses the first part alone.
type Standing struct {
	account chain.Address
	name    string

	entry     *outbox.Entry // with an ordinary nonce; it may be another account's
	entryErr  error
	record    *outbox.Ticket
	recordErr error
	library   string // the file in which a client library keeps the name

	sender  *api.Account // nil: expiries are not considered
	onChain *api.Ticket  // nil: the chain was not asked
	deals   []*Standing  // of a payroll with this name, as far as they were read
}

// State says what has become of the name. The ticket counts first, then an ordinary nonce, and then a payroll.
func (s *Standing) State() NameState {
	ofTicket, ofNonce, ofPayroll := s.ticketState(), s.nonceState(), s.payrollState()
	for _, state := range []NameState{ofTicket, ofNonce, ofPayroll} {
		if state.Taken() {
			return state
		}
	}
	if ofTicket == NameAwaitsApproval {
		return ofTicket
	}
	return ofPayroll
}

func (s *Standing) ticketState() NameState {
	switch {
	case s.onChain != nil && s.onChain.UsedBy != nil:
		_, state := s.use()
		return state
	case s.isOnChain():
		return NamePending
	case s.recordErr != nil:
		return NameUnknown
	case s.record == nil:
		return NameUnused
	case s.record.State == "":
		return NameAwaitsApproval
	case liveTransaction(s.record, s.sender) != nil:
		return NamePending
	}
	return NameUnused
}

// use returns the transaction that has used the ticket, if it is known, and what that makes of the name.
func (s *Standing) use() (*chain.Tx, NameState) {
	by, state, err := settlement.JudgeUse(s.onChain.UsedBy, isPayment, transactionOf(s.record))
	switch {
	case err != nil:
		return nil, NameUnknown
	case state == settlement.Cancelled:
		return by, NameCancelled
	}
	return by, NamePaid
}

func (s *Standing) nonceState() NameState {
	switch {
	case s.entryErr != nil || s.library != "":
		return NameUnknown
	case !s.hasOwnEntry():
		return NameUnused
	case s.entry.State == settlement.Final:
		return NamePaid
	case s.entry.State == settlement.Cancelled:
		return NameCancelled
	case !s.entry.State.MayHaveHappened():
		return NameUnused
	case s.entry.Open() && (s.sender == nil || MayStillHappen(s.sender, s.entry.Tx())):
		return NamePending
	}
	return NameUnknown // resuming it may tell
}

// payrollState relies on all deals before the last one that was read being paid.
func (s *Standing) payrollState() NameState {
	if len(s.deals) == 0 {
		return NameUnused
	}
	last := s.deals[len(s.deals)-1].ticketState()
	if len(s.deals) == 1 || last == NamePaid {
		return last
	}
	return NamePartlyPaid
}

// isOnChain reports whether a block or the node's pool has the ticket.
func (s *Standing) isOnChain() bool { return s.onChain != nil && s.onChain.Status != api.TicketUnused }

func (s *Standing) hasOwnEntry() bool { return s.entry != nil && s.entry.Tx().From == s.account }

// liveTransaction returns a record's transaction, if a node may have accepted it and it is not known to have expired.
func liveTransaction(record *outbox.Ticket, sender *api.Account) *chain.SignedTx {
	signed := record.Signed()
	if signed == nil || !record.MayHaveHappened() {
		return nil
	}
	if sender != nil && client.Expired(sender, signed.Tx.ValidUntil) {
		return nil
	}
	return signed
}

// transactionOf returns the transaction of a record. Either may be nil.
func transactionOf(record *outbox.Ticket) *chain.Tx {
	if record == nil || record.Signed() == nil {
		return nil
	}
	return &record.Signed().Tx
}
