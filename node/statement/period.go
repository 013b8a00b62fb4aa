package statement

import (
	"fmt"
	"time"
)

// MonthLayout is how a month is written: 2026-03.
const MonthLayout = "2006-01"

// Period is the time from Since to before Until. A zero time is no limit.
type Period struct {
	Since, Until time.Time
}

// MonthOf returns the month in which t lies.
func MonthOf(t time.Time) Period {
	year, month, _ := t.UTC().Date()
	first := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	return Period{Since: first, Until: first.AddDate(0, 1, 0)}
}

// ParseMonth reads a month in [MonthLayout].
func ParseMonth(text string) (Period, error) {
	first, err := time.Parse(MonthLayout, text)
	if err != nil {
		return Period{}, fmt.Errorf("%q is not a month: write it like 2026-03", text)
	}
	return MonthOf(first), nil
}

// EndsBy reports whether all of the period lies before t.
func (p Period) EndsBy(t time.Time) bool {
	return !p.Until.IsZero() && !p.Until.After(t)
}

// SameDay reports whether two times have the same date.
func SameDay(a, b time.Time) bool {
	const day = 24 * time.Hour
	return a.Truncate(day).Equal(b.Truncate(day))
}
