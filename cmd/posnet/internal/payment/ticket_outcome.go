package payment

import (
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// reportUsed is the outcome of a payment whose ticket is used. isMadeBy recognises a transaction that makes the payment.
func (s *sender) reportUsed(t *ticket, used *api.UsedBy, isMadeBy func(*chain.Tx) bool) (*cli.Sent, error) {
	s.Remember(s.hash, used.Height)
	by := t.user(used)
	if by == nil {
		return nil, unknown(fmt.Errorf("transaction %s has used the ticket of %s in block %d, and no node that was asked "+
			"still has it, so it is not known what it did: ask one that keeps that block with --node", used.Id, t.label, used.Height))
	}

	sent := t.sent(by, string(settlement.Final))
	sent.Height = used.Height
	if used.Transaction != nil {
		sent.Asset = used.Transaction.Asset
	}

	switch {
	case isMadeBy(by):
		s.advanceTicket(t, settlement.Final)
		return sent, nil
	case settlement.CancelsTicket(by):
		s.advanceTicket(t, settlement.Cancelled)
		sent.Status = string(settlement.Cancelled)
		return sent, certain(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", t.label))
	}

	if stored := t.Signed(); stored != nil && !sameEffect(&stored.Tx, by) {
		s.advanceTicket(t, settlement.Superseded)
	}
	return nil, certain(fmt.Errorf("the ticket of %s was used for another payment, transaction %s in block %d: "+
		"see 'posnet query tx %s', and use a new name only for a new payment", t.label, used.Id, used.Height, used.Id))
}

// user returns the transaction that used the ticket, or nil if neither the nodes nor this command have it.
func (t *ticket) user(used *api.UsedBy) *chain.Tx {
	candidates := []*chain.Tx{t.inFile}
	if used.Transaction != nil {
		candidates = append(candidates, settlement.TxOf(&used.Transaction.Tx))
	}
	if stored := t.Signed(); stored != nil {
		candidates = append(candidates, &stored.Tx)
	}

	for _, tx := range candidates {
		if tx != nil && tx.ID() == used.Id {
			return tx
		}
	}
	return nil
}

// sent describes a transaction with the ticket.
func (t *ticket) sent(tx *chain.Tx, status string) *cli.Sent {
	sent := cli.SentOf(tx, status)
	sent.Name = t.Name
	sent.Request = t.Request
	return sent
}

// sameEffect reports whether two transactions of one account do the same, whatever their fees and expiries.
func sameEffect(a, b *chain.Tx) bool {
	if a.Kind != chain.TxKeys || b.Kind != chain.TxKeys {
		return settlement.SamePayments(a, b)
	}

	// The serial is that of the time of signing.
	x, errA := a.KeysChange()
	y, errB := b.KeysChange()
	sameKeys := string(chain.Encode(&x.Keys)) == string(chain.Encode(&y.Keys))
	return errA == nil && errB == nil && a.To == b.To && sameKeys
}

// doesSameAs returns a function that recognises transactions with the effect of tx.
func doesSameAs(tx *chain.Tx) func(*chain.Tx) bool {
	return func(other *chain.Tx) bool { return sameEffect(tx, other) }
}

// isMadeBy reports whether a transaction of the same account does what the request asks for. What the request takes from
// the state of the chain cannot be compared.
func (r *request) isMadeBy(tx *chain.Tx) bool {
	dependsOnState := r.summary != "" || r.tx.Kind == chain.TxRegister
	if !dependsOnState {
		return sameEffect(&r.tx, tx)
	}
	sameTarget := r.tx.To.IsZero() || r.tx.To == tx.To
	return r.tx.Kind == tx.Kind && sameTarget
}
