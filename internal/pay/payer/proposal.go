package payer

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Proposal is a transaction that collects its signatures, the approvals, in a file. Its nonce is a ticket, which is
// derived from the payment's name (its idempotency key). The caller stores the file. It is not safe for concurrent use.
type Proposal struct {
	File      *approval.File
	Agreement chain.Agreement // who must approve
	// Cancels is the name whose cancellation [Engine.Cancel] has proposed, if it is known. File may have an alias of it.
	Cancels string

	path        string    // of its file
	ticket      *ticket   // the file's own, unless another name of the same payment (an alias) is taken: then that one's
	signer      *Signer   // may be nil
	usedAt      *api.Time // the time of the block that used the ticket, if it is known
	keysChanged bool      // it is a change of keys that can never be sent, because another one is final
}

// The statuses of a file that no node has.
const (
	StatusIncomplete = "incomplete" // approvals are missing
	StatusComplete   = "complete"   // it can be sent
)

// Progress is what has become of a proposal.
type Progress struct {
	Missing  []chain.Missing `json:"missing,omitempty"`
	Status   string          `json:"status"`
	Height   uint64          `json:"height,omitempty"` // of the block that used the ticket
	UsedBy   chain.Hash      `json:"usedBy,omitzero"`  // the transaction that used the ticket, if it is another
	Asset    string          `json:"asset,omitempty"`  // that a final issue has created
	PayAgain bool            `json:"payAgain,omitempty"`
	Earlier  bool            `json:"earlier,omitempty"` // it was final when the proposal was opened
	Time     *api.Time       `json:"time,omitempty"`    // of its block, if Earlier is set and a node has that block
}

// Name returns the name that the file contains, or "" if it has none or its ticket is not derived from that name.
func (p *Proposal) Name() string { return p.File.VerifiedName() }

// Label is the name under which the signer's outbox keeps the file, or "". It need not be [Proposal.Name].
func (p *Proposal) Label() string { return p.ticket.Name }

// hasOtherTicket reports whether an alias of the file's name is taken, so that the file must not be approved or sent.
func (p *Proposal) hasOtherTicket() bool { return p.ticket.Nonce != p.File.Tx.Nonce }

// IsContested reports whether the ticket is unused, but some transaction with it may become final.
func (p *Proposal) IsContested() bool {
	return p.ticket.onChain.UsedBy == nil && p.ticket.mayBeAccepted
}

// IsUnreadable reports whether another transaction has used the ticket, and the nodes have pruned that transaction.
// [Proposal.Progress] then reports the status "replaced", although that transaction may have made the same payments.
func (p *Proposal) IsUnreadable() bool {
	used := p.ticket.onChain.UsedBy
	if used == nil {
		return false
	}
	_, _, err := p.ticket.compareUse(used, doesSameAs(&p.File.Tx))
	return errors.Is(err, settlement.ErrNoHistory)
}

// Classify attaches an outcome to an error that has none: Unknown if a transaction with the ticket may be or become
// final, and otherwise Refused. Use it for errors of the proposal's methods and for the caller's own, such as a failure
// to write the file.
func (p *Proposal) Classify(err error) error { return p.ticket.classify(err) }

// Progress is derived from the file's present approvals, and the ticket as it was when the proposal was opened.
func (p *Proposal) Progress() Progress {
	t := p.ticket
	switch pending := t.onChain.Pending; {
	case t.onChain.UsedBy != nil:
		return p.progressOfUsed(t.onChain.UsedBy)
	case pending != nil && pending.Id == p.File.Tx.ID():
		return Progress{Status: api.OutcomePending}
	case p.hasOtherTicket() && t.status.isTakenFor(&p.File.Tx):
		return Progress{Status: api.OutcomePending, UsedBy: t.status.transaction().ID()}
	case p.keysChanged:
		return Progress{Status: api.OutcomeReplaced}
	case client.Expired(t.sender, p.File.Tx.ValidUntil):
		return Progress{Status: api.OutcomeExpired}
	}
	if missing := p.File.Missing(p.Agreement); len(missing) > 0 {
		return Progress{Status: StatusIncomplete, Missing: missing}
	}
	return Progress{Status: StatusComplete}
}

