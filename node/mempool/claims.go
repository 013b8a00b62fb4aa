package mempool

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// claims are what a transaction needs for itself besides its nonce and its funds. They are indexed under every version,
// because what waits at the upgrade to version 4 is executed after it.
type claims struct {
	list []claim // its name and its invoices, once each, ascending

	// invoices are what the ledger checks. They take twice the memory of list, so several are kept only until admission.
	// That of a single payment stays, and its execution does not hash it again.
	invoices []ledger.Claim

	name    chain.Tag // zero if it is nameless
	cancels bool
	// further is the ticket besides its nonce that no nameless transaction may use first: that of the name for a deal of a run, and
	// otherwise [chain.Name].Also. It is 0 without a name.
	further uint64
}

// claim is on an invoice or a name. Transactions with the same claim and the same owner are valid together, in any order.
//
// The owner of an invoice is the one that its record would get. That of a name is the content of a run, or zero for a single
// transaction and a cancellation, of which only one can wait because they have the same nonce.
type claim struct{ on, owner chain.Tag }

// holders are the waiting transactions with one claim. They are only counted: thousands may repeat one memo.
type holders struct {
	owner chain.Tag
	count int32
}

// claimsOf returns nil for a nameless transaction that pays no invoice.
func claimsOf(t *chain.Tx) *claims {
	invoices := ledger.Claims(t)
	if len(invoices) == 0 && len(t.Name) == 0 {
		return nil
	}

	c := &claims{invoices: invoices, list: make([]claim, 0, len(invoices)+1)}
	for _, paid := range invoices {
		c.list = append(c.list, claim{on: shortInvoice(paid.Invoice), owner: paid.Owner})
	}
	if name, _ := t.ReadName(); !name.Tag.IsZero() {
		c.name, c.cancels, c.further = name.Tag, name.Cancels(), name.Also
		var onName claim
		if len(invoices) > 0 && !invoices[0].Again {
			onName.on = invoices[0].Owner // the same hash
		} else {
			onName.on = chain.InvoiceOwner(t.From, name.Tag)
		}
		if isOfRun := name.Also == 0; isOfRun {
			c.further, onName.owner = name.Tag.Ticket(), name.Content
		}
		c.list = append(c.list, onName)
	}

	// If only some payments of one invoice are made again, the name owns it. So the zero owner comes last, and is left out.
	slices.SortFunc(c.list, func(a, b claim) int {
		return cmp.Or(bytes.Compare(a.on[:], b.on[:]), bytes.Compare(b.owner[:], a.owner[:]))
	})
	c.list = slices.CompactFunc(c.list, func(a, b claim) bool { return a.on == b.on })
	return c
}

// shortInvoice is an invoice's key in the index. A collision could only delay a transaction.
func shortInvoice(invoice chain.Hash) chain.Tag { return chain.Tag(invoice[:len(chain.Tag{})]) }

// name is zero if the transaction is nameless.
func (tx *Tx) name() chain.Tag {
	if tx.claims == nil {
		return chain.Tag{}
	}
	return tx.claims.name
}

func (tx *Tx) cancels() bool { return tx.claims != nil && tx.claims.cancels }

// hasClaim reports whether the transaction has a claim on an invoice or a name. tx may be nil.
func (tx *Tx) hasClaim(on chain.Tag) bool {
	if tx == nil || tx.claims == nil {
		return false
	}
	_, found := slices.BinarySearchFunc(tx.claims.list, on, func(c claim, on chain.Tag) int { return bytes.Compare(c.on[:], on[:]) })
	return found
}

// countClaims adds the claims of a transaction without rivals to the indexes, or removes them if n is -1.
func (p *Pool) countClaims(tx *Tx, n int32) {
	for _, c := range tx.claims.list {
		if count := p.byClaim[c.on].count + n; count > 0 {
			p.byClaim[c.on] = holders{owner: c.owner, count: count}
		} else {
			delete(p.byClaim, c.on)
		}
	}

	if tx.claims.further != 0 {
		ticket := senderNonce{tx.Body.From, tx.claims.further}
		p.furtherTickets[ticket] += n
		if p.furtherTickets[ticket] == 0 {
			delete(p.furtherTickets, ticket)
		}
	}
}

// checkTicket refuses a transaction whose ticket or name the decided state has given to another.
func (p *Pool) checkTicket(tx *Tx) error {
	if !tx.ticket {
		return nil
	}
	return refusalOrStateError(tx, ledger.CheckTicket(p.cfg.State, tx.Body))
}

// checkInvoices refuses a transaction with an invoice that has another owner in the decided state.
func (p *Pool) checkInvoices(tx *Tx) error {
	if tx.claims == nil || p.cfg.Version < chain.Version4 {
		return nil
	}
	invoices := tx.claims.invoices
	if invoices == nil {
		invoices = ledger.Claims(tx.Body)
	}
	_, err := ledger.CheckInvoices(p.cfg.State, tx.Body, invoices)
	return refusalOrStateError(tx, err)
}

func refusalOrStateError(tx *Tx, err error) error {
	if _, refused := errors.AsType[*chain.Refusal](err); err != nil && !refused {
		return stateError(tx.Body.From, err)
	}
	return err
}
