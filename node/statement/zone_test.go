package statement_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

func mustZone(t *testing.T, name string) *time.Location {
	t.Helper()
	zone, err := statement.ParseZone(name)
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

// The clocks skip or repeat midnight in Asuncion, Havana, Beirut, Amman and the Azores.
func TestADayBeginsWithTheFirstMomentOfItsDate(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"UTC", "Europe/Berlin", "America/Asuncion", "America/Havana", "Asia/Beirut", "Asia/Amman", "Atlantic/Azores",
		"Pacific/Kiritimati", "Australia/Lord_Howe",
	} {
		zone := mustZone(t, name)
		for day := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC); day.Year() < 2028; day = day.AddDate(0, 0, 1) {
			start, date := statement.StartOfDay(day, zone), day.Format(time.DateOnly)
			if start.Format(time.DateOnly) != date || start.Add(-time.Millisecond).Format(time.DateOnly) == date {
				t.Fatalf("in %s, %s begins at %s", name, date, start)
			}
		}
	}
}

func TestTheMonthsOfAZoneFollowEachOtherAndHaveOnlyTheirOwnDates(t *testing.T) {
	t.Parallel()
	n := newNode()
	for range 2 * 366 {
		n.forge(11*time.Hour+47*time.Minute, entry(api.EntryReceived, 7))
	}

	for _, name := range []string{"Europe/Berlin", "America/Los_Angeles", "America/Havana", "Pacific/Auckland"} {
		zone := mustZone(t, name)
		balance := api.SignedUnits(firstBalance)
		for _, month := range mustRead(t, n, statement.Period{Zone: zone}).Months {
			period, err := statement.ParseMonth(month.Name)
			if err != nil {
				t.Fatal(err)
			}
			s := mustRead(t, n, period.In(zone))
			if len(s.Months) != 1 || s.Opening != balance || s.Closing != month.Closing {
				t.Fatalf("%s in %s goes from %d to %d, want %d to %d", month.Name, name, s.Opening, s.Closing, balance, month.Closing)
			}
			balance = s.Closing

			var file strings.Builder
			if err := s.Write(&file, statement.CSV, nil); err != nil {
				t.Fatal(err)
			}
			lines := slices.Collect(strings.Lines(file.String()))
			isOfAnotherMonth := func(line string) bool { return !strings.HasPrefix(line, month.Name) }
			if !strings.Contains(lines[0], "time ("+name+")") || slices.ContainsFunc(lines[1:], isOfAnotherMonth) {
				t.Fatalf("the CSV of %s in %s is\n%s", month.Name, name, &file)
			}
		}
	}
}

func TestForgedBlocksAreOneRowForEachDayOfTheZone(t *testing.T) {
	t.Parallel()
	n := newNode()
	n.forge(34*time.Hour+30*time.Minute, entry(api.EntryForged, 1)) // 31 January, 23:30 in Berlin
	n.forge(time.Hour, entry(api.EntryForged, 1))
	n.forge(time.Hour, entry(api.EntryForged, 1))

	s := mustRead(t, n, statement.Period{Zone: mustZone(t, "Europe/Berlin")})
	if len(s.Months) != 2 || s.Rows[0].Blocks != 1 || s.Rows[1].Blocks != 2 {
		t.Fatalf("got %+v, want one block in January and two in February", s.Months)
	}
	if got, want := s.Rows[1].LocalTime, "2026-02-01T01:30:00.000+01:00"; got != want {
		t.Errorf("the local time is %s, want %s", got, want)
	}
}

func FuzzParseZone(f *testing.F) {
	for _, name := range []string{"", "Etc/GMT+1", "Local", "localtime", "Berlin", "Europe", "+01:00", "Europe//Berlin"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		zone, err := statement.ParseZone(name)
		if err != nil && !strings.Contains(err.Error(), "is not a time zone: write it like Europe/Berlin") {
			t.Errorf("%q: the error is %q", name, err)
		}
		if err == nil && (zone == time.Local || strings.ContainsAny(zone.String(), " \"',.:;$")) {
			t.Errorf("%q is accepted", name)
		}
	})
}
