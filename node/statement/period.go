package statement

import (
	"cmp"
	"fmt"
	"time"
)

const (
	// MonthLayout is how a month is written: 2026-03.
	MonthLayout = "2006-01"
	// OffsetLayout is RFC 3339 with milliseconds. In UTC, it is how the API writes a time.
	OffsetLayout = "2006-01-02T15:04:05.000Z07:00"
)

// Period is the time from Since to before Until. A zero time is no limit.
type Period struct {
	Since, Until time.Time
	// Zone decides where the days and months within the period begin, and how its times are shown. Nil is UTC.
	Zone *time.Location
}

// MonthOf returns the month in which t lies, in the zone of t.
func MonthOf(t time.Time) Period {
	first := time.Date(t.Year(), t.Month(), 1, 0, 0, 0, 0, time.UTC)
	return Period{Since: first, Until: first.AddDate(0, 1, 0)}.In(t.Location())
}

// ParseMonth reads a month of UTC in [MonthLayout]. [Period.In] moves it to another zone.
func ParseMonth(text string) (Period, error) {
	first, err := time.Parse(MonthLayout, text)
	if err != nil {
		return Period{}, fmt.Errorf("%q is not a month: write it like 2026-03", text)
	}
	return MonthOf(first), nil
}

// In returns the same days in another zone. The period must consist of whole days.
func (p Period) In(zone *time.Location) Period {
	moved := Period{Zone: zone}
	if !p.Since.IsZero() {
		moved.Since = StartOfDay(p.Since, zone)
	}
	if !p.Until.IsZero() {
		moved.Until = StartOfDay(p.Until, zone)
	}
	return moved
}

// EndsBy reports whether all of the period lies before t.
func (p Period) EndsBy(t time.Time) bool {
	return !p.Until.IsZero() && !p.Until.After(t)
}

// Local returns t in the period's zone.
func (p Period) Local(t time.Time) time.Time { return t.In(cmp.Or(p.Zone, time.UTC)) }

// ZoneName returns the name of the period's zone, or "" for UTC.
func (p Period) ZoneName() string {
	if p.Zone == nil || p.Zone == time.UTC {
		return ""
	}
	return p.Zone.String()
}

// SameDay reports whether two times have the same date in the period's zone.
func (p Period) SameDay(a, b time.Time) bool { return sameDate(p.Local(a), p.Local(b)) }
