package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// LostStatus is what has become of a [Lost] transaction.
type LostStatus string

// The statuses of a lost transaction. [Engine.RepeatLost] sends only those that are LostValid or LostUnsigned.
const (
	LostValid      LostStatus = "lost"            // its signed bytes can be sent again
	LostUnsigned   LostStatus = "needs signature" // it has expired, or its fee or signatures no longer suffice
	LostTaken      LostStatus = "taken"           // another transaction has its nonce or ticket
	LostOvertaken  LostStatus = "overtaken"       // it is a cancellation, and the payment has happened after all
	LostSuperseded LostStatus = "superseded"      // another transaction was made in its place
	LostAsset      LostStatus = "asset lost"      // the issue of its asset is lost too
	LostRunStopped LostStatus = "run stopped"     // it is or may be a deal of a run that is cancelled, or has an earlier deal unpaid
	LostWaiting    LostStatus = "waiting"         // it must follow another that is not repeated yet
	LostUnknown    LostStatus = "unknown"         // nothing shows what has used its nonce, or whether it is still owed

	LostPossiblyRepeated LostStatus = "possibly repeated" // an equal transaction with another nonce was made after the loss
)

// Lost is a transaction that a loss has removed from the chain. A loss is a range of final blocks that a recovery has
// undone. The transaction was in one of them, or may have been: a call that did not wait has never seen its block.
//
// It is known from the outbox, which stores what this machine has signed, or from the archive, the backup that still
// has the undone blocks.
type Lost struct {
	Name string // "" if it has none, or only the archive has it
	// Tx is the transaction. A cancellation that another machine has sent is rebuilt, and has no ID.
	Tx           *chain.Tx
	ID           chain.Hash
	Cancellation bool
	Height       uint64 // of the undone block that had it; 0 if the outbox does not know
	Loss         api.Loss
	Status       LostStatus
	// UsedBy is the transaction that has its nonce or ticket now; zero if there is none.
	UsedBy chain.Hash
	// Remedy says what the payer can do.
	Remedy string

	signed *chain.SignedTx // nil for a rebuilt cancellation
	// Exactly one of entry (for an ordinary nonce) and record (for a ticket) is set. If archived is true, only the
	// archive has the transaction, and the entry or record was built from it and is not in the outbox yet.
	entry    *outbox.Entry
	record   *outbox.Ticket
	archived bool
	// inArchive means that the archive shows a lost block with this payment of the outbox.
	inArchive bool
	// position is its place among the transactions of the archive, from 1; 0 if the archive lacks it.
	position int
	// followsDeal means that it is a deal of a run with the field, and not the first.
	followsDeal bool
	// paidDeals are, for the cancellation of a run, the lost deals that were final before it. Each has precedesCancellation.
	paidDeals            []*Lost
	precedesCancellation bool
	// isClosed means that it is a deal that was final, and whose run was cancelled after the loss. It is not listed.
	isClosed bool
	// stopsOther means that a cancelled payment was signed with the same nonce. The loss has freed that nonce, so the
	// cancelled payment could become final until this transaction uses the nonce again.
	stopsOther bool
}

// IsRepeatable reports whether [Engine.RepeatLost] would try to send it.
func (l *Lost) IsRepeatable() bool { return l.Status == LostValid || l.Status == LostUnsigned }

// IsUrgent reports whether the transaction prevented something that is possible again until it is repeated: a cancelled
// payment, the use of a frozen asset, or the use of replaced keys.
func (l *Lost) IsUrgent() bool {
	return l.Cancellation || l.stopsOther || l.Tx.Kind == chain.TxFreeze || l.Tx.Kind == chain.TxKeys
}

// Label is its name, or else its ID.
func (l *Lost) Label() string { return cmp.Or(l.Name, l.ID.String()) }

// Archived is a transaction of a lost block.
type Archived struct {
	Signed *chain.SignedTx
	Height uint64
	Loss   api.Loss // the loss that includes the block
}

// LostSearch says where [Engine.FindLost] looks.
type LostSearch struct {
	Losses api.Losses // of the chain, from [Engine.Losses]
	// Accounts are the senders; none means all that the outbox has.
	Accounts []chain.Address
	// Archived are transactions of those senders, in the order of their losses and blocks.
	Archived []Archived
}

// Losses returns the losses of the chain, after it has asked all nodes.
func (e *Engine) Losses(ctx context.Context) (api.Losses, error) {
	e.AskAllNodes(ctx)
	return e.config.Nodes.Losses(ctx)
}

// Senders returns the accounts whose transactions the outbox has on this chain.
func (e *Engine) Senders() (all []chain.Address) {
	stored, _ := e.readOutbox() // FindLost reports unreadable files
	for _, l := range stored {
		if !slices.Contains(all, l.Tx.From) {
			all = append(all, l.Tx.From)
		}
	}
	return all
}

// FindLost returns what the chain lacks, in the order in which to repeat it. It sends and stores nothing. Each
// transaction has the engine's timeout. Files that cannot be read are passed to warn, and make complete false. warn also gets
// the deals that were final, and that a later cancellation of their run keeps unpaid.
func (e *Engine) FindLost(ctx context.Context, search LostSearch, warn func(string)) (lost []*Lost, complete bool, _ error) {
	if len(search.Losses) == 0 {
		return nil, true, nil
	}
	c := e.newCall(Order{Warn: warn})
	c.losses = search.Losses

	stored, unreadable := e.readOutbox()
	if unreadable != nil {
		c.warn("the list may be incomplete: %v", unreadable)
	}
	moved := newMovedSearch(c, search.Archived, stored)

	// Drop the stored transactions that had expired before the losses, and do so before suspects merges the outbox with
	// the archive. The archive may have a later transaction for the same payment, which must not be merged into the
	// expired one.
	hadExpired := func(l *Lost) bool { return search.selects(l) && c.expiredBeforeLosses(ctx, l) }
	candidates := slices.DeleteFunc(slices.Clone(stored), hadExpired)

	var closed []*Lost
	for _, l := range search.suspects(e.genesis, candidates) {
		ctx, cancel := e.stepContext(ctx)
		isLost, err := c.checkLost(ctx, l)
		if isLost {
			moved.check(ctx, l)
		}
		cancel()
		if err != nil {
			return nil, false, fmt.Errorf("check payment %s: %w", l.Label(), err)
		}
		if isLost {
			lost = append(lost, l)
		} else if l.isClosed {
			closed = append(closed, l)
		}
	}
	c.warnOfClosedDeals(closed)
	if err := c.linkCancelledRuns(ctx, search.Archived, stored, lost); err != nil {
		return nil, false, err
	}
	if err := c.holdStoppedRuns(ctx, search.Archived, stored, lost); err != nil {
		return nil, false, err
	}
	sortLost(lost)
	markLaterDeals(lost)
	return lost, unreadable == nil, nil
}

// stepContext applies the engine's timeout to one step, such as checking one transaction. It is for calls whose number
// of steps grows with the outbox, so that no single timeout would suit the whole call.
func (e *Engine) stepContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := e.config.Timeout
	if limit <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer within --timeout %s", limit))
}
