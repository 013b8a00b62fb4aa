package review

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// inWords describes the kinds from before protocol version 3, except for a payment to another account.
func inWords(ctx context.Context, nodes *client.Client, book *addressbook.Book, tx *chain.Tx) ([]string, error) {
	if settlement.CancelsTicket(tx) && chain.IsTicket(tx.Nonce) {
		return []string{"uses up the name, which cancels every other transaction that has it"}, nil
	}

	switch tx.Kind {
	case chain.TxStake:
		return []string{"bonds the amount to the validator " + book.Label(tx.To)}, nil
	case chain.TxAdjust:
		target, err := tx.Target()
		return []string{fmt.Sprintf("the stake with the validator %s becomes %s POS", book.Label(tx.To), chain.FormatPOS(target))}, err
	case chain.TxEnter:
		return []string{"the validator joins the validator set"}, nil
	case chain.TxRegister:
		return registrationInWords(tx)
	case chain.TxDecide:
		return decisionInWords(ctx, nodes, book, tx)
	}
	return nil, nil
}

func registrationInWords(tx *chain.Tx) ([]string, error) {
	r, err := chain.DecodeRegistration(tx.Payload)
	if err != nil {
		return nil, err
	}
	return []string{
		"registers the account as a validator",
		fmt.Sprintf("consensus key %x", r.Keys.Consensus[:]),
		fmt.Sprintf("VRF key %x", r.Keys.VRF[:]),
		fmt.Sprintf("node key %x", r.Keys.Peer[:]),
	}, nil
}

func decisionInWords(ctx context.Context, nodes *client.Client, book *addressbook.Book, tx *chain.Tx) ([]string, error) {
	if !tx.To.IsZero() {
		barred, err := tx.Barred()
		if barred {
			return []string{"bars the validator " + book.Label(tx.To)}, err
		}
		return []string{"admits the validator " + book.Label(tx.To)}, err
	}

	replaces, becomes, err := tx.ParamsChange()
	if err != nil {
		return nil, err
	}
	rules, err := nodes.Rules(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the present rules: %w", err)
	}

	lines := []string{"changes the rules"}
	if rules.Params.Hash() != replaces {
		lines = []string{"changes rules that are no longer in force; compared with the present ones:"}
	}
	for _, change := range rules.Params.Changes(becomes) {
		lines = append(lines, fmt.Sprint(change))
	}
	return lines, nil
}
