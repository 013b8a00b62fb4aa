package settlement_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/settlement"
)

func TestANewNameIsVisible(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"INV-7", "Order #1", "#1", "INV-7#1", "INV-7#01", "INV-7#11", "Löhne März"} {
		if err := settlement.CheckNewName(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
	for _, name := range []string{"INV-7\r", " INV-7", "INV-7\u00a0", "\ufeffINV-7", "INV\t7"} {
		if settlement.CheckNewName(name) == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestTheNameOfADealLeadsBackToItsPayroll(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.StringMatching(`[a#1 ]{1,6}`).Draw(t, "name")
		index := rapid.IntRange(0, 1000).Draw(t, "index")

		payroll, at, ok := settlement.PayrollOf(settlement.DealName(name, index))
		if payroll != name || at != index || !ok {
			t.Fatalf("got %q, %d and %t", payroll, at, ok)
		}
	})
}
