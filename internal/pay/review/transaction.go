package review

import (
	"context"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Transaction is all that a signature agrees to.
type Transaction struct {
	ID         chain.Hash    `json:"id"`
	From       chain.Address `json:"from"`
	To         chain.Address `json:"to,omitzero"`
	Amount     api.Units     `json:"amount,omitempty"`
	Nonce      uint64        `json:"nonce"`
	Fee        api.Units     `json:"fee"`
	ValidUntil uint64        `json:"validUntil"`
	Memo
	*Effect
	Parties
	// Does describes, in words, a transaction about validators or rules, and a cancellation.
	Does []string `json:"does,omitempty"`
	// Cancellation means that the transaction only uses up its ticket.
	Cancellation bool `json:"cancellation,omitempty"`
	// Again has the payments, counted from 1, that are made even if their invoice is paid.
	Again []int `json:"again,omitempty"`
	// InvoicedByName has the payments, counted from 1, that have no memo, and so pay the invoice that the name spells.
	InvoicedByName []int `json:"invoicedByName,omitempty"`
}

// IsCancellation reports whether a transaction does nothing but use up its ticket. One with a memo may be a notarisation.
func IsCancellation(tx *chain.Tx) bool {
	return settlement.IsCancellation(tx) && chain.IsTicket(tx.Nonce)
}

// Of describes a checked transaction. book may be nil.
func Of(
	ctx context.Context, nodes *client.Client, catalog *amounts.Catalog, book *addressbook.Book, tx *chain.Tx,
) (*Transaction, error) {
	effect, err := EffectOf(ctx, catalog, tx)
	if err != nil {
		return nil, err
	}
	does, err := inWords(ctx, nodes, book, tx)
	if err != nil {
		return nil, err
	}
	if change := effect.Keys; change != nil {
		account, err := nodes.Account(ctx, change.Account, false)
		if err != nil {
			return nil, err
		}
		if present := account.CurrentKeys(); present.Serial < change.Serial {
			change.Present = &present
		}
	}

	return &Transaction{
		ID: tx.ID(), From: tx.From, To: tx.To, Amount: api.Units(tx.Amount), Nonce: tx.Nonce, Fee: api.Units(tx.Fee),
		ValidUntil: tx.ValidUntil, Memo: memoOf(tx.Memo), Effect: effect, Does: does, Cancellation: IsCancellation(tx),
		Parties: PartiesOf(book, tx), Again: PaidAgain(tx), InvoicedByName: InvoicedByName(tx),
	}, nil
}
