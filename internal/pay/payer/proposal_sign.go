package payer

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// SignAsAuthor adds the first approvals (signatures) to a new proposal: for the signer's account, and for the sender,
// which pays the fee, if the same key may sign for that too. It then records the name and the file in the outbox, so
// that later calls know that the payment waits for approval. The caller may hand out the file only afterwards.
func (p *Proposal) SignAsAuthor(ctx context.Context) error {
	t := p.ticket
	if t.used() != nil {
		return nil // it is final, and needs no approval
	}
	if err := t.refuseOtherTicket(); err != nil {
		return err
	}

	own := p.signer.identity()
	payer := chain.Signer{Account: t.From, Key: own.Key}
	if !p.Agreement.Counts(own) && !p.Agreement.Counts(payer) {
		return notASignerError(p.Agreement, own)
	}
	for _, as := range []chain.Signer{own, payer} {
		if !p.File.Needs(p.Agreement, as) {
			continue
		}
		if err := p.signer.approve(ctx, p.File, as.Account); err != nil {
			return err
		}
	}

	if settlement.CancelsTicket(&p.File.Tx) {
		return nil // see recordFile
	}
	if err := t.reserveNameOfKey(); err != nil {
		return err
	}
	t.dropUnaccepted()
	return p.recordFile()
}

// WouldSign reports whether [Proposal.Approve] would add an approval. It fails if the signer's approval does not count,
// or is for the sender of a payment whose file has lost its name, or if the file is superseded.
//
// It also fails if the signer's account pays in another account's deal whose expiry is far away, unless [Terms.Expiry]
// accepts that: only the sender can cancel a deal, and it could send this one at any time until then.
func (p *Proposal) WouldSign() (bool, error) {
	if err := p.refuseLostCancellation(); err != nil {
		return false, err
	}
	if err := p.ticket.refuseOtherTicket(); err != nil {
		return false, err
	}
	if err := p.refuseSuperseded(); err != nil {
		return false, err
	}
	if p.signer == nil {
		return false, nil
	}
	as := p.signer.identity()
	if !p.Agreement.Counts(as) {
		return false, notASignerError(p.Agreement, as)
	}
	if !p.File.Needs(p.Agreement, as) {
		return false, nil
	}
	if as.Account == p.File.Tx.From && p.File.LacksName() {
		return false, fmt.Errorf("nothing was signed: %w", NamelessError(p.path))
	}

	var accepted uint64
	if expiry := p.ticket.call.order.Expiry; expiry.Given {
		var err error
		if accepted, err = expiry.resolveFinite(p.ticket.sender); err != nil {
			return false, err
		}
	}
	if err := approval.CheckExpiry(&p.File.Tx, as.Account, time.Now(), accepted); err != nil {
		return false, fmt.Errorf("%w; to accept that, give a --valid-until that covers it", err)
	}
	return true, nil
}

// Approve drops the approvals of keys that may no longer sign, because nodes would refuse the transaction, and adds
// that of the signer if it is needed. Like [Proposal.SignAsAuthor], it then records the name and the file in the
// outbox. The caller may hand out the file only afterwards.
func (p *Proposal) Approve(ctx context.Context) error {
	signs, err := p.WouldSign()
	if err != nil {
		return err
	}
	if err := p.recheckOtherTicket(ctx); err != nil {
		return err
	}
	if err := p.ticket.refuseNameOfPartner(ctx); err != nil { // a person may have read the proposal for a long time
		return err
	}
	for _, void := range p.File.DropVoid(p.Agreement) {
		p.ticket.call.warn("the approval by %s is dropped: that key may no longer sign for %s", void.Key, void.Account)
	}
	if signs {
		if err := p.signer.approve(ctx, p.File, p.signer.Account); err != nil {
			return err
		}
	}
	return p.recordFile()
}
