package settlement

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// NameState is what the chain shows of a name.
type NameState string

// The states of a name. Only the paid and the cancelled state are permanent.
const (
	NameUnused     NameState = "unused"
	NamePending    NameState = "pending"
	NamePartlyPaid NameState = "partly paid" // also if the other deals of the run are cancelled
	NamePaid       NameState = "paid"
	NameCancelled  NameState = "cancelled" // nothing was paid
	NameUnknown    NameState = "unknown"
)

// ErrNamelessRun is why the state of a name is unknown if a nameless transaction has the ticket of its first deal. The chain
// knows neither the length of such a run, nor that it excludes a single payment.
var ErrNamelessRun = errors.New("it is the name of a run that a release up to 0.11.0 has begun: " +
	"repeat the command of that run with --dry-run to see which rows are paid")

// IsHiddenBy reports whether another name has used a ticket, or is about to. The name's own record is then behind that one,
// so the ticket must be read again with the name's tag.
func (n Name) IsHiddenBy(ticket *api.Ticket) bool {
	tag := tagOfTaker(ticket)
	return tag != "" && tag != n.Tag.String()
}

// IsTaken reports whether a ticket is used or pending.
func IsTaken(ticket *api.Ticket) bool { return ticket.UsedBy != nil || ticket.Pending != nil }

// IsTakenWithoutName reports whether a nameless transaction has used a ticket, or is pending with it.
func IsTakenWithoutName(ticket *api.Ticket) bool { return IsTaken(ticket) && tagOfTaker(ticket) == "" }

func tagOfTaker(ticket *api.Ticket) string {
	switch {
	case ticket.UsedBy != nil:
		return ticket.UsedBy.Tag
	case ticket.Pending != nil:
		return FieldOf(TxOf(&ticket.Pending.Tx)).Tag.String()
	}
	return ""
}

// IsOpenRun reports whether a record, which may be nil, is that of a run whose unpaid deals can still be paid or cancelled.
func IsOpenRun(record *api.UsedBy) bool {
	return record != nil && record.Content != "" && record.Unpaid > 0
}

// NameRecords is one read of a name. Neither ticket is [Name.IsHiddenBy] another name.
type NameRecords struct {
	Own       *api.Ticket // of NAME
	FirstDeal *api.Ticket // of NAME#1
}

// State returns the state of the name, and the ticket that shows it. The error is the reason for [NameUnknown]: an
// [*UnreadableTicketError] or [ErrNamelessRun].
func (r NameRecords) State() (NameState, *api.Ticket, error) {
	if r.Own.UsedBy != nil {
		state, err := stateOfRecord(r.Own.UsedBy)
		mayHaveRun := state == NameCancelled && r.Own.UsedBy.Tag == "" && r.HasNamelessRun()
		if !mayHaveRun {
			return state, r.Own, err
		}
	}

	switch {
	case r.HasNamelessRun():
		return NameUnknown, r.FirstDeal, ErrNamelessRun
	case r.Own.Pending != nil:
		return NamePending, r.Own, nil
	case IsTakenWithoutName(r.FirstDeal):
		return NameCancelled, r.FirstDeal, nil
	case IsTaken(r.FirstDeal):
		return NamePending, r.FirstDeal, nil
	}
	return NameUnused, r.Own, nil
}

// HasNamelessRun reports whether a nameless transaction has the ticket of the first deal, and is not known to be a final
// cancellation.
func (r NameRecords) HasNamelessRun() bool {
	if !IsTakenWithoutName(r.FirstDeal) {
		return false
	}
	if r.FirstDeal.UsedBy == nil {
		return true
	}
	state, _ := stateOfRecord(r.FirstDeal.UsedBy)
	return state != NameCancelled
}

func stateOfRecord(record *api.UsedBy) (NameState, error) {
	switch {
	case record.Unpaid > 0:
		return NamePartlyPaid, nil
	case record.Content != "":
		return NamePaid, nil
	case record.Tag != "":
		return NameCancelled, nil
	}

	by := userOf(record, nil)
	switch {
	case by == nil:
		return NameUnknown, &UnreadableTicketError{ID: record.Id, Height: record.Height}
	case CancelsTicket(by):
		return NameCancelled, nil
	}
	return NamePaid, nil
}

// judgeRecord is [JudgeTicket] for a record with a tag, which needs no transaction.
func judgeRecord(want *chain.Tx, record *api.UsedBy) (State, error) {
	content := FieldOf(want).Content
	if len(want.Name) == 0 {
		content = Content(want)
	}

	// A single payment is not told "cancelled" about a run that has paid some deals: its caller might pay it all again.
	isCancelled := record.Content == ""
	switch {
	case isCancelled && IsCancellation(want):
		return Final, nil
	case isCancelled && (record.Unpaid == 0 || IsDealOfRun(want)):
		return Cancelled, nil
	case !isCancelled && record.Content == content.String():
		return Final, nil
	}
	return "", &TicketUsedError{ID: record.Id, Height: record.Height}
}
