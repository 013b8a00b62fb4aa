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

	path        string    // of its file
	ticket      *ticket   // of its file's transaction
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
	// PartlyPaid means that the proposal is a cancellation, and that some deals of its run were paid before it.
	PartlyPaid bool `json:"partlyPaid,omitempty"`
}

// Name returns the name that the file contains, or "" if it has none or its ticket is not derived from that name.
func (p *Proposal) Name() string { return p.File.VerifiedName() }

// Label is the name under which the signer's outbox keeps the file, or "".
func (p *Proposal) Label() string { return p.ticket.Name }

// IsContested reports whether the ticket is unused, but some transaction with it may become final.
func (p *Proposal) IsContested() bool {
	return p.ticket.used() == nil && p.ticket.phase != phaseFree
}

// IsUnreadable reports whether another transaction has used the ticket, and the nodes have pruned that transaction.
// [Proposal.Progress] then reports the status "replaced", although that transaction may have made the same payments.
func (p *Proposal) IsUnreadable() bool {
	used := p.ticket.used()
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
	progress := p.progress()
	progress.PartlyPaid = settlement.CancelsTicket(&p.File.Tx) && (p.ticket.status.openRun != nil || p.ticket.isStoppedRun())
	return progress
}

func (p *Proposal) progress() Progress {
	t := p.ticket
	switch pending := t.onChain.Pending; {
	case t.used() != nil:
		return p.progressOfUsed(t.used())
	case pending != nil && pending.Id == p.File.Tx.ID():
		return Progress{Status: api.OutcomePending}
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
	if state == settlement.Cancelled && settlement.CancelsTicket(&p.File.Tx) {
		state = settlement.Final
	}
	if state == settlement.Cancelled && p.ticket.isStoppedRun() {
		return progress // a run has paid some deals under the name of this single payment
	}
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
	progress.PayAgain = result.Outcome == Failed
	if sent := result.Sent; sent != nil {
		progress.Status = sent.Status
		progress.Height = sent.Height
		progress.Asset = sent.Asset
		progress.PartlyPaid = progress.PartlyPaid || sent.PartlyPaid
		if sent.ID != p.File.Tx.ID() {
			progress.UsedBy = sent.ID
		}
		if sent.PartlyPaid {
			p.ticket.recordPaidDeals(ctx)
		}
	}
	return progress, result
}

func (p *Proposal) settle(ctx context.Context, progress Progress) (*Sent, error) {
	t, tx := p.ticket, &p.File.Tx
	if used := t.used(); used != nil {
		return p.report(t.reportUsed(used, doesSameAs(tx)))
	}
	if err := cmp.Or(p.refuseLostCancellation(), t.refuseOtherTicket()); err != nil {
		return nil, err
	}

	signed := p.signed()
	switch pending := t.pending(); {
	case progress.Status == api.OutcomePending:
		signed = pending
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

	if err := cmp.Or(t.refuseBeforeFirstDeal(t.claim.isLaterDeal()), t.checkQuorumOfUnsent(ctx, tx)); err != nil {
		return nil, err
	}
	sent, err := t.sendAndReport(ctx, signed, doesSameAs(tx), t.call.order.Wait)
	if wasRefusedByNodes(err) && !isInvoicePaid(err) {
		t.call.warn("%s can still be sent, and become final, until %s; only %s can prevent that, with 'posnet tx cancel'",
			t.label, chain.FormatUntil(tx.ValidUntil), tx.From)
	}
	return p.report(sent, err)
}

func (p *Proposal) signed() *chain.SignedTx {
	return &chain.SignedTx{Tx: p.File.Tx, Approvals: p.File.Approvals}
}

// report turns the outcome of the name into that of the proposal. A cancellation has happened if the name is cancelled.
func (p *Proposal) report(sent *Sent, err error) (*Sent, error) {
	if sent == nil || sent.Status != string(settlement.Cancelled) || !settlement.CancelsTicket(&p.File.Tx) {
		return sent, err
	}
	sent.Status = string(settlement.Final)
	return sent, nil
}

// refuseLostCancellation fails if the name was cancelled, and a recovery has undone that cancellation. The chain would
// then accept the payment again, so the only file that may be approved or sent is a new cancellation.
func (p *Proposal) refuseLostCancellation() error {
	if settlement.CancelsTicket(&p.File.Tx) {
		return nil
	}
	return p.ticket.refuseLostCancellation()
}