func (p *Proposal) progressOfUsed(used *api.UsedBy) Progress {
	progress := Progress{Status: api.OutcomeReplaced, Height: used.Height}
	if used.Id != p.File.Tx.ID() {
		progress.UsedBy = used.Id
	}
	_, state, err := p.ticket.compareUse(used, doesSameAs(&p.File.Tx))
	if err == nil {
		progress.Status = string(state)
	}
	if state == settlement.Final {
		progress.Earlier = true
		progress.Time = p.usedAt
	}
	if state == settlement.Final && used.Transaction != nil {
		progress.Asset = used.Transaction.Asset
	}
	return progress
}

// Send sends the proposal if it is complete, and returns its progress afterwards.
func (p *Proposal) Send(ctx context.Context) (Progress, Result) {
	progress := p.Progress()
	if progress.Status == StatusIncomplete && !p.ticket.call.order.Wait {
		return progress, Result{Outcome: Proposed}
	}

	result := resultOf(p.settle(ctx, progress))
	p.ticket.call.warnIfByAlias(ctx, result.Sent, result.Err)
	progress.PayAgain = result.Outcome == Failed
	if sent := result.Sent; sent != nil {
		progress.Status = sent.Status
		progress.Height = sent.Height
		progress.Asset = sent.Asset
		if sent.ID != p.File.Tx.ID() {
			progress.UsedBy = sent.ID
		}
	}
	return progress, result
}

func (p *Proposal) settle(ctx context.Context, progress Progress) (*Sent, error) {
	t, tx := p.ticket, &p.File.Tx
	if err := p.refuseLostCancellation(); err != nil {
		return nil, err
	}

	signed := &chain.SignedTx{Tx: *tx, Approvals: p.File.Approvals}
	switch pending := t.pending(); {
	case t.onChain.UsedBy != nil:
		return t.reportUsed(t.onChain.UsedBy, doesSameAs(tx))
	case progress.Status == api.OutcomePending:
		signed = cmp.Or(pending, t.stored())
	case p.hasOtherTicket():
		return nil, p.aliasIsPending()
	case p.keysChanged:
		return nil, AsRefused(fmt.Errorf("%s can never be sent: the keys of %s have changed since it was written. "+
			"If the change is still wanted, write a new file", t.label, tx.To))
	case progress.Status == api.OutcomeExpired && pending != nil:
		return nil, AsUnknown(fmt.Errorf("%s has expired, but transaction %s waits with its name", t.label, pending.Tx.ID()))
	case progress.Status == api.OutcomeExpired:
		return nil, expiredError(t)
	case progress.Status == StatusIncomplete:
		return nil, AsUnknown(fmt.Errorf("%s is not sent yet: %s", t.label, listMissing(progress.Missing)))
	case p.File.LacksName() && OnlySenderPays(tx):
		return nil, t.classify(fmt.Errorf("nothing was sent: %w", NamelessError(p.path)))
	}

	if err := t.checkQuorumOfUnsent(ctx, tx); err != nil {
		return nil, err
	}
	sent, err := t.sendAndReport(ctx, signed, doesSameAs(tx), t.call.order.Wait)
	if t.refused {
		t.call.warn("%s can still be sent, and become final, until %s; only %s can prevent that, with 'posnet tx cancel'",
			t.label, chain.FormatUntil(tx.ValidUntil), tx.From)
	}
	return sent, err
}

// refuseLostCancellation fails if the name was cancelled, and a recovery has undone that cancellation. The chain would
// then accept the payment again, so the only file that may be approved or sent is a new cancellation.
func (p *Proposal) refuseLostCancellation() error {
	if settlement.CancelsTicket(&p.File.Tx) {
		return nil
	}
	return p.ticket.refuseLostCancellation()
}

// aliasIsPending returns the error for a file that must not be sent, because an alias of its name is taken by a
// transaction that is not final: one that is pending, or one whose block a recovery has undone.
func (p *Proposal) aliasIsPending() error {
	if p.ticket.initialState == NameLost {
		return AsUnknown(fmt.Errorf("the name of %s was used in a block that is lost: see %s",
			p.path, p.ticket.call.engine.LostCommand()))
	}
	if other := p.ticket.status.transaction(); other != nil {
		return otherIsPending(p.ticket, other)
	}
	return Undecided(fmt.Errorf("the name of %s is in use by another transaction", p.path))
}
