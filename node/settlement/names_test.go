package settlement_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/settlement"
)

func TestAliasesJoinAPayrollWithItsFirstDealAndANameWithItsVisibleForm(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{
		"wages":         {"wages#1"},
		"wages#1":       {"wages#1#1"},
		"wages#2":       {"wages#2#1"},
		"wages#01":      {"wages#01#1"},
		"#1":            {"#1#1"},
		"wages\r":       {"wages\r#1", "wages", "wages#1"},
		"\ufeffwages":   {"\ufeffwages#1", "wages", "wages#1"},
		"wages #1":      {"wages #1#1"},
		"march  wages":  {"march  wages#1"},
		"\u00a0wages\t": {"\u00a0wages\t#1", "wages", "wages#1"},
		"\x01":          {"\x01#1"},
	} {
		if got := settlement.Aliases(name); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestTheFileOfAFirstDealIsJoinedWithItsRun(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{
		"wages":     {"wages#1"},
		"wages#1":   {"wages#1#1", "wages"},
		"wages#2":   {"wages#2#1"},
		"Order #1":  {"Order #1#1"},
		"wages\r#1": {"wages\r#1#1", "wages#1", "wages#1#1", "wages\r", "wages"},
	} {
		if got := settlement.FileAliases(name); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestANewNameIsVisibleAndNoFirstDeal(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"INV-7", "Order #1", "#1", "INV-7#2", "INV-7#01", "INV-7#11", "Löhne März"} {
		if err := settlement.CheckNewName(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
	for _, name := range []string{"INV-7#1", "Order #1#1", "INV-7\r", " INV-7", "INV-7\u00a0", "\ufeffINV-7", "INV\t7"} {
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
		first := settlement.DealName(name, 0)
		isNew := settlement.CheckNewName(name) == nil
		if !slices.Contains(settlement.Aliases(name), first) || (isNew && !slices.Contains(settlement.FileAliases(first), name)) {
			t.Fatalf("%q and %q are not aliases of each other", name, first)
		}
	})
}
