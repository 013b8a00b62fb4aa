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
// nonces that are derived from it for a payment and for the deals of a run.
type Status string

// The results of [Network.Lookup].
const (
	// StatusUnused means that no ticket of the name is used or pending. That does not prove that nothing is paid: an
	// [Outbox] may hold the name without a ticket, and a transaction that another [Network] has sent may still
	// arrive. Only [Network.Cancel] rules out such a late arrival.
	StatusUnused Status = "unused"
	// StatusPending means that a payment or a cancellation waits in a node's pool, or that this [Network] has sent one
	// that can still become final.
	StatusPending Status = "pending"
	// StatusPaid means that a transaction other than a cancellation is final, or the last deal of a run.
	StatusPaid Status = "paid"
	// StatusPartlyPaid means that some deals of a run are final, and more may be owed. The chain does not know a run's
	// length, so a complete run has this status too if its last deal is full, with 100 payments.
	StatusPartlyPaid Status = "partly paid"
	// StatusCancelled means that a cancellation is final.
	StatusCancelled Status = "cancelled"
	// StatusUnknown means that no node shows the transaction that used the ticket, or that the chain has no tickets yet.
	StatusUnknown Status = "unknown"
)

// precedence decides the status of a name whose tickets have different ones: the earliest in the list wins. Cancelled
// comes late, because the chain does not know aliases, and accepts a payment with one ticket although another is
// cancelled.
var precedence = []Status{StatusPaid, StatusUnknown, StatusPending, StatusCancelled, StatusUnused}

// NameState is what has become of a name.
type NameState struct {
	Status Status
	Name   string     // from which the transaction's ticket is derived: the name, or that of a run's first deal
	ID     chain.Hash // of the transaction; zero if there is none
	Height uint64     // of its block; 0 unless it is final
	Time   time.Time  // of its block; zero unless it is final and a node has the block
}

// Lookup reports what has become of an account's name, as a payment or as a run. It needs no key and sends nothing. The
// chain does not know names that an [Outbox] holds without a ticket.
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

// readName reads the tickets of a name and of its aliases, and returns the state that comes first in precedence.
func (n *Network) readName(ctx context.Context, account *api.Account, name string, shown shownTickets) (*NameState, error) {
	best := &NameState{Status: StatusUnused, Name: name}
	for _, spelling := range append([]string{name}, settlement.Aliases(name)...) {
		state, isFull, err := n.readState(ctx, account, spelling, shown)
		if err != nil {
			return nil, err
		}

		run, _, isDeal := settlement.PayrollOf(spelling)
		beginsRun := isDeal && settlement.VisibleName(run) == settlement.VisibleName(name)
		if isFull && beginsRun {
			state.Status, err = n.readLaterDeals(ctx, account, run)
			return state, err
		}
		if slices.Index(precedence, state.Status) < slices.Index(precedence, best.Status) {
			best = state
		}
		if best.Status == StatusPaid {
			break
		}
	}
	return best, nil
}

// readLaterDeals returns the status of a run whose first deal is paid and full. It follows from the first deal that is not.
func (n *Network) readLaterDeals(ctx context.Context, account *api.Account, run string) (Status, error) {
	for index := 1; ; index++ {
		state, isFull, err := n.readState(ctx, account, settlement.DealName(run, index), shownTickets{})
		switch {
		case err != nil:
			return "", err
		case isFull:
			continue
		case state.Status == StatusPaid || state.Status == StatusUnknown:
			return state.Status, nil
		}
		return StatusPartlyPaid, nil
	}
}

// readState returns the state of one ticket. An unused ticket counts as pending while this Network has sent, or is
// sending, a transaction with it that has not expired. isFull means that the ticket has paid a deal with the maximum number
// of payments. Only then can a run have a further deal.
//
// account decides what has expired, and must have been read before this call. In the other order, a transaction could
// become final after the read of the ticket and expire before that of the account, and a paid name would look unused.
func (n *Network) readState(
	ctx context.Context, account *api.Account, name string, shown shownTickets,
) (state *NameState, isFull bool, err error) {
	number, _ := chain.TicketFor(n.genesis, name) // readTicket reports the error
	key := ticketOf{account.Address, number}

	// Look before the read as well as after it: a concurrent payment that ends meanwhile removes its transaction from
	// inFlight, although the read may still show the ticket as unused.
	before := n.inFlight.all(key)
	ticket, err := n.readTicket(ctx, account.Address, name, shown)
	if err != nil {
		return nil, false, err
	}

	for _, tx := range append(n.inFlight.all(key), before...) {
		if !isTaken(ticket.Ticket) && !client.Expired(account, tx.ValidUntil) {
			return &NameState{Status: StatusPending, Name: name, ID: tx.ID()}, false, nil
		}
	}

	state = ticket.state()
	isFull = state.Status == StatusPaid && len(settlement.TxOf(&ticket.UsedBy.Transaction.Tx).Payments()) == chain.MaxParts
	return state, isFull, nil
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
