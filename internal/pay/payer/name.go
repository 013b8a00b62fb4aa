package payer

import (
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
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

	aliases []*Standing     // not read if the name's own ticket decides
	deals   []*Standing     // of a payroll with this name, as far as they were read
	payroll *outbox.Payroll // nil: the length of the payroll is not known
}

// precedence orders the states of a name's ticket, its ordinary nonce and its aliases. Money that has moved, or may
// have, counts before a cancellation.
var precedence = []NameState{NamePaid, NameUnknown, NamePending, NameCancelled, NameAwaitsApproval}

// State says what has become of the name. A payroll is judged by its deals.
func (s *Standing) State() NameState {
	if len(s.deals) > 0 {
		return s.payrollState()
	}

	states := []NameState{s.ticketState(), s.nonceState()}
	for _, alias := range s.aliases {
		states = append(states, alias.ticketState())
	}
	for _, state := range precedence {
		if slices.Contains(states, state) {
			return state
		}
	}
	return NameUnused
}

// aliasInUse returns the alias that is taken, or else one that waits for approval, or nil.
func (s *Standing) aliasInUse() *Standing {
	if alias := s.takenAlias(); alias != nil {
		return alias
	}
	for _, alias := range s.aliases {
		if alias.ticketState() == NameAwaitsApproval {
			return alias
		}
	}
	return nil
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
	case liveTransaction(s.record, s.sender) != nil:
		return NamePending
	case len(s.liveFiles()) > 0:
		return NameAwaitsApproval
	case s.record.State == "" && len(s.record.Files) == 0 && !s.record.Expired: // release 0.4.0 has written the file
		return NameAwaitsApproval
	}
	return NameUnused
}

// use returns the transaction that has used the ticket, if it is known, and what that makes of the name.
func (s *Standing) use() (*chain.Tx, NameState) {
	by, state, err := settlement.JudgeUse(s.onChain.UsedBy, isPayment, transactionsOf(s.record)...)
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

// transaction returns the transaction that has used the ticket or is about to, or nil if none is known.
func (s *Standing) transaction() *chain.Tx {
	switch {
	case s.onChain != nil && s.onChain.UsedBy != nil:
		by, _ := s.use()
		return by
	case s.onChain != nil && s.onChain.Pending != nil:
		return settlement.TxOf(&s.onChain.Pending.Tx)
	case s.record != nil && liveTransaction(s.record, s.sender) != nil:
		return transactionOf(s.record)
	}
	return nil
}

// liveFiles returns the files of the name that can still be sent.
func (s *Standing) liveFiles() []outbox.ApprovalFile {
	if s.record == nil || s.onChain != nil && s.onChain.UsedBy != nil {
		return nil
	}
	return liveFiles(s.record, s.sender)
}

// liveFiles returns the files of a record that are not known to have expired.
func liveFiles(record *outbox.Ticket, sender *api.Account) []outbox.ApprovalFile {
	hasExpired := func(f outbox.ApprovalFile) bool { return sender != nil && client.Expired(sender, f.Tx().ValidUntil) }
	return slices.DeleteFunc(slices.Clone(record.Files), hasExpired)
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

// transactionsOf returns all transactions that a record, which may be nil, has: they help where a block is pruned.
func transactionsOf(record *outbox.Ticket) []*chain.Tx {
	if record == nil {
		return nil
	}
	all := []*chain.Tx{transactionOf(record)}
	for _, file := range record.Files {
		all = append(all, file.Tx())
	}
	return all
}
