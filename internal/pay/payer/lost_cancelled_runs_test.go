package payer_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

// afterHalfARun returns a survivor that has lost two of three deals, and the cancellation of the third.
func afterHalfARun(t *testing.T) *survivor {
	t.Helper()
	s := newSurvivor(t)
	s.payRun("may", 2)
	s.cancel("may")
	s.lose()
	return s
}

func (s *survivor) isStoppedRun(name string) {
	s.t.Helper()
	if r := s.report(name); r.Status != payer.NamePartlyPaid || !r.Stopped {
		s.t.Errorf("got %+v, want a stopped run", r)
	}
}

// warningsOfLost returns what a search says beside its list, which must be empty.
func (s *survivor) warningsOfLost() (said string) {
	s.t.Helper()
	lost, _, err := s.FindLost(s.t.Context(), payer.LostSearch{Losses: s.losses}, func(text string) { said += text })
	if s.must(err); len(lost) > 0 {
		s.t.Errorf("%s is still listed", lost[0].Label())
	}
	return said
}

func TestALostRunThatWasCancelledHalfwayIsRestored(t *testing.T) {
	t.Parallel()
	for _, source := range []string{"outbox", "archive"} {
		s := afterHalfARun(t)
		archived, want := s.archived, []string{"() lost", "() lost", "() lost"}
		if source == "outbox" {
			archived, want = nil, []string{"may#1 lost", "may#2 lost", "may lost"}
		} else {
			s.connect(payer.Outbox{None: true})
		}

		s.repeat(s.lostAre(archived, want...), s.terms, payer.Paid, payer.Paid, payer.Cancelled)
		s.lostAre(archived)
		s.isStoppedRun("may")
		s.payeeHas(4)
	}
}

func TestALostCancellationWaitsForTheDealsThatWereFinal(t *testing.T) {
	t.Parallel()
	s := afterHalfARun(t)
	s.expire()
	want := []string{"may#1 needs signature", "may#2 needs signature", "may needs signature"}

	lost := s.lostAre(nil, want...)
	s.repeat(lost[2:], s.terms, payer.Refused)
	if !strings.Contains(lost[2].Remedy, "without those rows: posnet tx cancel may") {
		t.Errorf("the remedy is %q", lost[2].Remedy)
	}
	s.repeat(s.lostAre(nil, want...), payer.Terms{Wait: true}, payer.Refused, payer.Refused, payer.Refused)
	s.pay(s.run("may", 2, 2, 2)[0], payer.Refused)

	s.repeat(s.lostAre(nil, want...), s.terms, payer.Paid, payer.Paid, payer.Cancelled)
	s.payeeHas(4)
}

func TestALostCancellationDoesNotOvertakeADealThatIsBeingRepeated(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.payRun("may", 1)
	s.cancel("may")
	s.lose()

	s.repeat(s.lostAre(nil, "may#1 lost", "may lost")[:1], payer.Terms{}, payer.Pending)
	s.repeat(s.lostAre(nil, "may waiting"), s.terms, payer.Refused)
	s.solo.Forge()
	s.repeat(s.lostAre(nil, "may lost"), s.terms, payer.Cancelled)
	s.isStoppedRun("may")
}

func TestOfTheLostDealsWithoutAnAnswerOnlyThoseThatWereFinalAreRepeated(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	deals := s.run("may", 2, 2, 2)
	deals[0].Wait, deals[1].Wait = false, false
	s.pay(deals[0], payer.Pending)
	s.solo.Forge()
	s.pay(deals[1], payer.Pending)

	// This node has the first deal, and has never received the second.
	first := s.solo.TxAt(s.solo.View().Height, 0)
	s.start()
	s.solo.Commit(chain.Encode(first))
	s.cancel("may")
	s.lose()

	s.repeat(s.lostAre(nil, "may#1 lost", "may lost", "may#2 run stopped"), s.terms, payer.Paid, payer.Cancelled, payer.Refused)
	s.lostAre(nil)
	s.payeeHas(2)
}

func TestACancellationAfterTheLossLeavesTheLostDealsUnpaid(t *testing.T) {
	t.Parallel()
	s := afterHalfARun(t)
	s.cancel("may")
	if said := s.warningsOfLost(); !strings.Contains(said, "4 rows were undone and are unpaid") || !strings.Contains(said, "may#1, may#2") {
		t.Errorf("the search says %q", said)
	}

	s.lose() // that cancellation too
	for _, archived := range [][]payer.Archived{nil, s.archived} {
		s.lostAre(archived, "may lost", "may#1 run stopped", "may#2 run stopped")
	}
	s.payeeHas(0)
}

func TestADealThatWasSeenCancelledFromElsewhereIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	deals := s.run("may", 2, 2, 2)
	s.pay(deals[0], payer.Paid)
	first := s.solo.TxAt(s.solo.View().Height, 0)
	deals[1].Wait = false
	s.sendInVain(deals[1])
	s.solo.Commit(chain.Encode(first))

	s.connect(payer.Outbox{None: true})
	s.cancel("may")
	s.connect(s.box)
	found, err := s.Compare(t.Context(), deals[1])
	if s.must(err); !found.IsRunCancelled {
		t.Fatalf("got %+v, want a cancelled run", found)
	}

	s.lose()
	s.repeat(s.lostAre(nil, "may#1 lost", "may needs signature"), s.terms, payer.Paid, payer.Cancelled)
	s.isStoppedRun("may")
	s.payeeHas(2)
}

func TestALostNamelessDealWhoseRunIsCancelledElsewhereIsReported(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.order("may#1", asDeal), payer.Paid)
	s.lose()

	s.connect(payer.Outbox{None: true})
	s.cancelAnyName("may")
	s.connect(s.box)
	if said := s.warningsOfLost(); !strings.Contains(said, "may#1") {
		t.Errorf("the search says %q", said)
	}
	s.payeeHas(0)
}
