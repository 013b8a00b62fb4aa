package payer_test

import (
	"testing"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// sendInVain sends a payment to a node that restarts, and so forgets it.
func (s *survivor) sendInVain(order payer.Order) *chain.Tx {
	order.Wait = false
	sent := s.pay(order, payer.Pending).Sent
	s.start()
	return sent.Tx
}

// forgeAt forges a block with a time in Unix milliseconds, and returns its height.
func (s *survivor) forgeAt(millis uint64) uint64 {
	s.solo.Pace = millis - s.solo.View().Time
	defer func() { s.solo.Pace = 1000 }()
	return s.solo.Forge()
}

// publishLoss declares a block to be that of a recovery.
func (s *survivor) publishLoss(height uint64) {
	s.losses = api.Losses{{Recovery: chain.Hash{1}, FirstHeight: height, EmptyUntil: height}}
	s.solo.Losses = s.losses
	s.connect(s.box)
}

func TestWhatHadExpiredByTheLastKeptBlockIsNotLost(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.forgeAt(s.sendInVain(s.named("rent", route)).ValidUntil)
		before, err := s.Lookup(s.t.Context(), s.terms.Signer.Account, "rent")
		s.must(err)
		s.publishLoss(s.solo.Forge())

		s.lostAre(nil)
		s.nameIs("rent", before.State())
	})
}

func TestWhatExpiredJustAfterTheLastKeptBlockIsLost(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.forgeAt(s.sendInVain(s.named("rent", route)).ValidUntil - 1)
		s.publishLoss(s.solo.Forge())

		s.repeat(s.lostAre(nil, "rent needs signature"), s.terms, payer.Paid)
	})
}

func TestAnExpiryByHeightIsComparedWithTheFirstLostHeight(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	for validUntil, want := range map[uint64]bool{0: false, 9: true, 10: false} {
		if got, isKnown := s.ExpiredBefore(t.Context(), api.Loss{FirstHeight: 10}, validUntil); got != want || !isKnown {
			t.Errorf("valid until %d: got %t and %t, want %t", validUntil, got, isKnown, want)
		}
	}
}

func TestAnExpiredPaymentIsNotRepeatedWithoutTheLastKeptBlock(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.sendInVain(s.named("rent", route))
		s.expire()
		s.publishLoss(s.solo.Forge())
		s.solo.Prune(s.solo.Forge())

		s.repeat(s.lostAre(nil, "rent unknown"), s.terms, payer.Unknown)
		s.payeeHas(0)
	})
}

func TestAnExpiredRecordDoesNotHideALostPaymentOfTheArchive(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	again := *s.sendInVain(s.named("rent", byTicket))
	s.forgeAt(again.ValidUntil)
	height := s.solo.Forge()
	s.publishLoss(height)

	again.ValidUntil += hours
	signed, err := chain.DecodeTx(s.solo.Sign(s.solo.Faucet, again))
	s.must(err)
	s.lostAre([]payer.Archived{{Signed: signed, Height: height, Loss: s.losses[0]}}, "(rent) lost")
}

func TestWhatWasSentAfterAnUnpublishedLossIsRepeatedOnlyIfTheArchiveHasIt(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		tx := s.sendInVain(s.named("rent", route))
		s.publishLoss(s.solo.Forge()) // the time of that block is long past
		s.expire()
		s.repeat(s.lostAre(nil, "rent unknown"), s.terms, payer.Unknown)

		tx.Fee++
		signed, err := chain.DecodeTx(s.solo.Sign(s.solo.Faucet, *tx))
		s.must(err)
		s.lostAre([]payer.Archived{{Signed: signed, Height: firstLost, Loss: s.losses[0]}}, "rent needs signature")
	})
}

func TestWhatWasPaidUnderAnotherNameAfterAnUnpublishedLossIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	rent := s.named("rent", byTicket)
	s.pay(rent, payer.Paid)
	s.pay(s.named("wages", byTicket), payer.Paid)
	s.start()
	recovery := s.solo.Forge()
	rent.Name = "rent-again"
	s.pay(rent, payer.Paid)
	s.publishLoss(recovery)

	s.repeat(s.lostAre(nil, "rent possibly repeated", "wages lost"), s.terms, payer.Refused, payer.Paid)
	s.payeeHas(2)

	s.solo.Prune(s.solo.Forge()) // without the history, the outbox's equal payment is reason enough
	s.repeat(s.lostAre(nil, "rent unknown"), s.terms, payer.Unknown)
	s.payeeHas(2)
}

func TestEqualLostNamesAreAllRepeatedAfterAnInterruption(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.order("may", byTicket), payer.Paid)
	s.pay(s.order("june", byTicket), payer.Paid)
	s.lose()

	s.repeat(s.lostAre(nil, "may lost", "june lost")[:1], s.terms, payer.Paid)
	s.repeat(s.lostAre(nil, "june lost"), s.terms, payer.Paid)
}
