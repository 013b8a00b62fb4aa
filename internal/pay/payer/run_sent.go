package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// RunStage says whether a run can pay further deals.
type RunStage int

// The stages of a run.
const (
	RunOpen      RunStage = iota // it may have deals that are still to be paid
	RunPaid                      // all its deals are final
	RunCancelled                 // a final cancellation has ended it
)

// SentRun is what was sent under the name of a run, from any version of its file.
type SentRun struct {
	Stage RunStage
	Final []*chain.Tx
	// Pending are the deals that can still become final.
	Pending []*chain.Tx
}

// SentDeals returns the deals of the run with a name, in order. It fails if no node shows one. Only the stage is valid then.
func (e *Engine) SentDeals(ctx context.Context, account chain.Address, name string, hasField bool) (sent SentRun, _ error) {
	c := e.newCall(Order{})
	claims := make([]claim, ticketsPerRequest/2)
	for i := range claims {
		claims[i] = dealClaim(c.genesis, name, i, hasField)
	}
	reads := c.readsFor(account, claims...)
	sender, err := reads.Account(ctx, account)
	if err != nil {
		return sent, err
	}

	// The name is read first: once it is cancelled, the deals that are read afterwards cannot change.
	run, err := c.readTicketStatus(ctx, reads, sender, singleClaim(c.genesis, name))
	if err != nil {
		return sent, err
	}
	switch {
	case !hasField: // the name's record does not stop a nameless run
	case run.onChain.UsedBy != nil && run.isCancellation():
		sent.Stage = RunCancelled
	case run.ticketState() == NamePaid:
		sent.Stage = RunPaid
	}

	// Each deal with the field says how many there are. The paid deals of a nameless run have no gaps.
	for i, count := 0, len(claims); i < count || !hasField; i++ {
		deal, err := c.readTicketStatus(ctx, reads, sender, dealClaim(c.genesis, name, i, hasField))
		if err != nil {
			return sent, err
		}

		tx, isFinal := deal.transaction(), deal.onChain.UsedBy != nil
		switch {
		case !deal.ticketState().Taken() || deal.ticketState() == NameLost || deal.isCancellation():
			if hasField {
				continue
			}
			if isFinal {
				sent.Stage = RunCancelled
			}
			return sent, nil
		case tx == nil:
			return sent, fmt.Errorf("no node that was asked still has the deal %s", deal.name)
		case isFinal:
			sent.Final = append(sent.Final, tx)
		case run.excludesDeal(tx):
			continue
		default:
			sent.Pending = append(sent.Pending, tx)
		}

		if len(tx.Name) > 0 {
			count = int(min(settlement.FieldOf(tx).Deals, maxDeals))
		} else if !hasField && isFinal && !deal.isFullDeal() {
			sent.Stage = RunPaid
		}
	}
	return sent, nil
}

// excludesDeal reports whether the record of a run's name is a cancellation, or has another content than a deal.
func (s *NameStatus) excludesDeal(deal *chain.Tx) bool {
	return len(deal.Name) > 0 && s.hasTaggedRecord() && s.onChain.UsedBy.Content != settlement.FieldOf(deal).Content.String()
}
