package payer_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

// The archive has the transactions of all programs, also of those that send the field of a name.
func TestLostTransactionsWithANameAreRepeatedWithIt(t *testing.T) {
	t.Parallel()
	for status, isExpired := range map[payer.LostStatus]bool{payer.LostValid: false, payer.LostUnsigned: true} {
		t.Run(string(status), func(t *testing.T) {
			t.Parallel()
			s := newSurvivor(t)
			run := httpapitest.Name{Genesis: s.solo.GenesisHash(), Text: "wages"}
			single := httpapitest.Name{Genesis: s.solo.GenesisHash(), Text: "INV-7"}
			sign := func(tx chain.Tx) []byte {
				tx.Fee, tx.ValidUntil = 1000, httpapitest.Time+hours
				return s.solo.Sign(s.solo.Faucet, tx)
			}
			pay := chain.Tx{Kind: chain.TxTransfer, To: s.solo.Spare, Amount: 5}

			// The first deal of the run outlasts the loss.
			s.begin = func(solo *httpapitest.Solo) {
				solo.Version = chain.Version4
				solo.ForgeWith([][]byte{sign(run.Deal(pay, 1, 2))})
			}
			s.start()
			s.solo.Commit(sign(run.Cancellation(s.solo.Faucet.Public())))
			s.solo.Commit(sign(single.Single(pay)))
			s.lose()
			if isExpired {
				s.expire()
			}

			item := fmt.Sprint("() ", status)
			s.repeat(s.lostAre(s.archived, item, item), s.terms, payer.Cancelled, payer.Paid)
			s.lostAre(s.archived)

			for name, isCancelled := range map[httpapitest.Name]bool{run: true, single: false} {
				got, err := s.Nodes().TicketOfName(t.Context(), s.solo.Faucet.Public(), name.Tag().Ticket(), name.Tag(), false)
				s.must(err)
				if by := got.UsedBy; by == nil || by.Tag != name.Tag().String() || (by.Content == "") != isCancelled {
					t.Errorf("the record of %s is %+v", name.Text, by)
				}
			}
		})
	}
}
