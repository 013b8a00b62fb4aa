package httpapitest

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Name gives transactions the three forms of a name, which need protocol version 4.
type Name struct {
	Genesis chain.Hash
	Text    string
}

// Tag is what the chain sees of the name.
func (n Name) Tag() chain.Tag { return chain.NameTag(n.Genesis, n.Text) }

// DealTicket is the ticket of a deal of the name's run, counted from 1.
func (n Name) DealTicket(deal int) uint64 {
	return chain.NameTag(n.Genesis, fmt.Sprint(n.Text, "#", deal)).Ticket()
}

// Single makes tx the only transaction of the name. again lists the payments that are made even if their invoice is paid.
func (n Name) Single(tx chain.Tx, again ...byte) chain.Tx {
	name := chain.Name{Tag: n.Tag(), Content: chain.TagOf([]byte("single")), Deals: 1, Also: n.DealTicket(1), Again: again}
	tx.Nonce, tx.Name = n.Tag().Ticket(), name.Encode()
	return tx
}

// Deal makes tx a deal, counted from 1, of a run of so many deals. again is as in [Name.Single].
func (n Name) Deal(tx chain.Tx, deal, deals int, again ...byte) chain.Tx {
	name := chain.Name{Tag: n.Tag(), Content: chain.TagOf([]byte("run")), Deals: uint64(deals), Again: again}
	tx.Nonce, tx.Name = n.DealTicket(deal), name.Encode()
	return tx
}

// Cancellation closes the name of an account. It has no fee and no expiry yet.
func (n Name) Cancellation(from chain.Address) chain.Tx {
	name := chain.Name{Tag: n.Tag(), Also: n.DealTicket(1)}
	return chain.Tx{Kind: chain.TxTransfer, From: from, To: from, Amount: 1, Nonce: n.Tag().Ticket(), Name: name.Encode()}
}
