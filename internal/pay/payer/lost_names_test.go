package payer_test

import (
	"fmt"
	"strings"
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

// payRun pays some deals of a run of three, each with two rows.
func (s *survivor) payRun(name string, deals int) {
	for _, order := range s.run(name, 2, 2, 2)[:deals] {
		s.pay(order, payer.Paid)
	}
}

func TestALostRunBeginsWithItsFirstDeal(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.payRun("may", 3)
	s.lose()

	lost := s.lostAre(s.archived, "may#1 lost", "may#2 lost", "may#3 lost")
	s.repeat(lost[1:], s.terms, payer.Refused, payer.Refused)
	s.connect(payer.Outbox{None: true})
	lost = s.lostAre(s.archived, "() lost", "() lost", "() lost")
	s.repeat(lost[1:], s.terms, payer.Refused, payer.Refused)
	s.payeeHas(0)

	s.repeat(lost, s.terms, payer.Paid, payer.Paid, payer.Paid)
	s.nameIs("may", payer.NamePaid)
	s.payeeHas(6)
}

func TestALostCancellationStopsTheRestOfARunThatOutlastsTheLoss(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	deals := s.run("may", 2, 2)
	first := deals[0].Tx
	first.Fee, first.ValidUntil = 2000, httpapitest.Time+hours
	s.begin = func(solo *httpapitest.Solo) {
		solo.Version = chain.Version4
		solo.ForgeWith([][]byte{solo.Sign(solo.Faucet, first)})
	}
	s.start()
	s.cancel("may")
	s.lose()

	if r := s.report("may"); r.Status != payer.NamePartlyPaid || r.Lost == nil || !r.Lost.Cancellation {
		t.Errorf("got %+v, want a partly paid run whose cancellation is lost", r)
	}
	s.pay(deals[1], payer.Refused)
	s.payeeHas(2)
}

func TestThePaymentsOfOneInvoiceAreRepeatedInTheirOrder(t *testing.T) {
	t.Parallel()
	for _, hasArchive := range []bool{true, false} {
		s := newSurvivor(t)
		first, second := s.order("january", byTicket), s.order("feb", byTicket) // the shorter name sorts first
		first.Tx.Memo, second.Tx.Memo, second.Again = []byte("rent"), []byte("Rent"), []byte{0}
		first.Wait, second.Wait = false, false
		s.pay(first, payer.Pending)
		s.solo.Forge()
		s.pay(second, payer.Pending)
		s.solo.Forge()
		s.lose()
		if !hasArchive {
			s.archived = nil
		}

		s.repeat(s.lostAre(s.archived, "january lost", "feb lost"), s.terms, payer.Paid, payer.Paid)
		s.payeeHas(2)
	}
}

func TestALostPaymentWithANameIsRefusedOnVersion3(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.named("rent", byTicket), payer.Paid)
	s.begin = (*httpapitest.Solo).Upgrade
	s.lose()

	_, whole := s.RepeatLost(t.Context(), s.lostAre(s.archived, "rent lost"), s.terms)
	if whole.Outcome != payer.Refused || !strings.Contains(whole.Err.Error(), "--upgrade 4@HEIGHT") {
		t.Errorf("got %s (%v), want a refusal with the remedy", whole.Outcome, whole.Err)
	}
}

func TestALostPaymentWhoseInvoiceIsPaidSinceNeedsAgain(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	first := s.named("gas", byTicket)
	s.pay(first, payer.Paid)
	s.lose()
	second := first
	second.Name, second.Again = "gas-2", []byte{0}
	s.pay(second, payer.Paid)

	remedy := s.lostAre(nil, "gas lost")[0].Remedy
	if !strings.Contains(remedy, "already paid") || !strings.Contains(remedy, "its own command with --again") {
		t.Errorf("the remedy is %q", remedy)
	}
	first.Again = []byte{0}
	s.pay(first, payer.Paid)
	s.lostAre(nil)
	s.payeeHas(2)
}
