package reference

import "github.com/posnet/posnet/node/chain"

// Ticket names the record of one ticket of one account.
type Ticket struct {
	Account chain.Address
	Nonce   uint64
	Tag     Tag // none, unless another name has used the ticket first
}

// TicketUse is the transaction that used a ticket.
type TicketUse struct {
	ID     chain.Hash
	Height uint64

	// If it had a name.
	Tag, Content Tag
	Unpaid       uint64
}

func (b *Ledger) isTicket(nonce uint64) bool { return b.Version >= 3 && nonce >= 1<<52 }

// useNonce uses up the nonce or ticket of a transaction.
func (b *Ledger) useNonce(t *chain.Tx, n name) error {
	if n.form != nameless {
		return b.useName(t, n)
	}
	if b.isTicket(t.Nonce) {
		ticket := Ticket{Account: t.From, Nonce: t.Nonce}
		if use, used := b.Tickets[ticket]; used {
			return chain.Refuse(chain.RefusedNonceUsed, "ticket %d was used in block %d", t.Nonce, use.Height)
		}
		b.Tickets[ticket] = TicketUse{ID: t.ID(), Height: b.Height}
		return nil
	}

	from := b.account(t.From)
	switch {
	case t.Nonce <= from.Nonce:
		return chain.Refuse(chain.RefusedNonceUsed, "nonce %d was used: the last was %d", t.Nonce, from.Nonce)
	case t.Nonce > from.Nonce+1:
		return chain.Refuse(chain.RefusedNonceGap, "nonce %d is ahead: the last was %d", t.Nonce, from.Nonce)
	}
	from.Nonce = t.Nonce
	return nil
}
