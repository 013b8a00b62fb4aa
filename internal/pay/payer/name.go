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
	NamePartlyPaid     NameState = "partly paid"          // some deals of a run are paid, and the others are owed or cancelled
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
	claim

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
	// openRun is the record of a run that the ticket has, if that does not stand in the way of the call's transaction: a
	// further deal of the run, or its cancellation. onChain then shows the ticket as unused.
	openRun *api.UsedBy
	// otherTicket is the status of the claim's other ticket; nil if it has none, or it was not read.
	otherTicket *NameStatus

	// run is what a lookup has found if the name is that of a run; otherwise nil.
	run *runStatus
}

// precedence says which state [NameStatus.State] returns if the name's ticket, its ordinary nonce and its other ticket have
// different ones: the first in this list. A state in which money has moved, or may have, comes before NameCancelled, so
// that such a name is not reported as cancelled.
var precedence = []NameState{NamePaid, NamePartlyPaid, NameUnknown, NamePending, NameLost, NameCancelled, NameAwaitsApproval}

// State says what has become of the name. A record with the name's tag decides alone, but its cancellation does not stop
// an ordinary nonce.
func (s *NameStatus) State() NameState {
	if s.hasTaggedRecord() && (s.ticketState() != NameCancelled || !s.hasOwnEntry()) {
		return s.ticketState()
	}

	states := []NameState{s.ticketState(), s.nonceState()}
	switch other := s.otherTicket; {
	case other == nil || s.hasTaggedRecord():
	case other.openRun != nil && (other.record == nil || !isCancelled(other.record)): // nothing else can take the name
	case s.hasNamelessRun():
		states = append(states, NameUnknown)
	case s.role == roleSingle && other.hasTaggedRecord():
		states = append(states, NamePending) // a run has begun since the name's own ticket was read
	case s.ticketState() != NamePending || !other.isCancellation():
		states = append(states, other.ticketState())
	}
	for _, state := range precedence {
		if slices.Contains(states, state) {
			return state
		}
	}
	return NameUnused
}

func (s *NameStatus) hasTaggedRecord() bool {
	return s.onChain != nil && s.onChain.UsedBy != nil && s.onChain.UsedBy.Tag != ""
}

// overrules reports whether the chain's record of a ticket decides about the transaction want, whatever the outbox has
// stored under its name. The record says nothing about another account's transaction, and its cancellation does not stop
// an ordinary nonce.
func (s *NameStatus) overrules(stored *NameStatus, want *chain.Tx) bool {
	switch {
	case s.onChain.UsedBy == nil || stored.record != nil && stored.record.From != s.sender.Address:
		return false
	case !s.hasTaggedRecord():
		return s.transaction() != nil && sameEffect(want, s.transaction()) && !s.isCancellation()
	}
	return s.ticketState() != NameCancelled || !stored.hasOwnEntry() || !stored.entry.State.MayHaveHappened()
}

// hasNamelessRun reports whether a nameless transaction has the ticket of the name's first deal, and is not known to be a
// final cancellation.
func (s *NameStatus) hasNamelessRun() bool {
	first := s.otherTicket
	return s.role == roleSingle && first != nil && settlement.IsTakenWithoutName(first.onChain) && first.ticketState() != NameCancelled
}

// decidingUse returns the record that has ended the transaction want, or nil if that can still become final. It is the
// record of want's own ticket, or of the other one if that excludes want.
func (s *NameStatus) decidingUse(want *chain.Tx) *api.UsedBy {
	own, other := s.onChain.UsedBy, s.otherTicket
	if other == nil || other.onChain.UsedBy == nil || s.hasTaggedRecord() {
		return own
	}

	switch {
	case s.role == roleSingle && other.hasTaggedRecord():
		return own // the chain lets the name's own record decide
	case own != nil && (!s.isCancellation() || other.isCancellation()):
		return own
	case other.isCancellation() && (s.onChain.Pending != nil || isNamelessCancellation(want)):
		return own // without the field, each ticket is cancelled by itself
	}
	return other.onChain.UsedBy // also if a payment has overtaken a nameless cancellation of both tickets
}

// setOpenRunAside moves the record of a run that can still be paid or cancelled to s.openRun.
func (s *NameStatus) setOpenRunAside() {
	s.openRun = s.onChain.UsedBy
	s.onChain = &api.Ticket{Account: s.onChain.Account, Ticket: s.onChain.Ticket, Status: api.TicketUnused, Height: s.onChain.Height}
}

// isCancellation reports whether a cancellation has used the ticket, or is about to.
func (s *NameStatus) isCancellation() bool {
	if s.hasTaggedRecord() {
		return s.onChain.UsedBy.Content == ""
	}
	tx := s.transaction()
	return tx != nil && settlement.CancelsTicket(tx)
}

func isNamelessCancellation(tx *chain.Tx) bool {
	return len(tx.Name) == 0 && settlement.CancelsTicket(tx)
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
	used := s.onChain.UsedBy
	by, state, err := settlement.JudgeUse(used, isPayment, transactionsOf(s.record)...)
	switch {
	case used.Unpaid > 0:
		return by, NamePartlyPaid
	case used.Content != "":
		return by, NamePaid
	case used.Tag != "" || state == settlement.Cancelled:
		return by, NameCancelled
	case err != nil:
		return nil, NameUnknown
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

// beganNameless reports whether a release up to 0.11.0 has signed a payment for a record, which may be nil. One that the
// nodes have only refused has not begun on a chain that has names.
func beganNameless(record *outbox.Ticket, sender *api.Account) bool {
	switch {
	case record == nil || record.InRun || record.KeyOnly:
		return false
	case record.State == "" && len(record.Files) == 0:
		return !record.Expired // release 0.4.0 did not list its approval files
	case record.State == settlement.Refused && len(record.Files) == 0 && sender.Protocol >= chain.Version4:
		return false
	}
	return slices.ContainsFunc(transactionsOf(record), func(tx *chain.Tx) bool {
		return tx != nil && len(tx.Name) == 0 && !settlement.IsCancellation(tx)
	})
}
