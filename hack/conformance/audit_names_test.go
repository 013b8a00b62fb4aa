//go:build unix

package conformance

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// mostDeals is the length of the longest run in the suite.
const mostDeals = 4

// names has the texts of the names that a test has used, which no transaction shows.
type names struct {
	mu    sync.Mutex
	known map[string]nameUse
}

// nameUse is what a test has done with a name. It decides which transactions clients may send under that name.
type nameUse struct {
	again    bool // a caller has marked one of its payments
	nameless bool // a nameless transaction with its ticket exists
	ordinary bool // an outbox has it with an ordinary nonce
}

func newNames() *names { return &names{known: map[string]nameUse{}} }

func (n *names) update(name string, change func(*nameUse)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	use := n.known[name]
	change(&use)
	n.known[name] = use
}

func (n *names) note(name string) { n.update(name, func(*nameUse) {}) }

func (n *names) noteNameless(name string) { n.update(name, func(use *nameUse) { use.nameless = true }) }

func (n *names) noteOrdinary(name string) { n.update(name, func(use *nameUse) { use.ordinary = true }) }

func (n *names) noteOperation(op operation) {
	marks := op.Again || slices.ContainsFunc(op.Parts, func(p part) bool { return p.Again })
	n.update(op.Name, func(use *nameUse) { use.again = use.again || marks })
}

func (n *names) all() map[string]nameUse {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.known)
}

// auditFields requires that each transaction which a client has sent has the field that its name implies, unless the rules
// allow it to have none.
func (s *scene) auditFields(payments []*call) {
	known := s.names.all()
	texts := map[chain.Tag]string{}
	for text := range known {
		texts[s.name(text).Tag] = text
	}

	runs := map[chain.Tag]map[int]*chain.Tx{} // the deals of each content, by their indices
	for _, seen := range s.journal.sightings() {
		tx := &seen.tx.Tx
		if len(tx.Name) == 0 {
			if !s.mayBeNameless(tx, known, payments) {
				s.t.Errorf("transaction %s lacks the field name, although nothing has begun without it", seen.id)
			}
			continue
		}

		field := settlement.FieldOf(tx)
		text := texts[field.Tag]
		if len(field.Again) > 0 && !known[text].again {
			s.t.Errorf("transaction %s has again, which no caller has asked for", seen.id)
		}
		if settlement.IsDealOfRun(tx) {
			index := slices.Index(s.dealTickets(text), tx.Nonce)
			text = settlement.DealName(text, index)
			if runs[field.Content] == nil {
				runs[field.Content] = map[int]*chain.Tx{}
			}
			runs[field.Content][index] = tx
		}
		if err := settlement.CheckField(s.genesis, text, tx); err != nil {
			s.t.Errorf("transaction %s: %v", seen.id, err)
		}
	}

	for content, byIndex := range runs {
		s.auditRunContent(content, byIndex)
	}
}

// auditRunContent checks the content of a run, if all its deals were sent.
func (s *scene) auditRunContent(content chain.Tag, byIndex map[int]*chain.Tx) {
	var deals []*chain.Tx
	for _, index := range slices.Sorted(maps.Keys(byIndex)) {
		deals = append(deals, byIndex[index])
	}
	isComplete := settlement.FieldOf(deals[0]).Deals == uint64(len(deals))
	if isComplete && settlement.RunContent(deals) != content {
		s.t.Errorf("the run of transaction %s has another content than that of its deals", deals[0].ID())
	}
}

func (s *scene) dealTickets(name string) (tickets []uint64) {
	for i := range mostDeals {
		tickets = append(tickets, s.name(name).DealTicket(i))
	}
	return tickets
}

// mayBeNameless follows docs/client-rules.md, "What began without the field".
func (s *scene) mayBeNameless(tx *chain.Tx, known map[string]nameUse, payments []*call) bool {
	if !chain.IsTicket(tx.Nonce) {
		paysOrder := func(c *call) bool { return c.order.matches(tx) }
		isStored := func(c *call) bool { return paysOrder(c) && known[c.order.name].ordinary }
		return !slices.ContainsFunc(payments, paysOrder) || slices.ContainsFunc(payments, isStored)
	}

	cancels := settlement.CancelsTicket(tx)
	if cancels && s.account(tx.From).Protocol < chain.Version4 {
		return true
	}
	for text, use := range known {
		if !use.nameless {
			continue
		}

		tickets := []uint64{s.ticketOf(text)}
		run, _, isDeal := settlement.PayrollOf(text)
		if isDeal || cancels {
			tickets = append(tickets, s.dealTickets(cmp.Or(run, text))...)
		}
		if isDeal && cancels {
			tickets = append(tickets, s.ticketOf(run))
		}
		if slices.Contains(tickets, tx.Nonce) {
			return true
		}
	}
	return false
}

// auditNames requires that the chain has paid each name in one way: as a payment or as a run, with the field or without.
func (s *scene) auditNames(final []*chain.Tx) {
	for text := range s.names.all() {
		name := s.name(text)
		namelessTickets := []uint64{name.Ticket(), name.DealTicket(0)}

		ways := map[any]chain.Hash{} // a transaction for each content, and for each nameless ticket
		for _, tx := range final {
			field := settlement.FieldOf(tx)
			switch {
			case settlement.CancelsTicket(tx):
			case field.Tag == name.Tag:
				ways[field.Content] = tx.ID()
			case field.Tag.IsZero() && slices.Contains(namelessTickets, tx.Nonce):
				ways[tx.Nonce] = tx.ID()
			}
		}
		if len(ways) > 1 {
			s.t.Errorf("the name %q is paid in %d ways: %v", text, len(ways), slices.Collect(maps.Values(ways)))
		}
	}
}

// invoicesOf has the invoice of each payment of a transaction that has one. marked selects those that again lists too.
func invoicesOf(tx *chain.Tx, marked bool) (invoices []chain.Hash) {
	field := settlement.FieldOf(tx)
	for i, payment := range tx.Payments() {
		if invoice, ok := payment.Invoice(&field); ok && (marked || !field.PaysAgain(i)) {
			invoices = append(invoices, invoice)
		}
	}
	return invoices
}

// auditInvoices requires that no name shares an invoice with another one or with a nameless transaction, unless one of the
// payments has again.
func (s *scene) auditInvoices(final []*chain.Tx) {
	payers := map[chain.Hash]*chain.Tx{}
	for _, tx := range final {
		for _, invoice := range invoicesOf(tx, false) {
			if other := payers[invoice]; other != nil && settlement.FieldOf(other).Tag != settlement.FieldOf(tx).Tag {
				s.t.Errorf("transactions %s and %s pay one invoice", other.ID(), tx.ID())
			}
			payers[invoice] = tx
		}
	}
}

// auditPaidInvoice requires that an order which was refused for its invoice is one whose invoice another name has paid.
func (s *scene) auditPaidInvoice(c *call, final []*chain.Tx) {
	own := s.ticketTransfer(*c.order)
	paysIt := func(tx *chain.Tx) bool {
		return tx.Nonce != own.Nonce && slices.Contains(invoicesOf(tx, true), invoicesOf(&own, true)[0])
	}
	if c.Result != refused || !slices.ContainsFunc(final, paysIt) {
		s.t.Errorf("%s was reported as %s with the code %s, which the chain contradicts", c.what, c.Result, c.Code)
	}
}
