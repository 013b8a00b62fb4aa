package statement_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

const day = 24 * time.Hour

func randomNode(t *rapid.T) *node {
	kinds := rapid.SampledFrom([]string{api.EntryForged, api.EntryForged, api.EntrySent, api.EntryFee, "taken"})
	entries := rapid.Custom(func(t *rapid.T) api.Entry {
		e := entry(kinds.Draw(t, "kind"), api.SignedUnits(rapid.IntRange(-9, 9).Draw(t, "amount")))
		e.Asset = rapid.SampledFrom([]string{api.AssetPOS, euro}).Draw(t, "asset")
		return e
	})

	n := newNode()
	for range rapid.IntRange(0, 12).Draw(t, "blocks") {
		pause := rapid.SampledFrom([]time.Duration{time.Millisecond, 12 * time.Hour, 20 * day}).Draw(t, "pause")
		n.forge(pause, rapid.SliceOfN(entries, 0, 3).Draw(t, "entries")...)
	}
	return n
}

func TestAStatementHasTheTrueBalancesOfItsDatesAndAddsUp(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		n := randomNode(t)
		n.first = rapid.Uint64Range(1, n.height()+1).Draw(t, "first")
		limits := rapid.SampledFrom(append([]time.Time{{}, {}, genesisTime.AddDate(1, 0, 0)}, n.times...))
		period := statement.Period{Since: limits.Draw(t, "since"), Until: limits.Draw(t, "until")}
		if period.EndsBy(period.Since) {
			period.Until = time.Time{}
		}
		asset := rapid.SampledFrom([]string{api.AssetPOS, euro}).Draw(t, "asset")
		r := n.reader()
		r.MaxEntries = rapid.IntRange(0, 6).Draw(t, "limit")
		r.MaxPages = rapid.IntRange(0, 6).Draw(t, "pages")

		s, err := r.Read(t.Context(), alice, asset, period)
		_, unknown := errors.AsType[*statement.UnknownPeriodError](err)
		if unknown && n.first > 1 || errors.Is(err, statement.ErrTooLong) && r.MaxEntries+r.MaxPages > 0 {
			return
		}
		if err != nil {
			t.Fatal(err)
		}

		opening, closing := n.balanceBefore(asset, s.Start.Time), n.balanceBefore(asset, s.End.Add(time.Millisecond))
		if s.Opening != opening || s.Closing != closing {
			t.Fatalf("want %d to %d, got %+v", opening, closing, s)
		}
		beginsLate := s.Start.After(period.Since) && s.Start.After(genesisTime)
		if beginsLate && s.Gap == nil && !s.Shortened {
			t.Fatalf("it does not say why it begins late: %+v", s)
		}
		checkMonths(t, s)
	})
}

func checkMonths(t *rapid.T, s *statement.Statement) {
	balance, rows := s.Opening, 0
	for i, m := range s.Months {
		if m.Opening != balance || i > 0 && m.Name <= s.Months[i-1].Name {
			t.Fatalf("%+v follows a balance of %d", m, balance)
		}
		for _, row := range m.Rows {
			balance += row.Amount
			if row.Balance != balance || row.Time.Format(statement.MonthLayout) != m.Name || row.Asset != s.Asset {
				t.Fatalf("%s has %+v, and the balance is %d", m.Name, row, balance)
			}
		}
		if m.Closing != balance {
			t.Fatalf("%+v ends with %d", m, balance)
		}
		rows += len(m.Rows)
	}
	if balance != s.Closing || rows != len(s.Rows) {
		t.Fatalf("%d rows lead to %d: %+v", rows, balance, s)
	}
}

