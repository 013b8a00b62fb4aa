package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Status is what the chain shows of a payment's name (its idempotency key).
type Status string

// The results of [Network.Lookup].
const (
	// StatusUnused means that the name is neither used nor pending. That does not prove that nothing is paid: an
	// [Outbox] may hold the name without a ticket, and a transaction that another [Network] has sent may still
	// arrive. Only [Network.Cancel] rules out such a late arrival.
	StatusUnused = Status(settlement.NameUnused)
	// StatusPending means that a payment or a cancellation waits in a node's pool, or that this [Network] has sent one
	// that can still become final.
	StatusPending = Status(settlement.NamePending)
	// StatusPaid means that a payment is final, or every deal of a run.
	StatusPaid = Status(settlement.NamePaid)
	// StatusPartlyPaid means that only some deals of a run are final.
	StatusPartlyPaid = Status(settlement.NamePartlyPaid)
	// StatusCancelled means that a cancellation is final, and that nothing was paid.
	StatusCancelled = Status(settlement.NameCancelled)
	// StatusUnknown means that the chain does not say what a release up to 0.11.0 has paid under the name, or that it has no
	// tickets yet.
	StatusUnknown = Status(settlement.NameUnknown)
)

// NameState is what has become of a name.
type NameState struct {
	Status  Status
	Reason  string // why the status is [StatusUnknown]
	Stopped bool   // the status is [StatusPartlyPaid], and the other deals of the run are cancelled

	Name   string     // whose ticket shows the status: the name, or that of a run's first deal
	ID     chain.Hash // of the last transaction under the name; zero if there is none
	Height uint64     // of its block; 0 unless it is final
	Time   time.Time  // of its block; zero unless it is final and a node has the block
}

// Lookup reports what has become of an account's name, as a payment or as a run. It needs no key and sends nothing. The
// chain does not know names that an [Outbox] holds without a ticket. An unused name must pass [settlement.CheckNewName].
func (n *Network) Lookup(ctx context.Context, account chain.Address, name string) (*NameState, error) {
	o, err := n.cancellationOrder(account, name) // it has both tickets, and no payments
	if err != nil {
		return nil, err
	}

	state, err := n.lookup(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("look up %s: %w", name, err)
	}
	if state.Height == 0 {
		return state, nil
	}
	if block, err := n.node.LookUpBlock(ctx, state.Height); err == nil {
		state.Time = block.Time.Time
	}
	return state, nil
}

func (n *Network) lookup(ctx context.Context, o *order) (*NameState, error) {
	if o.want.From.IsZero() {
		return nil, errors.New("its account is missing")
	}

	n.survey.askAll(ctx) // a node that lags would call a paid name unused
	v, err := n.readName(ctx, o)
	if err != nil {
		return nil, err
	}

	state := v.state()
	if state.Status == StatusUnused {
		if err := settlement.CheckNewName(o.name.Text); err != nil {
			return nil, err
		}
	}
	return state, nil
}

func (v *nameView) state() *NameState {
	if v.account.Protocol < chain.Version3 {
		return &NameState{Status: StatusUnknown, Reason: "the chain has no tickets before protocol version 3", Name: v.name.Text}
	}

	status, ticket, reason := v.State()
	state := &NameState{Status: Status(status), Name: v.name.Text}
	if reason != nil {
		state.Reason = reason.Error()
	}

	// A nameless cancellation of one ticket does not stop a nameless transaction with the other.
	unseen := slices.Concat(v.open, v.sending)
	if state.Status == StatusCancelled && ticket.UsedBy.Tag == "" {
		unseen = slices.DeleteFunc(unseen, func(tx *chain.Tx) bool { return !isNameless(tx) || settlement.CancelsTicket(tx) })
	} else if state.Status != StatusUnused {
		unseen = nil
	}

	if len(unseen) > 0 {
		state.Status, state.ID = StatusPending, unseen[0].ID()
		return state
	}
	if ticket == v.FirstDeal {
		state.Name = settlement.DealName(v.name.Text, 0)
	}
	if record := ticket.UsedBy; record != nil {
		state.ID, state.Height = record.Id, record.Height
		state.Stopped = record.Unpaid > 0 && record.Content == ""
	} else if ticket.Pending != nil {
		state.ID = ticket.Pending.Id
	}
	return state
}
