package ledger

import (
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestAllPartsOfADealHappenOrNone(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlNone)
	w.block(t, w.approve(dealOf(part(bank, mill, eurb, 70)), bank.own()))
	exchange := func(price uint64) []byte {
		return w.approve(dealOf(part(acme, mill, chain.POS, pos), part(mill, acme, eurb, price)), eve.own(), acme.own(), mill.own())
	}

	// A forger continues without the deal, of which the first part was possible.
	var refusal *chain.Refusal
	in := w.input(exchange(71))
	in.Refused = func(_ int, err error) { errors.As(err, &refusal) }
	without, err := w.apply(in)
	if err != nil {
		t.Fatal(err)
	}
	empty, err := w.apply(w.input())
	if err != nil || without.State != empty.State || len(without.Affected()) > 0 {
		t.Fatalf("the refused deal has changed something: %v", err)
	}
	if refusal == nil || refusal.Code != chain.RefusedBalance || *refusal.Details.Part != 1 {
		t.Fatalf("refused with %v, want too low a balance in the second part", refusal)
	}

	w.block(t, exchange(70))
	w.holds(t, acme, eurb, 70)
	w.holds(t, mill, eurb, 0)
	if got := w.account(acme.address()).Balance; got != 999*pos {
		t.Errorf("acme has %d, want 999 POS: another account pays the fee", got)
	}
	for _, giver := range []person{acme, mill} {
		if !slices.Contains(w.last.Affected(), giver.address()) {
			t.Errorf("the outcome does not report %s, which gave", giver.address())
		}
	}
}

func TestNobodyGivesWhatItGetsInTheSameDeal(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlNone)
	w.refused(t, chain.RefusedBalance, w.approve(dealOf(part(bank, acme, eurb, 1), part(acme, mill, eurb, 1)), bank.own(), acme.own()))
	w.refused(t, chain.RefusedBalance, w.approve(dealOf(part(acme, mill, chain.POS, 1000*pos)), acme.own())) // the fee comes first
}

func TestPartsCannotOverflow(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	parts := slices.Repeat([]chain.Part{part(acme, eve, chain.POS, 1<<60)}, 16)
	w.refused(t, chain.RefusedMalformed, w.approve(dealOf(parts...), acme.own()))
}

func TestEachPartAndApprovalCostsTheLeastFee(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	var parts []chain.Part
	for i := range byte(chain.MaxParts) {
		parts = append(parts, part(acme, newPerson(100+i), chain.POS, 1))
	}
	payroll := dealOf(parts...)

	payroll.Fee = 101*10 - 1
	w.refused(t, chain.RefusedFee, w.approve(payroll, acme.own()))
	payroll.Fee++
	w.block(t, w.approve(payroll, acme.own()))
}

func TestNothingIsPaidToAnUnusableAddress(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlFreeze)
	for _, asset := range []chain.AssetID{chain.POS, eurb} {
		lost := chain.Part{From: bank.address(), To: unusable, Asset: asset, Amount: 1}
		w.refused(t, chain.RefusedBadKey, w.approve(dealOf(part(bank, acme, asset, 1), lost), bank.own()))
	}

	// Its record would vouch for the address.
	freeze := freezeOf(acme, eurb, false)
	freeze.To = unusable
	w.refused(t, chain.RefusedBadKey, w.approve(freeze, bank.own()))
}

func TestTheIssuerMintsUpToTheLimitAndBurns(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := chain.AssetAt(w.system.Height+1, 1)
	mint := func(amount uint64) chain.Tx { return dealOf(part(bank, acme, eurb, amount)) }

	w.refused(t, chain.RefusedNoAsset, w.approve(mint(1), bank.own()))
	w.block(t, w.transfer(eve, mill, 1), w.approve(issueOf(0), bank.own()), w.approve(withNonce(mint(1000), 2), bank.own()))
	w.refused(t, chain.RefusedSupply, w.approve(mint(1), bank.own()))

	w.block(t, w.approve(dealOf(part(acme, bank, eurb, 300)), acme.own()))
	w.holds(t, bank, eurb, 700)
	w.refused(t, chain.RefusedSupply, w.approve(mint(301), bank.own()))
	w.block(t, w.approve(mint(300), bank.own()))
	w.holds(t, acme, eurb, 1000)
}

