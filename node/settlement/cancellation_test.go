package settlement_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

func TestOnlyAnAdjustThatChangesNoStakeIsACancellation(t *testing.T) {
	t.Parallel()
	usual := settlement.TicketCancellation(chain.Address{1}, chain.FirstTicket, 99, 0)
	if got := settlement.WithoutPOS(usual, 1, chain.Address{2}); got != usual {
		t.Errorf("got %+v, want the transfer, which earlier releases recognise", got)
	}

	free := settlement.WithoutPOS(usual, 0, chain.Address{2})
	if err := free.Check(); err != nil || free.Cost() != 0 || !settlement.CancelsTicket(free) || !settlement.SamePayments(usual, free) {
		t.Errorf("got %+v and %v, want the same cancellation at no cost", free, err)
	}

	for what, change := range map[string]func(*chain.Tx){
		"unstakes":              func(tx *chain.Tx) { tx.Payload = chain.TargetPayload(0) },
		"stakes":                func(tx *chain.Tx) { tx.Amount = 1 },
		"has a memo":            func(tx *chain.Tx) { tx.Memo = []byte("a") },
		"has an ordinary nonce": func(tx *chain.Tx) { tx.Nonce = 1 },
	} {
		other := *free
		change(&other)
		if settlement.CancelsTicket(&other) || settlement.IsCancellation(&other) {
			t.Errorf("an adjust that %s counts as a cancellation", what)
		}
	}
}
