package reference

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Audit checks what version 4 promises to payers: that no name and no invoice is paid twice. It reads only the final
// transactions, and none of the records. So it also finds a mistake in the rules, which the ledger and the reference would share.
type Audit struct {
	tickets  map[Ticket][]Tag // of the names that have used each, with none for a nameless transaction
	names    map[payer]*nameHistory
	invoices map[chain.Hash]firstPayment
}

// payer is a name of an account. All nameless transactions have the zero value.
type payer struct {
	account chain.Address
	tag     Tag
}

type nameHistory struct {
	first name     // of its first transaction
	made  []uint64 // the nonces of all its transactions
	ended bool     // by a cancellation
}

type firstPayment struct {
	by    payer
	again bool // its transaction lists every payment of the invoice in again
}

// NewAudit begins the audit of a chain.
func NewAudit() *Audit {
	return &Audit{tickets: map[Ticket][]Tag{}, names: map[payer]*nameHistory{}, invoices: map[chain.Hash]firstPayment{}}
}

// Add checks the transactions of the next block. The error is the first promise that they break.
func (a *Audit) Add(block *chain.Block) error {
	if block.Header.Version < 3 {
		return nil
	}

	for i, raw := range block.Txs {
		signed, n, err := decode(raw)
		if err != nil {
			return err
		}
		t := &signed.Tx
		err = errors.Join(a.addTickets(t, n), a.addName(t, n))
		if err == nil && block.Header.Version >= 4 {
			err = a.addInvoices(t, n)
		}
		if err != nil {
			return fmt.Errorf("block %d, transaction %d: %w", block.Header.Height, i, err)
		}
	}
	return nil
}

// addTickets: clients with and without names never both pay under one text.
func (a *Audit) addTickets(t *chain.Tx, n name) error {
	usersOf := func(ticket uint64) []Tag { return a.tickets[Ticket{Account: t.From, Nonce: ticket}] }
	if slices.Contains(usersOf(n.also), none) {
		return errors.New("a nameless run has begun under its name")
	}

	var tickets []uint64
	switch {
	case n.form == cancellation:
		tickets = []uint64{t.Nonce, n.also}
	case n.form == dealOfRun:
		tickets = []uint64{t.Nonce, n.tag.ticket()}
	case t.Nonce >= 1<<52:
		tickets = []uint64{t.Nonce}
	}
	for _, ticket := range tickets {
		users := usersOf(ticket)
		if slices.Contains(users, none) || (n.form == nameless && len(users) > 0) {
			return fmt.Errorf("a nameless transaction and another one both use ticket %d", ticket)
		}
		a.tickets[Ticket{Account: t.From, Nonce: ticket}] = append(users, n.tag)
	}
	return nil
}

// addName: a name has one content, each of its transactions is made once, and a cancellation ends it if it is not paid.
func (a *Audit) addName(t *chain.Tx, n name) error {
	if n.form == nameless {
		return nil
	}
	by := payer{t.From, n.tag}
	past := a.names[by]

	switch {
	case past == nil:
		past = &nameHistory{first: n}
		a.names[by] = past
	case past.ended:
		return errors.New("its name is cancelled")
	case n.form == single || slices.Contains(past.made, t.Nonce):
		return errors.New("its name has paid it before")
	case n.form == cancellation && uint64(len(past.made)) >= past.first.deals:
		return errors.New("it cancels a name that is paid")
	case n.form == dealOfRun && n.content != past.first.content:
		return errors.New("its name has another content")
	}
	past.made = append(past.made, t.Nonce)
	past.ended = n.form == cancellation
	return nil
}

// addInvoices: only the first payer of an invoice pays it once more, unless the payment is listed in again. Nameless
// transactions count as one payer, which may also follow a first payment that was listed.
func (a *Audit) addInvoices(t *chain.Tx, n name) error {
	payments, err := paymentsOf(t)
	if err != nil {
		return err
	}
	var by payer
	if n.form != nameless {
		by = payer{t.From, n.tag}
	}

	fresh := map[chain.Hash]bool{}
	for i, p := range payments {
		invoice, hasInvoice := invoiceOf(p, n)
		first, isPaid := a.invoices[invoice]
		listed := slices.Contains(n.again, byte(i))
		switch {
		case !hasInvoice:
		case !isPaid || fresh[invoice]:
			a.invoices[invoice] = firstPayment{by: by, again: listed && (!isPaid || first.again)}
			fresh[invoice] = true
		case listed, first.by == by, first.again && n.form == nameless:
		default:
			return fmt.Errorf("payment %d pays an invoice that another has paid", i)
		}
	}
	return nil
}
