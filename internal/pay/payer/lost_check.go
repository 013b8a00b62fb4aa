package payer

import (
	"context"
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// checkLost asks the chain whether a loss has undone a transaction, and if so sets l.Status and l.Remedy. A loss is a
// range of final blocks that a recovery of the chain has discarded. isLost is false if there is nothing to repeat or to
// report, as when a block or a node's pool has the transaction, or a cancellation of it.
func (c *call) checkLost(ctx context.Context, l *Lost) (isLost bool, err error) {
	sender, err := c.nodes.Account(ctx, l.Tx.From, false)
	if err != nil {
		return false, err
	}

	if l.entry != nil {
		isLost, err = c.checkLostNonce(ctx, l)
	} else {
		isLost, err = c.checkLostTicket(ctx, sender, l)
	}
	if err != nil || !isLost {
		return false, err
	}

	if l.Status == "" {
		if l.Status, err = c.statusOfUnused(ctx, sender, l); err != nil {
			return false, err
		}
	}
	l.Remedy = l.remedy()
	c.explainPaidInvoice(ctx, sender, l)

	if client.Expired(sender, l.Tx.ValidUntil) {
		if reason := c.whyUnproven(ctx, l); reason != "" {
			l.Status = LostUnknown
			l.Remedy = reason + ": finish it with 'posnet tx resume', and pay again only if it is still owed"
		}
	}
	return true, nil
}

// explainPaidInvoice replaces the remedy of a transaction that the chain would refuse because its invoice is paid.
func (c *call) explainPaidInvoice(ctx context.Context, sender *api.Account, l *Lost) {
	if !l.IsRepeatable() || len(l.Tx.Name) == 0 || sender.Protocol < chain.Version4 {
		return
	}
	if paid, _ := c.nodes.PaidInvoices(ctx, l.Tx); len(paid) > 0 { // if they cannot be read, repeating it finds out
		l.Remedy = c.engine.InvoicePaid(ctx, l.Tx, paid[0], c.order.Audience).Fact + ", so --repeat cannot send it: " +
			"if it is still owed, repeat its own command with --again"
	}
}

func (c *call) checkLostNonce(ctx context.Context, l *Lost) (isLost bool, _ error) {
	found, err := c.checkEntry(ctx, l.entry)
	if err != nil {
		return false, err
	}
	if found.rival != nil {
		l.UsedBy = found.rival.ID()
	}

	switch {
	case found.state == NamePaid && l.entry.State == settlement.Cancelled:
		l.Status = LostOvertaken
	case found.state == NameUnknown && !l.Cancellation && l.entry.State != settlement.Superseded:
		l.Status = LostUnknown
	case found.state != NameLost:
		return false, nil
	case l.Cancellation && found.rivalHeight > 0:
		// The cancellation is known only from the archive (the backup of the lost blocks), which does not show the payment
		// that it cancelled. Another transaction has now used the nonce. A cancellation has the expiry of its payment, so
		// that transaction counts as the cancelled payment only if the expiries match.
		l.Status = LostOvertaken
		return settlement.SameExpiry(l.Tx, found.rival), nil
	case l.entry.State == settlement.Superseded:
		l.Status = LostSuperseded
	case found.rival != nil && !l.Cancellation:
		l.Status = LostTaken
	}
	return true, nil
}

func (c *call) checkLostTicket(ctx context.Context, sender *api.Account, l *Lost) (isLost bool, _ error) {
	s := &NameStatus{account: l.record.Account, claim: claimOf(c.genesis, l.Name, l.Tx), sender: sender, record: l.record}
	if err := c.askChain(ctx, c.readsFor(l.Tx.From, s.claim), s); err != nil {
		return false, err
	}
	s.narrowTo(l.Tx)
	used, other := s.decidingUse(l.Tx), s.otherTicket

	// A nameless payment that was sent or cancelled under the other ticket must not be repeated under this one.
	isEndedByOther := other != nil && (other.isOnChain() || other.record != nil && isCancelled(other.record))
	switch {
	case len(l.Tx.Name) == 0 && !l.Cancellation && s.onChain.UsedBy == nil && isEndedByOther:
		l.isClosed = l.wasPaidDeal() && other.isOnChain() && other.isCancellation()
		return false, nil
	case used != nil:
		return l.checkUse(used), nil
	}

	if s.onChain.Pending != nil {
		pending := settlement.TxOf(&s.onChain.Pending.Tx)
		if settlement.IsCancellation(pending) || sameEffect(l.Tx, pending) {
			return false, nil
		}
		l.UsedBy = pending.ID()
		if !l.Cancellation {
			l.Status = LostTaken
		}
	}
	if l.record.State == settlement.Superseded && !l.Cancellation {
		l.Status = LostSuperseded
	}
	return true, nil
}

// checkUse is the part of checkLostTicket for a ticket that a block of the present chain has used. The transaction is not
// lost if that block precedes the loss, if the ticket was used for the same effect or for a cancellation, or if the
// outbox already has it as superseded. Otherwise something else has its ticket, or no node shows what has: checkUse then
// sets l.Status and l.UsedBy, and returns true.
func (l *Lost) checkUse(used *api.UsedBy) (isLost bool) {
	state, _ := settlement.JudgeTicket(l.Tx, used)
	if used.Tag == "" {
		_, state, _ = settlement.JudgeUse(used, doesSameAs(l.Tx), l.Tx) // which also knows a change of keys
	}
	isKept := used.Height < l.Loss.FirstHeight
	l.isClosed = !isKept && state == settlement.Cancelled && l.wasPaidDeal()
	if isKept || state == settlement.Final || state == settlement.Cancelled || l.record.State == settlement.Superseded {
		return false
	}

	l.UsedBy = used.Id
	switch {
	case used.Transaction == nil && used.Tag == "":
		l.Status = LostUnknown
	case l.Cancellation:
		l.Status = LostOvertaken
	default:
		l.Status = LostTaken
	}
	return true
}

// wasPaidDeal reports whether it is a deal of a run, with or without the field, that was final before the loss.
func (l *Lost) wasPaidDeal() bool {
	_, _, hasNameOfDeal := settlement.PayrollOf(l.Name)
	isNamelessDeal := hasNameOfDeal && len(l.Tx.Name) == 0 && !l.Cancellation
	return (isNamelessDeal || settlement.IsDealOfRun(l.Tx)) && l.wasSeenFinal()
}

// statusOfUnused is the status of a lost transaction whose nonce no block has used.
func (c *call) statusOfUnused(ctx context.Context, sender *api.Account, l *Lost) (LostStatus, error) {
	for _, asset := range assetsOf(l.Tx) {
		if isLost, err := c.isLostAsset(ctx, asset, l); isLost || err != nil {
			return LostAsset, err
		}
	}
	if outdated, err := isOutdatedKeysChange(ctx, c.nodes, l.Tx); outdated || err != nil {
		return LostSuperseded, err
	}
	if suffices, err := c.stillSuffices(ctx, sender, l); !suffices || err != nil {
		return LostUnsigned, err
	}
	return LostValid, nil
}

// isLostAsset reports whether the loss of l has also undone the transaction that issued an asset.
//
// An asset's number is the height and position of its issue. A recovery puts empty blocks in place of the lost ones, but
// if it makes too few, a new asset can get the number of a lost one. So finding the number on the chain is no proof, and
// a node is asked only if the heights do not decide: the block at the first lost height may have been kept, and if the
// height of l is not known, the asset may have been issued after the recovery.
func (c *call) isLostAsset(ctx context.Context, asset chain.AssetID, l *Lost) (bool, error) {
	switch {
	case asset == chain.POS || asset.Height() < l.Loss.FirstHeight:
		return false, nil
	case asset.Height() > l.Loss.FirstHeight && l.Height > 0:
		return true, nil
	}
	_, err := c.nodes.Asset(ctx, strconv.FormatUint(uint64(asset), 10), false)
	if client.Code(err) == api.CodeAssetNotFound {
		return true, nil
	}
	return false, err
}

// assetsOf returns the assets that a transaction moves or controls.
func assetsOf(tx *chain.Tx) (assets []chain.AssetID) {
	for _, part := range tx.Payments() {
		assets = append(assets, part.Asset)
	}
	if freeze, err := tx.Freeze(); err == nil && tx.Kind == chain.TxFreeze {
		assets = append(assets, freeze.Asset)
	}
	if take, err := tx.Take(); err == nil && tx.Kind == chain.TxTake {
		assets = append(assets, take.Asset)
	}
	return assets
}

// stillSuffices reports whether the expiry, the fee and the signatures of a lost transaction let a node accept it.
func (c *call) stillSuffices(ctx context.Context, sender *api.Account, l *Lost) (bool, error) {
	mustOutbid := !l.UsedBy.IsZero()
	if l.signed == nil || mustOutbid || client.Expired(sender, l.Tx.ValidUntil) {
		return false, nil
	}
	if l.Tx.Kind == chain.TxEnter {
		return true, nil // it has no fee, and may be signed by a node's key
	}
	if l.Tx.Fee < client.Fee(sender)*l.Tx.Weight(len(l.signed.Approvals)) {
		return false, nil
	}
	if sender.Protocol < chain.Version3 {
		return true, nil
	}

	agreement, err := c.agreementOf(ctx, sender, l.Tx)
	if err != nil {
		return false, err
	}
	return agreement.Check(l.signed.Signers()) == nil, nil
}

// remedy says what the payer can do, given the status.
func (l *Lost) remedy() string {
	switch l.Status {
	case LostValid:
		return "--repeat sends it again"
	case LostUnsigned:
		return "--repeat signs it again, if it has the sender's key"
	case LostOvertaken:
		return "the cancelled payment has happened after all: ask the payee to return it"
	case LostSuperseded:
		return "another transaction was made in its place, so it is not repeated"
	case LostAsset:
		return "an issue that is repeated gives the asset a new ID: cancel this, and make it again with that ID, " +
			"under a new --once"
	case LostUnknown:
		return "ask a node that has all blocks and the history of accounts, with --node"
	}

	switch {
	case l.record != nil:
		return fmt.Sprintf("transaction %s has its name: if it is still owed, pay it under a new name", l.UsedBy)
	case l.Name != "":
		return fmt.Sprintf("transaction %s has taken its place: repeat its command, which exits with 4 once before it pays", l.UsedBy)
	}
	return fmt.Sprintf("transaction %s has taken its place: unless that is the same payment, pay again", l.UsedBy)
}
