package txcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// transferAll completes a transfer that sends the balance, less the fee and the cost of pending transactions.
func transferAll(cmd *cobra.Command, s *txFlags, recipient string, r request) (err error) {
	if r.tx.To, err = keyfile.ReadAddress(cmd, recipient); err != nil {
		return err
	}
	memo, err := s.memoBytes()
	if err != nil {
		return err
	}
	if r.signer, err = s.signer(cmd); err != nil {
		return err
	}

	r.summary = "transfer all to " + r.tx.To.String() // stored, and compared with that of a retry
	if len(memo) > 0 {
		r.summary += fmt.Sprintf(" with the memo %+q", memo)
	}
	r.fill = fillAll
	return s.send(cmd, r)
}

func fillAll(ctx context.Context, s *session, a *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
	pending, err := pendingOf(ctx, s, a, tx)
	if err != nil {
		return err
	}

	free := uint64(a.Balance)
	for nonce := a.Nonce + 1; nonce < endOfEarlier(a, tx); nonce++ {
		cost, err := pendingCost(pending, a, inFlight, nonce)
		if err != nil {
			return err
		}
		free -= min(cost, free)
	}
	for nonce, other := range pending {
		if chain.IsTicket(nonce) && nonce != tx.Nonce {
			free -= min(costInPOS(other), free)
		}
	}

	if free <= tx.Fee {
		return fmt.Errorf("nothing to send: the account has %s POS that no pending transaction needs, and the fee is %s POS",
			chain.FormatPOS(free), chain.FormatPOS(tx.Fee))
	}
	tx.Amount = free - tx.Fee

	if staked := a.Stake.Bonded + a.Stake.Earned; staked > 0 {
		s.warn("%s stay at stake: to take them back, the account needs POS for a fee again", cli.POS(staked))
	}
	if a.Stake.Leaving > 0 {
		s.warn("%s of unstaked POS come back to this account later", cli.POS(a.Stake.Leaving))
	}
	return nil
}

// pendingOf reads the pool once, unless no transaction of the account can come before tx.
func pendingOf(ctx context.Context, s *session, a *api.Account, tx *chain.Tx) (map[uint64]*chain.Tx, error) {
	if a.Protocol < chain.Version3 && endOfEarlier(a, tx) <= a.Nonce+1 {
		return nil, nil
	}
	return payer.PendingOf(ctx, s.client, a.Address)
}

// costInPOS is what a transaction takes from the POS of its sender.
func costInPOS(tx *chain.Tx) uint64 {
	if tx.Kind != chain.TxDeal {
		return tx.Cost()
	}
	cost := tx.Fee
	for _, debit := range chain.Debits(tx.Payments()) {
		if debit.Account == tx.From && debit.Asset == chain.POS {
			cost += debit.Amount
		}
	}
	return cost
}

// pendingCost is what the transaction with a nonce takes from an account when it becomes final.
func pendingCost(pending map[uint64]*chain.Tx, a *api.Account, inFlight []*outbox.Entry, nonce uint64) (uint64, error) {
	if tx := pending[nonce]; tx != nil {
		return costInPOS(tx), nil
	}

	// It has become final since the account was read, or only another node has it.
	i := slices.IndexFunc(inFlight, func(e *outbox.Entry) bool {
		return e.State == settlement.Sent && e.Tx().Nonce == nonce && payer.MayStillHappen(a, e.Tx())
	})
	if i < 0 {
		return 0, fmt.Errorf("nothing was sent: the cost of transaction %d of this account is unknown; "+
			"run this again when that is final", nonce)
	}
	return costInPOS(inFlight[i].Tx()), nil
}
