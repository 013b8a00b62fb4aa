package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Status is what the chain shows of a payment's name (its idempotency key). It follows from the name's tickets: the
// nonces that are derived from the name and from its [settlement.Aliases], which mean the same payment.
type Status string

// The results of [Network.Lookup].
const (
	// StatusUnused means that no ticket of the name is used or pending. That does not prove that nothing is paid: the
	// name may have been paid with an ordinary nonce, and a transaction that another [Network] has sent may still
	// arrive. Only [Network.Cancel] rules out such a late arrival.
	StatusUnused Status = "unused"
	// StatusPending means that a payment or a cancellation waits in a node's pool, or that this [Network] has sent one
	// that can still become final.
	StatusPending Status = "pending"
	// StatusPaid means that a transaction other than a cancellation is final. For a payroll, which is paid in several
	// transactions (deals), it only says that the first one is.
	StatusPaid Status = "paid"
	// StatusCancelled means that a cancellation is final.
	StatusCancelled Status = "cancelled"
	// StatusUnknown means that no node shows the transaction that used the ticket, or that the chain has no tickets yet.
	StatusUnknown Status = "unknown"
)

// precedence decides the status of a name whose tickets have different ones: the earliest in the list wins. Cancelled
// comes late, because release 0.4.0 does not know aliases, and may have paid with one ticket although another is
// cancelled.
var precedence = []Status{StatusPaid, StatusUnknown, StatusPending, StatusCancelled, StatusUnused}

// NameState is what has become of a name.
type NameState struct {
	Status Status
	Name   string     // from which the transaction's ticket is derived: the name or an alias, such as suppliers#1 for suppliers
	ID     chain.Hash // of the transaction; zero if there is none
	Height uint64     // of its block; 0 unless it is final
	Time   time.Time  // of its block; zero unless it is final and a node has the block
}

// Lookup reports what has become of an account's name, by its ticket and those of its aliases. It needs no key and sends
// nothing. The chain does not know names that were paid with an ordinary nonce.
//
// If the tickets have different statuses, the result is the first of paid, unknown, pending, cancelled and unused that
// one of them has. If the name is cancelled but still has an unused ticket, Lookup logs a warning.
func (n *Network) Lookup(ctx context.Context, account chain.Address, name string) (*NameState, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}

	state, err := n.lookup(ctx, account, name)
	if err != nil {
		return nil, fmt.Errorf("look up %s: %w", name, err)
	}
	if state.Height != 0 {
		state.Time = n.timeOf(ctx, state.Height)
	}
	return state, nil
}

func (n *Network) lookup(ctx context.Context, address chain.Address, name string) (*NameState, error) {
	if address.IsZero() {
		return nil, errors.New("its account is missing")
	}

	n.survey.askAll(ctx) // a node that lags would call a paid name unused
	account, err := n.RetryingNode().Account(ctx, address, false)
	if err != nil {
		return nil, err
	}
	if account.Protocol < chain.Version3 {
		return &NameState{Status: StatusUnknown, Name: name}, nil
	}
	return n.readName(ctx, account, name, shownTickets{})
}

// readName reads the tickets of a name and of its aliases, and returns the state that comes first in precedence. If
// that is "cancelled", it warns of each unused ticket, with which a payment is still possible.
func (n *Network) readName(ctx context.Context, account *api.Account, name string, shown shownTickets) (*NameState, error) {
	var unused []string
	best := &NameState{Status: StatusUnused, Name: name}
	for _, spelling := range append([]string{name}, settlement.Aliases(name)...) {
		state, err := n.readState(ctx, account, spelling, shown)
		if err != nil {
			return nil, err
		}

		if state.Status == StatusUnused {
			unused = append(unused, spelling)
		}
		if slices.Index(precedence, state.Status) < slices.Index(precedence, best.Status) {
			best = state
		}
		if best.Status == StatusPaid {
			break
		}
	}

	if best.Status == StatusCancelled {
		for _, other := range unused {
			warnOfUncancelledTicket(ctx, name, other, StatusUnused)
		}
	}
	return best, nil
}

// readState returns the state of one ticket. An unused ticket counts as pending while this Network has sent, or is
// sending, a transaction with it that has not expired.
//
// account decides what has expired, and must have been read before this call. In the other order, a transaction could
// become final after the read of the ticket and expire before that of the account, and a paid name would look unused.
func (n *Network) readState(ctx context.Context, account *api.Account, name string, shown shownTickets) (*NameState, error) {
	number, _ := chain.TicketFor(n.genesis, name) // readTicket reports the error
	key := ticketOf{account.Address, number}

	// Look before the read as well as after it: a concurrent payment that ends meanwhile removes its transaction from
	// inFlight, although the read may still show the ticket as unused.
	before := n.inFlight.all(key)
	ticket, err := n.readTicket(ctx, account.Address, name, shown)
	if err != nil {
		return nil, err
	}

	for _, tx := range append(n.inFlight.all(key), before...) {
		if !isTaken(ticket.Ticket) && !client.Expired(account, tx.ValidUntil) {
			return &NameState{Status: StatusPending, Name: name, ID: tx.ID()}, nil
		}
	}
	return ticket.state(), nil
}

// warnIfPartlyCancelled is called when one ticket of a name is cancelled. It warns if another is not, or cannot be
// read, because a payment with that ticket may have been made or may still be made.
func (n *Network) warnIfPartlyCancelled(ctx context.Context, account *api.Account, name string, shown shownTickets) {
	state, err := n.readName(ctx, account, name, shown)
	switch {
	case err != nil:
		warnOfUncancelledTicket(ctx, name, name, StatusUnknown)
	case state.Status != StatusCancelled:
		warnOfUncancelledTicket(ctx, name, state.Name, state.Status)
	}
}

// state is what one ticket says about its name.
func (t *namedTicket) state() *NameState {
	if !isTaken(t.Ticket) {
		return &NameState{Status: StatusUnused, Name: t.name}
	}
	if t.UsedBy == nil {
		return &NameState{Status: StatusPending, Name: t.name, ID: t.Pending.Id}
	}

	state := &NameState{Name: t.name, ID: t.UsedBy.Id, Height: t.UsedBy.Height}
	isPayment := func(tx *chain.Tx) bool { return !settlement.CancelsTicket(tx) }
	_, verdict, err := settlement.JudgeUse(t.UsedBy, isPayment)
	switch {
	case err != nil:
		state.Status = StatusUnknown
	case verdict == settlement.Cancelled:
		state.Status = StatusCancelled
	default:
		state.Status = StatusPaid
	}
	return state
}

// timeOf returns the time of a block, or zero if no node shows it.
func (n *Network) timeOf(ctx context.Context, height uint64) time.Time {
	block, err := n.node.LookUpBlock(ctx, height)
	if err != nil {
		return time.Time{}
	}
	return block.Time.Time
}
