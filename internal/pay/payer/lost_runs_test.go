package payer_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

// afterLostRun returns a survivor that has lost a run of three deals and a later payment, which another machine had paid.
func afterLostRun(t *testing.T) *survivor {
	t.Helper()
	s := newSurvivor(t)
	row := chain.Part{From: s.solo.Faucet.Public(), To: s.solo.Spare, Amount: 5}
	for _, deal := range []struct {
		name string
		rows int
	}{{"may#1", chain.MaxParts}, {"may#2", chain.MaxParts}, {"may#3", 1}, {"rent", 1}} {
		tx := httpapitest.Deal(slices.Repeat([]chain.Part{row}, deal.rows)...)
		tx.Nonce, _ = chain.TicketFor(s.solo.GenesisHash(), deal.name)
		tx.Memo, tx.Fee, tx.ValidUntil = []byte(deal.name), 200_000, httpapitest.Time+hours
		s.solo.Commit(s.solo.Sign(s.solo.Faucet, tx))
	}
	s.lose()
	return s
}

func (s *survivor) cancelAnyName(name string) {
	s.t.Helper()
	result := s.Cancel(s.t.Context(), payer.Target{Label: name, AnyName: true}, s.terms)
	s.must(result.Err)
}

func TestALostRunOfAnotherMachineIsRepeatedWhole(t *testing.T) {
	t.Parallel()
	s := afterLostRun(t)
	lost := s.lostAre(s.archived, "(may#1) lost", "(may#2) lost", "(may#3) lost", "(rent) lost")

	s.repeat(lost[:1], s.terms, payer.Paid) // as after an interruption
	s.repeat(s.lostAre(s.archived, "(may#2) lost", "(may#3) lost", "(rent) lost"), s.terms, payer.Paid, payer.Paid, payer.Paid)
	s.payeeHas(2*chain.MaxParts + 2)
}

func TestNoLostDealOfACancelledRunIsRepeated(t *testing.T) {
	t.Parallel()
	t.Run("its name is known", func(t *testing.T) {
		t.Parallel()
		s := afterLostRun(t)
		s.cancelAnyName("may")

		lost := s.lostAre(s.archived, "(may#2) run stopped", "(may#3) run stopped", "(rent) lost")
		s.repeat(lost, s.terms, payer.Refused, payer.Refused, payer.Paid)
		s.payeeHas(1)
	})

	t.Run("it is cancelled halfway", func(t *testing.T) {
		t.Parallel()
		s := afterLostRun(t)
		s.cancelAnyName("may#2")

		lost := s.lostAre(s.archived, "(may#1) lost", "(may#3) run stopped", "(rent) lost")
		s.repeat(lost, s.terms, payer.Paid, payer.Refused, payer.Paid)
		s.payeeHas(chain.MaxParts + 1)
	})

	t.Run("another machine has cancelled it", func(t *testing.T) {
		t.Parallel()
		s := afterLostRun(t)
		s.cancelAnyName("may")
		s.connect(payer.Outbox{Dir: t.TempDir()})

		lost := s.lostAre(s.archived, "(may#2) run stopped", "(may#3) run stopped", "(rent) run stopped")
		s.repeat(lost, s.terms, payer.Refused, payer.Refused, payer.Refused)
		s.payeeHas(0)
	})

	t.Run("it is cancelled after the list was made", func(t *testing.T) {
		t.Parallel()
		s := afterLostRun(t)
		lost := s.lostAre(s.archived, "(may#1) lost", "(may#2) lost", "(may#3) lost", "(rent) lost")
		s.cancelAnyName("may")

		s.repeat(lost, s.terms, payer.Cancelled, payer.Refused, payer.Refused, payer.Refused)
		s.payeeHas(0)
	})
}
