package mempool_test

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// modelClient returns what a client sends when it reads the chain at a block. A transaction has the same pointer each time.
//
// Real clients also check that a name or an invoice is unused. The model leaves that out, because the answer may be outdated when the
// transaction arrives. What remains are the reads that wait for something to become final.
type modelClient func(tip *modelBlock) []*chain.Tx

// release is a kind of client.
type release struct {
	hasNames bool // false: release 0.11.0

	// These each take a rule away, to show that the model finds what it prevents.
	withoutAlso bool // also is a ticket that no run has
	withoutStop bool // a run goes on after a first deal with its row, whatever content the name has
}

// orders are the payments of one setting. Each payee is owed one invoice.
type orders struct {
	name, memo string
	again      bool // clients with names list the payment to the mill in again
}

// clients are all that a release can do under a name: a payment, the same file in three orders, and a cancellation. That concerns
// no other name.
func (m *raceModel) clients(r release, o orders) []modelClient {
	x, y, z := bill(mill, o.memo), bill(shop, o.memo), bill(bank, o.memo)
	all := []modelClient{m.payer(r, o, x), m.runner(r, o, x, y, z), m.runner(r, o, x, z, y), m.runner(r, o, z, y, x)}
	if m.hasOneName() {
		all = append(all, m.canceller(r, o))
	}
	return all
}

// named finishes a transaction with a name.
func (r release) named(o orders, tx chain.Tx) *chain.Tx {
	return new(changeName(tx, func(n *chain.Name) {
		if o.again && tx.Payments()[0].To == mill.addr {
			n.Again = []byte{0}
		}
		if r.withoutAlso && n.Also != 0 {
			n.Also = chain.FirstTicket
		}
	}))
}

func (m *market) payer(r release, o orders, payment chain.Part) modelClient {
	tx := new(m.nameless(o.name, payment))
	if r.hasNames {
		tx = r.named(o, m.single(o.name, payment))
	}
	return func(*modelBlock) []*chain.Tx { return []*chain.Tx{tx} }
}

func (m *market) runner(r release, o orders, rows ...chain.Part) modelClient {
	var named, nameless []*chain.Tx
	for i, tx := range m.run(o.name, rows...) {
		named = append(named, r.named(o, tx))
		nameless = append(nameless, new(m.nameless(dealName(o.name, i), rows[i])))
	}
	name, _ := named[0].ReadName()

	// nextNameless is the deal after those that are final with the rows of this file. Another transaction on a ticket stops the run.
	nextNameless := func(tip *modelBlock) []*chain.Tx {
		for i, tx := range nameless {
			final := tip.withNonce(tx.Nonce)
			if final == nil {
				return nameless[i : i+1]
			}
			if !chain.SamePayments(final, tx) || (len(final.Name) > 0 && !r.withoutStop) {
				break
			}
		}
		return nil
	}
	if !r.hasNames {
		return nextNameless
	}

	return func(tip *modelBlock) []*chain.Tx {
		_, record, err := ledger.FindTicket(tip, acme.addr, name.Tag.Ticket(), name.Tag)
		m.must(err)
		switch {
		case record != nil && record.Content == name.Content:
			return named
		case tip.withNonce(named[0].Nonce) != nil: // a run that began without a name ends without one
			return nextNameless(tip)
		}
		return named[:1]
	}
}

func (m *market) canceller(r release, o orders) modelClient {
	named := []*chain.Tx{r.named(o, m.cancellation(o.name))}
	nameless := []*chain.Tx{new(m.namelessCancellation(o.name)), new(m.namelessCancellation(dealName(o.name, 0)))}
	return func(tip *modelBlock) []*chain.Tx {
		if r.hasNames && tip.version >= chain.Version4 {
			return named
		}
		return nameless
	}
}

// cancellationAt returns the block after which a client reports a name as cancelled, or nil. That takes one transaction with the
// name, or two without.
func cancellationAt(tip *modelBlock) *modelBlock {
	cancellations := slices.DeleteFunc(slices.Collect(tip.withTxs()), func(b *modelBlock) bool { return b.tx.Kind != chain.TxTransfer })
	for _, b := range cancellations {
		if len(b.tx.Name) > 0 || len(cancellations) == 2 {
			return b
		}
	}
	return nil
}
