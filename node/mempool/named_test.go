package mempool_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

// These are the transactions that clients make of acme's payments.

func marketOfVersion4(t *testing.T, balance uint64, cfg mempool.Config) *market {
	m := newMarket(t, balance, cfg)
	m.version = chain.Version4
	m.commit()
	return m
}

// bill is a payment of acme in POS.
func bill(to user, memo string) chain.Part {
	return chain.Part{From: acme.addr, To: to.addr, Amount: 1, Memo: []byte(memo)}
}

func (m *market) tag(name string) chain.Tag { return chain.NameTag(m.genesis, name) }

func (m *market) ticket(name string) uint64 { return m.tag(name).Ticket() }

// dealName is the name whose ticket the deal of a run with this index, from 0, has.
func dealName(run string, i int) string { return fmt.Sprintf("%s#%d", run, i+1) }

// nameless is a payment as release 0.11.0 makes it.
func (m *market) nameless(name string, parts ...chain.Part) chain.Tx {
	return withNonce(deal(acme, parts...), m.ticket(name))
}

func (m *market) single(name string, parts ...chain.Part) chain.Tx {
	return withName(m.nameless(name, parts...), chain.Name{
		Tag: m.tag(name), Content: chain.TagOf([]byte("payment"), chain.DealPayload(parts)), Deals: 1,
		Reference: chain.Reference([]byte(name)), Also: m.ticket(dealName(name, 0)),
	})
}

// run has one deal for each row.
func (m *market) run(name string, rows ...chain.Part) (deals []chain.Tx) {
	shared := chain.Name{Tag: m.tag(name), Content: chain.TagOf([]byte("run"), chain.DealPayload(rows)), Deals: uint64(len(rows))}
	for i := range rows {
		deals = append(deals, withName(m.nameless(dealName(name, i), rows[i]), shared))
	}
	return deals
}

func (m *market) namelessCancellation(name string) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, From: acme.addr, To: acme.addr, Amount: 1, Nonce: m.ticket(name)}
}

func (m *market) cancellation(name string) chain.Tx {
	return withName(m.namelessCancellation(name), chain.Name{Tag: m.tag(name), Also: m.ticket(dealName(name, 0))})
}

func withName(tx chain.Tx, name chain.Name) chain.Tx {
	tx.Name = name.Encode()
	return tx
}

func changeName(tx chain.Tx, change func(*chain.Name)) chain.Tx {
	name, _ := tx.ReadName()
	change(&name)
	return withName(tx, name)
}

func again(tx chain.Tx, payments ...byte) chain.Tx {
	return changeName(tx, func(n *chain.Name) { n.Again = payments })
}

// twin has another name with the same tickets, and another reference.
func twin(tx chain.Tx) chain.Tx {
	return changeName(tx, func(n *chain.Name) {
		n.Tag[len(n.Tag)-1]++
		if !n.Reference.IsZero() {
			n.Reference[0]++
		}
	})
}
