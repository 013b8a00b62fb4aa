package policy

import (
	"slices"
	"strings"
	"testing"
)

func TestStakeChangesAsFarAsFinalityAllows(t *testing.T) {
	t.Parallel()
	// bond is written as "has wanted others", m: a member, o: online.
	bond := func(name string, has, wanted, others uint64, is string) Bond {
		return Bond{Name: name, Has: has, Wanted: wanted, Others: others, Member: strings.Contains(is, "m"), Online: strings.Contains(is, "o")}
	}
	for name, c := range map[string]struct {
		bonds  []Bond
		change string
		waits  bool
	}{
		"as declared":        {[]Bond{bond("a", 100, 100, 0, "mo"), bond("b", 99, 100, 0, "mo")}, "", false},
		"newValidators":      {[]Bond{bond("a", 100, 100, 0, "mo"), bond("b", 0, 900, 0, ""), bond("c", 0, 900, 0, "o")}, "bc", false},
		"three of seven go":  {[]Bond{bond("a", 9, 9, 0, "mo"), bond("b", 9, 9, 0, "mo"), bond("c", 9, 9, 0, "mo"), bond("d", 9, 9, 0, "mo"), bond("e", 9, 0, 0, "mo"), bond("f", 9, 0, 0, "mo"), bond("g", 9, 0, 0, "mo")}, "efg", false},
		"one that is away":   {[]Bond{bond("a", 9, 9, 0, "mo"), bond("b", 9, 9, 0, "mo"), bond("c", 9, 0, 0, "m")}, "c", false},
		"more for the away":  {[]Bond{bond("a", 9, 9, 0, "mo"), bond("b", 9, 9, 0, "mo"), bond("c", 3, 30, 0, "m")}, "", true},
		"one goes, one away": {[]Bond{bond("a", 9, 9, 0, "mo"), bond("b", 9, 9, 0, "mo"), bond("c", 9, 0, 0, "mo"), bond("d", 9, 9, 0, "m")}, "", true},
		"the away goes, then one more": {
			[]Bond{bond("a", 9, 9, 0, "mo"), bond("b", 9, 9, 0, "mo"), bond("d", 9, 0, 0, "m"), bond("c", 9, 0, 0, "mo")}, "dc", false,
		},
		"the last one":              {[]Bond{bond("a", 9, 0, 0, "mo")}, "", true},
		"others still stand behind": {[]Bond{bond("a", 9, 0, 5, "mo"), bond("b", 9, 9, 0, "mo")}, "a", false},
		"nothing votes anyway":      {[]Bond{bond("a", 9, 18, 0, "mo"), bond("b", 9, 9, 0, "m"), bond("c", 9, 9, 0, "m")}, "a", false},
	} {
		d := Stakes(c.bonds, 0, 0, 1, rich())
		var names []string
		for _, b := range d.Change {
			names = append(names, b.Name)
		}
		if got := strings.Join(names, ""); got != c.change || (d.Waits != "") != c.waits {
			t.Errorf("%s: %q changes (%q), want %q and waiting %v", name, got, d.Waits, c.change, c.waits)
		}
		if slices.ContainsFunc(d.Change, func(b Bond) bool { return !b.Differs() }) {
			t.Errorf("%s: a bond that is as declared changes", name)
		}
	}
}

func TestWhatWasBurntIsNotRefilled(t *testing.T) {
	t.Parallel()
	for _, c := range [][4]uint64{{1000, 1000, 1000, 1000}, {1000, 950, 1000, 950}, {1000, 0, 0, 1000}, {1000, 0, 1000, 0}, {2000, 950, 1000, 1900}} {
		if got := Declared(c[0], c[1], c[2]); got != c[3] {
			t.Errorf("%d declared with %d of %d left: %d, want %d", c[0], c[1], c[2], got, c[3])
		}
	}
}

func TestStakeOfOthersCountsForFinality(t *testing.T) {
	t.Parallel()
	goes := []Bond{{Name: "a", Has: 10, Wanted: 10, Member: true, Online: true}, {Name: "b", Has: 10, Member: true, Online: true}}
	if d := Stakes(goes, 8, 8, 1, rich()); len(d.Change) != 1 {
		t.Errorf("with others that vote it stays: %s", d.Waits)
	}
	if d := Stakes(goes, 8, 0, 1, rich()); len(d.Change) != 0 || d.Waits == "" {
		t.Error("with others that are away it goes, and 10 of 18 are left")
	}
}

func rich() *TreasuryBudget { return &TreasuryBudget{Balance: 1 << 50} }

// One goes since another joins with as much. Where the treasury cannot pay that, it stays.
func TestNothingGoesForStakeThatIsNotPaid(t *testing.T) {
	t.Parallel()
	bonds := []Bond{
		{Name: "a", Has: 10, Wanted: 100, Member: true, Online: true}, {Name: "b", Has: 30, Member: true, Online: true}, {Name: "c", Has: 15, Wanted: 15, Member: true},
	}
	for _, c := range []struct {
		balance uint64
		change  int
		missing uint64
	}{{92, 2, 0}, {91, 1, 1}, {90, 0, 91}, {5, 0, 91}} {
		d := Stakes(bonds, 0, 0, 1, &TreasuryBudget{Balance: c.balance, Fee: 1})
		if len(d.Change) != c.change || d.Missing != c.missing || (d.Waits != "") != (c.change == 0) {
			t.Errorf("with %d: %d change, %d missing, waits %q; want %d and %d", c.balance, len(d.Change), d.Missing, d.Waits, c.change, c.missing)
		}
	}
}

func TestWithoutAQuorumOnlyLostStakeIsWithdrawn(t *testing.T) {
	t.Parallel()
	const others, online = 3000, 2000
	for _, lost := range []bool{false, true} {
		offline := Bond{Name: "validator 2", Has: 1000, Member: true, Lost: lost}
		d := Stakes([]Bond{offline}, others, online, 1, &TreasuryBudget{Balance: 1})
		if withdrawn := len(d.Change) == 1; withdrawn != lost {
			t.Errorf("lost: %t, decision: %+v", lost, d)
		}
	}
}