func TestAFrozenHoldingChangesOnlyByTake(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlFreeze)
	w.block(t, w.approve(dealOf(part(bank, eve, eurb, 50)), bank.own()))
	w.block(t, w.approve(freezeOf(eve, eurb, true), bank.own()))

	w.refused(t, chain.RefusedFrozen, w.approve(dealOf(part(eve, mill, eurb, 1)), eve.own()))
	w.refused(t, chain.RefusedFrozen, w.approve(dealOf(part(bank, eve, eurb, 1)), bank.own()))
	w.refused(t, chain.RefusedBalance, w.approve(takeOf(eve, eurb, 51), bank.own()))

	w.block(t, w.approve(takeOf(eve, eurb, 20), bank.own()))
	w.holds(t, eve, eurb, 30)
	w.holds(t, bank, eurb, 30)
	w.refused(t, chain.RefusedFrozen, w.approve(dealOf(part(eve, mill, eurb, 1)), eve.own()))

	w.block(t, w.approve(freezeOf(eve, eurb, false), bank.own()), w.approve(dealOf(part(eve, mill, eurb, 30)), eve.own()))
}

func TestHoldingsOfAnAllowlistStartFrozen(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlAllowlist)
	mint := dealOf(part(bank, acme, eurb, 5))

	w.refused(t, chain.RefusedFrozen, w.approve(mint, bank.own()))
	w.block(t, w.approve(freezeOf(acme, eurb, false), bank.own()))
	w.block(t, w.approve(mint, bank.own()))
	w.refused(t, chain.RefusedFrozen, w.approve(dealOf(part(acme, mill, eurb, 1)), acme.own()))
	w.block(t, w.approve(dealOf(part(acme, bank, eurb, 1)), acme.own()))
}

func TestOnlyAnIssuerWithControlFreezesAndTakes(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	free, controlled := w.issue(t, chain.ControlNone), w.issue(t, chain.ControlFreeze)
	w.block(t, w.approve(dealOf(part(bank, acme, free, 5), part(bank, acme, controlled, 5)), bank.own()))

	for _, order := range []func(chain.AssetID) chain.Tx{
		func(id chain.AssetID) chain.Tx { return freezeOf(acme, id, true) },
		func(id chain.AssetID) chain.Tx { return takeOf(acme, id, 1) },
	} {
		w.refused(t, chain.RefusedNotEntitled, w.approve(order(free), bank.own()))
		w.refused(t, chain.RefusedNotEntitled, w.approve(order(controlled), eve.own()))
		w.refused(t, chain.RefusedNoAsset, w.approve(order(chain.POS), bank.own()))

		w.block(t, w.approve(order(controlled), bank.own()))
		if !slices.Contains(w.last.Affected(), acme.address()) {
			t.Error("the outcome does not report the holder")
		}
	}
}

func TestADryRunRefusesWhatABlockWouldAndLeavesNothing(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	eurb := w.issue(t, chain.ControlNone)
	var runner DryRunner
	try := func(tx chain.Tx) chain.RefusalCode {
		return code(runner.Try(w, w.hash, &w.approved(tx, bank.own()).Tx))
	}

	got := []chain.RefusalCode{
		try(dealOf(part(bank, acme, eurb, 1000))),
		try(dealOf(part(bank, acme, eurb, 1000))),
		try(dealOf(part(bank, acme, eurb, 1001))),
		try(issueOf(0)),
		try(dealOf(part(bank, acme, chain.AssetAt(w.system.Height+1, 0), 1))),
		try(takeOf(acme, eurb, 1)),
		try(keysOf(bank, 2, 1, 1, bank)),
	}
	want := []chain.RefusalCode{"", "", chain.RefusedSupply, "", chain.RefusedNoAsset, chain.RefusedNotEntitled, chain.RefusedBadKey}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
