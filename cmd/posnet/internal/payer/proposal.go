package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Proposal is a transaction with a ticket that collects approvals. The caller stores its file. One goroutine owns it.
type Proposal struct {
	File      *approval.File
	Agreement chain.Agreement // who must approve

	ticket *ticket
	signer *Signer // may be nil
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
}

// Name is the name of the payment, if it is known.
func (p *Proposal) Name() string { return p.ticket.Name }

// Judge gives an error of the proposal's steps, or of the caller's own, its outcome.
func (p *Proposal) Judge(err error) error { return p.ticket.failed(err) }

// Progress is derived from the file's present approvals, and the ticket as it was when the proposal was opened.
func (p *Proposal) Progress() Progress {
	t := p.ticket
	switch pending := t.onChain.Pending; {
	case t.onChain.UsedBy != nil:
		return p.progressOfUsed(t.onChain.UsedBy)
	case pending != nil && pending.Id == p.File.Tx.ID():
		return Progress{Status: api.OutcomePending}
	case client.Expired(t.payer, p.File.Tx.ValidUntil):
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
	_, state, err := p.ticket.judge(used, doesSameAs(&p.File.Tx))
	if err == nil {
		progress.Status = string(state)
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
		if sent.ID != p.File.Tx.ID() {
			progress.UsedBy = sent.ID
		}
	}
	return progress, result
}

func (p *Proposal) settle(ctx context.Context, progress Progress) (*Sent, error) {
	t, tx := p.ticket, &p.File.Tx
	signed := &chain.SignedTx{Tx: *tx, Approvals: p.File.Approvals}
	switch pending := t.pending(); {
	case t.onChain.UsedBy != nil:
		return t.reportUsed(t.onChain.UsedBy, doesSameAs(tx))
	case progress.Status == api.OutcomePending:
		signed = pending
	case progress.Status == api.OutcomeExpired && pending != nil:
		return nil, AsUnknown(fmt.Errorf("%s has expired, but transaction %s waits with its ticket", t.label, pending.Tx.ID()))
	case progress.Status == api.OutcomeExpired:
		return nil, expiredError(t)
	case progress.Status == StatusIncomplete:
		return nil, AsUnknown(fmt.Errorf("%s is not sent yet: %s", t.label, listMissing(progress.Missing)))
	}

	if err := t.guardUnsent(ctx, tx); err != nil {
		return nil, err
	}
	sent, err := t.follow(ctx, signed, doesSameAs(tx), t.call.order.Wait)
	if t.refused {
		t.call.warn("%s can still be sent, and become final, until %s; only %s can prevent that, with 'posnet tx cancel'",
			t.label, chain.FormatUntil(tx.ValidUntil), tx.From)
	}
	return sent, err
}