func mustRead(t *testing.T, n *node, period statement.Period) *statement.Statement {
	t.Helper()
	s, err := n.read(period)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// daily returns a node with a payment on each of some days.
func daily(days int) *node {
	n := newNode()
	for range days {
		n.forge(day, entry(api.EntrySent, -10), entry(api.EntryFee, -1))
	}
	return n
}

func TestADaysConsecutiveForgedEntriesAreOneRow(t *testing.T) {
	t.Parallel()
	forged := entry(api.EntryForged, 2)
	n := newNode()
	n.forge(time.Hour, forged)
	n.forge(time.Hour, forged)
	n.forge(time.Hour, entry(api.EntryReceived, 7), forged)
	n.forge(9*time.Hour-time.Millisecond, forged)
	n.forge(time.Millisecond, forged) // at midnight

	var got []string
	for _, row := range mustRead(t, n, statement.Period{}).Rows {
		got = append(got, fmt.Sprintf("%d %s %d %s", row.Height, row.Kind, row.Amount, row.Text()))
	}
	want := []string{"2 forged 4 2 blocks", "3 received 7 ", "4 forged 4 2 blocks", "5 forged 2 1 block"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMonthIsProvisionalUntilABlockFollowsIt(t *testing.T) {
	t.Parallel()
	if s := mustRead(t, daily(1), january); !s.Provisional || s.End.String() != "2026-01-31T12:00:00.000Z" {
		t.Errorf("on its last day: %+v", s)
	}
	if s := mustRead(t, daily(2), january); s.Provisional || s.End.String() != "2026-01-31T23:59:59.999Z" {
		t.Errorf("on the next day: %+v", s)
	}
}

func TestAStatementNamesTheOtherAssets(t *testing.T) {
	t.Parallel()
	n := newNode()
	issued := entry(api.EntrySent, -1500)
	issued.Asset = euro
	n.forge(day, issued)

	if s := mustRead(t, n, statement.Period{}); len(s.Rows) != 0 || !slices.Equal(s.OtherAssets, []string{euro}) {
		t.Errorf("of POS: %+v", s)
	}
	s, err := n.reader().Read(t.Context(), alice, euro, statement.Period{})
	if err != nil || s.Format(s.Closing) != "-15.00" || !slices.Equal(s.OtherAssets, []string{api.AssetPOS}) {
		t.Errorf("of %s: %+v, %v", euro, s, err)
	}
}

func TestAStatementIsOfOneAsset(t *testing.T) {
	t.Parallel()
	for _, asset := range []string{"*", "POS," + euro} {
		_, err := newNode().reader().Read(t.Context(), alice, asset, statement.Period{})
		if !errors.Is(err, statement.ErrNotOneAsset) {
			t.Errorf("%s: got %v", asset, err)
		}
	}
}

func TestBlocksThatArriveMeanwhileAreNotInTheStatement(t *testing.T) {
	t.Parallel()
	n := daily(2)
	n.beforePage = func() { n.forge(time.Second, entry(api.EntryReceived, 3)) }

	if s := mustRead(t, n, statement.Period{}); s.Height != 2 || len(s.Rows) != 4 || s.Closing != s.Opening-22 {
		t.Errorf("%+v", s)
	}
}

func TestEntriesThatDoNotLeadBackToTheGenesisAreRefused(t *testing.T) {
	t.Parallel()
	n := daily(3)
	n.missing = n.entries[2].ID

	for _, period := range []statement.Period{{}, statement.MonthOf(genesisTime)} {
		if s, err := n.read(period); !errors.Is(err, statement.ErrMismatch) {
			t.Errorf("got %+v, %v", s, err)
		}
	}
}

func TestANegativeOpeningBalanceOfPOSIsRefused(t *testing.T) {
	t.Parallel()
	n := daily(1)
	n.forge(day, entry(api.EntryReceived, 5e9), entry(api.EntrySent, -5e9))
	n.missing = n.entries[3].ID

	if s, err := n.read(statement.Period{Since: n.times[2]}); !errors.Is(err, statement.ErrMismatch) {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestAStatementOfAStatedPeriodFailsIfTheNodeLacksAPartOfIt(t *testing.T) {
	t.Parallel()
	n := daily(5)
	n.first = 3 // at noon of 2026-02-02

	if s := mustRead(t, n, statement.Period{}); s.Gap == nil || s.Gap.Height != 3 || !s.Start.Equal(n.times[3]) {
		t.Errorf("without a period: %+v", s)
	}
	if s := mustRead(t, n, statement.Period{Since: n.times[3]}); s.Gap != nil {
		t.Errorf("from block 3: %+v", s)
	}

	for _, c := range []struct {
		period   statement.Period
		firstDay string
	}{
		{statement.Period{Since: n.times[2]}, "2026-02-03"},
		{statement.Period{Until: n.times[3]}, "2026-02-03"},
		{statement.Period{Until: n.times[5]}, "2026-02-03"},
		{statement.Period{Since: n.times[2], Zone: time.FixedZone("", 12*3600)}, "2026-02-03"}, // it is midnight there
		{statement.Period{Since: n.times[2], Zone: time.FixedZone("", 13*3600)}, "2026-02-04"},
	} {
		_, err := n.read(c.period)
		unknown, isUnknown := errors.AsType[*statement.UnknownPeriodError](err)
		if !isUnknown || unknown.FirstDay() != c.firstDay {
			t.Fatalf("%+v: got %v, want the first day %s", c.period, err, c.firstDay)
		}

		day, _ := time.Parse(time.DateOnly, c.firstDay)
		mustRead(t, n, statement.Period{Since: day}.In(cmp.Or(c.period.Zone, time.UTC)))
	}
}

func TestPruningOfWhatWasReadIsAnError(t *testing.T) {
	t.Parallel()
	n := daily(4)
	n.beforePage = func() { n.first++ }

	if s, err := n.read(statement.Period{}); !errors.Is(err, statement.ErrPrunedMeanwhile) {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestTheSearchForARareAssetEndsAtTheLimitOfPages(t *testing.T) {
	t.Parallel()
	n := daily(5)
	r := n.reader()
	r.MaxPages = 2

	s, err := r.Read(t.Context(), alice, euro, statement.Period{})
	if err != nil || !s.Shortened || s.StartHeight != 4 || !s.Start.Equal(n.times[4]) {
		t.Errorf("got %+v, %v, want a statement from block 4", s, err)
	}
}

func TestTheLimitEndsAStatementBetweenTwoBlocks(t *testing.T) {
	t.Parallel()
	n := daily(5)
	r := n.reader()
	r.MaxEntries = 3

	s, err := r.Read(t.Context(), alice, "", statement.Period{})
	if err != nil || !s.Shortened || len(s.Rows) != 4 || !s.Start.Equal(n.times[4]) {
		t.Errorf("got %+v, %v", s, err)
	}
	_, err = r.Read(t.Context(), alice, "", statement.Period{Until: n.times[4]})
	if !errors.Is(err, statement.ErrTooLong) {
		t.Errorf("an earlier period: %v", err)
	}
}
