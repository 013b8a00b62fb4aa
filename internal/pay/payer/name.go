package payer

import (
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// NameState is what has become of a name, the idempotency key of a payment.
type NameState string

// The states of a name.
const (
	NameUnused         NameState = "unused"               // also after a refusal, or when its transaction has expired
	NameAwaitsApproval NameState = "waiting for approval" // a proposal was signed, and is not known to be sent
	NamePending        NameState = "pending"              // a payment or a cancellation may still become final
	NamePartlyPaid     NameState = "partly paid"          // some deals of a payroll are paid, and more may be owed
	NamePaid           NameState = "paid"
	NameCancelled      NameState = "cancelled"
	NameLost           NameState = "lost"    // the chain lacks a payment or cancellation that was, or may have been, final
	NameUnknown        NameState = "unknown" // it is in use, but the evidence is pruned, damaged or in another program
)

// Taken reports whether a transaction under the name is final, or may become so without another approval.
func (s NameState) Taken() bool { return s != NameUnused && s != NameAwaitsApproval }

// NameStatus is what is known about one name of one account, from two sources. journal.nameStatus reads the outbox,
// which stores what this machine has signed. call.askChain then adds what the nodes show. Code that holds the outbox's
// lock uses only the outbox's part.
//
// A name is paid with its ticket, the nonce that is derived from it, which the outbox stores as a record. The outbox may
// also have it as an entry, with an ordinary nonce, the account's sequence number: see followEntry.
type NameStatus struct {
	account chain.Address
	name    string

	// The outbox's part. An error means that a file exists and cannot be read, so the name may be in use.

	entry       *outbox.Entry // the payment with an ordinary nonce, or nil; it may be another account's
	entryErr    error
	record      *outbox.Ticket // the payment with a ticket, or nil
	recordErr   error
	libraryFile string // the file in which a client library stores the name, or ""

	// The chain's part.

	// sender is the paying account. While it is nil, no transaction counts as expired.
	sender *api.Account
	// losses are those of the chain when it was asked.
	losses api.Losses
	// expiredBeforeLosses means that no lost block can have had the transaction of the record.
	expiredBeforeLosses bool
	// ofEntry is the result of checking entry against the chain. It is nil if that was not done, as for the entry of
	// another account.
	ofEntry *finding
	// onChain is the state of the ticket at a node; nil if no node was asked.
	onChain *api.Ticket
	// aliases are the statuses of the tickets of the name's aliases, its other names for the same payment. They are
	// usually not read if the name's own ticket is used or pending, because that ticket then determines the state.
	aliases []*NameStatus
	// deals are those of the payroll with this name, in order; empty if it is no payroll. All but the last are paid.
	deals []*NameStatus
	// payroll is the outbox's record of that payroll; nil if its length is not known.
	payroll *outbox.Payroll
}

// precedence says which state [NameStatus.State] returns if the name's ticket, its ordinary nonce and its aliases have
// different ones: the first in this list. A state in which money has moved, or may have, comes before NameCancelled, so
// that such a name is not reported as cancelled.
var precedence = []NameState{NamePaid, NameUnknown, NamePending, NameLost, NameCancelled, NameAwaitsApproval}

// State says what has become of the name. The state of a payroll follows from its deals.
func (s *NameStatus) State() NameState {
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
func (s *NameStatus) aliasInUse() *NameStatus {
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

func (s *NameStatus) ticketState() NameState {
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
	case s.lacksRecord() && isBehind(s.sender, s.losses, s.record.Losses, s.record.Height):
		return NameUnknown
	case s.lacksRecord():
		return NameLost
	case liveTransaction(s.record, s.sender) != nil:
		return NamePending
	case len(s.liveFiles()) > 0:
		return NameAwaitsApproval
	// Release 0.4.0 stored a record when it signed an approval file, but did not list the file in it.
	case s.record.State == "" && len(s.record.Files) == 0 && !s.record.Expired:
		return NameAwaitsApproval
	}
	return NameUnused
}

// use returns the transaction that has used the ticket, if it is known, and the resulting state of the name.
func (s *NameStatus) use() (*chain.Tx, NameState) {
	by, state, err := settlement.JudgeUse(s.onChain.UsedBy, isPayment, transactionsOf(s.record)...)
	switch {
	case err != nil:
		return nil, NameUnknown
	case state == settlement.Cancelled:
		return by, NameCancelled
	}
	return by, NamePaid
}

func (s *NameStatus) nonceState() NameState {
	switch {
	case s.entryErr != nil || s.libraryFile != "":
		return NameUnknown
	case !s.hasOwnEntry():
		return NameUnused
	case s.ofEntry != nil:
		return s.ofEntry.state
	case s.entry.State == settlement.Final:
		return NamePaid
	case s.entry.State == settlement.Cancelled:
		return NameCancelled
	case !s.entry.State.MayHaveHappened():
		return NameUnused
	case s.entry.Open() && (s.sender == nil || MayStillHappen(s.sender, s.entry.Tx())):
		return NamePending
	}
	return NameUnknown // Engine.Resume may find the outcome
}

// transaction returns the transaction that has used the ticket or is about to, or nil if none is known.
func (s *NameStatus) transaction() *chain.Tx {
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
func (s *NameStatus) liveFiles() []outbox.ApprovalFile {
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
func (s *NameStatus) isOnChain() bool {
	return s.onChain != nil && s.onChain.Status != api.TicketUnused
}

func (s *NameStatus) hasOwnEntry() bool { return s.entry != nil && s.entry.Tx().From == s.account }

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

// transactionsOf returns the transaction of a record, which may be nil, and those of its approval files. If the block
// that used a ticket is pruned, a node reports only the ID of the transaction, which may match one of these.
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
