package settlement_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

var may = settlement.NameOf(chain.Sum([]byte("genesis")), "may")

func transferOf(amount uint64) *chain.Tx {
	return &chain.Tx{Kind: chain.TxTransfer, From: chain.Address{1}, To: chain.Address{2}, Amount: amount, Nonce: may.Ticket()}
}

func describedAs(tx *chain.Tx) *api.Transaction {
	shown := api.Tx{Kind: tx.Kind, From: tx.From, To: tx.To, Amount: api.Amount(tx.Amount), Nonce: tx.Nonce}
	if len(tx.Name) > 0 {
		shown.Name = new(api.Hex(tx.Name))
	}
	return &api.Transaction{Id: tx.ID(), Tx: shown}
}

// recordWith is a record of the name may whose transaction is pruned.
func recordWith(content chain.Tag, unpaid uint64) *api.UsedBy {
	return &api.UsedBy{Id: chain.Hash{9}, Height: 3, Tag: may.Tag.String(), Content: content.String(), Unpaid: unpaid}
}

func TestTheStateOfANameFollowsFromTwoTickets(t *testing.T) {
	t.Parallel()
	usedBy := func(tx *chain.Tx) *api.Ticket {
		return &api.Ticket{UsedBy: &api.UsedBy{Id: tx.ID(), Height: 3, Transaction: describedAs(tx)}}
	}
	deal := transferOf(5)
	may.SetDeal(deal, 0, 2, chain.Tag{7}, nil)
	var (
		free, pruned      = &api.Ticket{}, &api.Ticket{UsedBy: &api.UsedBy{Id: chain.Hash{9}, Height: 3}}
		paid, cancelled   = &api.Ticket{UsedBy: recordWith(chain.Tag{7}, 0)}, &api.Ticket{UsedBy: recordWith(chain.Tag{}, 0)}
		open, stopped     = &api.Ticket{UsedBy: recordWith(chain.Tag{7}, 1)}, &api.Ticket{UsedBy: recordWith(chain.Tag{}, 1)}
		waits, oldWaits   = &api.Ticket{Pending: describedAs(deal)}, &api.Ticket{Pending: describedAs(transferOf(5))}
		oldPaid, oldEnded = usedBy(transferOf(5)), usedBy(settlement.TicketCancellation(chain.Address{1}, may.Ticket(), 0, 0))
	)

	for name, c := range map[string]struct {
		own, first *api.Ticket
		want       settlement.NameState
	}{
		"nothing":                           {free, free, settlement.NameUnused},
		"a record with content":             {paid, oldPaid, settlement.NamePaid},
		"a record without":                  {cancelled, cancelled, settlement.NameCancelled},
		"a run with unpaid deals":           {open, paid, settlement.NamePartlyPaid},
		"a run that was cancelled halfway":  {stopped, paid, settlement.NamePartlyPaid},
		"a first deal that waits":           {free, waits, settlement.NamePending},
		"a nameless payment":                {oldPaid, oldEnded, settlement.NamePaid},
		"a nameless payment that is pruned": {pruned, free, settlement.NameUnknown},
		"a nameless run":                    {free, oldPaid, settlement.NameUnknown},
		"a nameless run that waits":         {free, oldWaits, settlement.NameUnknown},
		"a nameless run that is pruned":     {free, pruned, settlement.NameUnknown},
		"a nameless run despite a cancel":   {oldEnded, oldPaid, settlement.NameUnknown},
		"both nameless cancellations":       {oldEnded, oldEnded, settlement.NameCancelled},
		"only that of the first deal":       {free, oldEnded, settlement.NameCancelled},
		"a payment that waits despite it":   {oldWaits, oldEnded, settlement.NamePending},
	} {
		got, _, reason := settlement.NameRecords{Own: c.own, FirstDeal: c.first}.State()
		if got != c.want || (reason != nil) != (got == settlement.NameUnknown) {
			t.Errorf("%s: got %s with the reason %v, want %s", name, got, reason, c.want)
		}
	}

	if other := settlement.NameOf(chain.Hash{}, "june"); !other.IsHiddenBy(paid) || !other.IsHiddenBy(waits) {
		t.Error("a transaction of another name counts for this one")
	}
	if may.IsHiddenBy(paid) || may.IsHiddenBy(waits) || may.IsHiddenBy(oldPaid) || may.IsHiddenBy(free) {
		t.Error("the name's own ticket is read again")
	}
}

func TestARecordWithATagDecidesWithoutItsTransaction(t *testing.T) {
	t.Parallel()
	nameless, single, deal := transferOf(5), transferOf(5), transferOf(5)
	cancellation := settlement.TicketCancellation(single.From, 0, 0, 0)
	ofSingle, ofRun := settlement.Content(single), settlement.RunContent([]*chain.Tx{deal})
	may.SetSingle(single, []byte{0})
	may.SetDeal(deal, 0, 1, ofRun, nil)
	may.SetCancellation(cancellation)

	const otherPayment settlement.State = ""
	for name, c := range map[string]struct {
		tx     *chain.Tx
		record *api.UsedBy
		want   settlement.State
	}{
		"the same payment":                         {single, recordWith(ofSingle, 0), settlement.Final},
		"the same, stored without the field":       {nameless, recordWith(ofSingle, 0), settlement.Final},
		"another amount":                           {single, recordWith(settlement.Content(transferOf(6)), 0), otherPayment},
		"a run with the same payment":              {single, recordWith(ofRun, 0), otherPayment},
		"a cancelled name":                         {single, recordWith(chain.Tag{}, 0), settlement.Cancelled},
		"a run that was cancelled halfway":         {single, recordWith(chain.Tag{}, 1), otherPayment},
		"a deal of that run":                       {deal, recordWith(chain.Tag{}, 1), settlement.Cancelled},
		"a deal that is paid":                      {deal, recordWith(ofRun, 0), settlement.Final},
		"a cancellation that another one has made": {cancellation, recordWith(chain.Tag{}, 1), settlement.Final},
		"a cancellation that is too late":          {cancellation, recordWith(ofSingle, 0), otherPayment},
	} {
		got, err := settlement.JudgeTicket(c.tx, c.record)
		if _, isOther := errors.AsType[*settlement.TicketUsedError](err); got != c.want || isOther != (got == otherPayment) {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
	}
}
