package mempool

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// Two transactions are rivals if the ledger may refuse one of them after the other. The pool holds only one.

// checkRivals refuses a rival of a waiting transaction other than old, which has its nonce and may be nil. The refusal does not
// say that anything is paid, because the waiting one may never become final.
func (p *Pool) checkRivals(tx, old *Tx) error {
	if p.hasRivalForTicket(tx, old) {
		return refuseRival("has the same name, or its ticket")
	}
	if tx.claims == nil {
		return nil
	}

	for _, c := range tx.claims.list {
		h, isHeld := p.byClaim[c.on]
		if !isHeld || h.owner == c.owner || (h.count == 1 && old.hasClaim(c.on)) {
			continue
		}

		i := slices.IndexFunc(tx.claims.invoices, func(paid ledger.Claim) bool { return shortInvoice(paid.Invoice) == c.on })
		if i < 0 {
			return refuseRival("has the same name")
		}
		refusal := refuseRival("has the same invoice")
		if tx.Body.Kind == chain.TxDeal {
			return refusal.InPart(tx.claims.invoices[i].Part)
		}
		return refusal
	}
	return nil
}

func refuseRival(why string) *chain.Refusal {
	return chain.Refuse(chain.RefusedPoolFull, "a transaction that %s is pending: send this one again later, or cancel that one", why)
}

func (p *Pool) hasRivalForTicket(tx, old *Tx) bool {
	if tx.name().IsZero() {
		return tx.ticket && p.furtherTickets[senderNonce{tx.Body.From, tx.Body.Nonce}] > 0
	}

	// Two names with one ticket are different payments, so no fee lets one replace the other. The second follows the first.
	if old != nil && !old.name().IsZero() && old.name() != tx.name() {
		return true
	}
	other := p.byTicket[senderNonce{tx.Body.From, tx.claims.further}]
	return other != nil && other.name().IsZero()
}

// cancelledBy lists the waiting deals of the name that tx cancels, or none. The first deal may be nameless.
func cancelledBy(tx *Tx, sender *account) (deals []*Tx) {
	if !tx.cancels() {
		return nil
	}
	for _, other := range sender.tickets {
		isNamelessFirst := other.name().IsZero() && other.Body.Nonce == tx.claims.further
		isNamedDeal := other.name() == tx.name() && other.Body.Nonce != tx.Body.Nonce
		if isNamelessFirst || isNamedDeal {
			deals = append(deals, other)
		}
	}
	return deals
}

// rivalsOfBlock lists the waiting transactions that those of a block may have made impossible, in order of arrival.
func (p *Pool) rivalsOfBlock(block *ledger.Outcome) (rivals []*Tx) {
	if len(p.byTicket) == 0 && len(p.byClaim) == 0 {
		return nil
	}

	var lostClaims map[chain.Tag]bool
	var lostTickets map[senderNonce]bool
	addHolder := func(ticket senderNonce) {
		if tx := p.byTicket[ticket]; tx != nil {
			rivals = append(rivals, tx)
		}
	}
	for i, id := range block.TxIDs {
		if p.byID[id] != nil { // so it has no rival here
			continue
		}

		final := &block.Txs[i].Tx
		ticket := senderNonce{final.From, final.Nonce}
		addHolder(ticket)
		if len(final.Name) == 0 && p.furtherTickets[ticket] > 0 {
			lostTickets = with(lostTickets, ticket, true)
		}

		taken := claimsOf(final)
		if taken == nil {
			continue
		}
		addHolder(senderNonce{final.From, taken.further})
		for _, c := range taken.list {
			if h, isHeld := p.byClaim[c.on]; isHeld && h.owner != c.owner {
				lostClaims = with(lostClaims, c.on, true)
			}
		}
	}

	// The indexes do not name the holders. This search is rare: it needs rivals that were sent to different nodes.
	if len(lostClaims)+len(lostTickets) > 0 {
		isLost := func(c claim) bool { return lostClaims[c.on] }
		rivals = append(rivals, p.matching(func(tx *Tx) bool {
			return tx.claims != nil &&
				(lostTickets[senderNonce{tx.Body.From, tx.claims.further}] || slices.ContainsFunc(tx.claims.list, isLost))
		})...)
	}
	slices.SortFunc(rivals, byArrival)
	return slices.Compact(rivals)
}

// recheckClaims drops those of some transactions whose ticket, name or invoices the decided state has given to another.
func (p *Pool) recheckClaims(txs []*Tx) error {
	for _, tx := range txs {
		if tx.included || !p.holds(tx) {
			continue
		}

		err := p.checkTicket(tx)
		if err == nil {
			err = p.checkInvoices(tx)
		}
		refusal, refused := errors.AsType[*chain.Refusal](err)
		switch {
		case refused:
			p.expel(tx, refusal.Code)
		case err != nil:
			return err
		}
	}
	return nil
}
