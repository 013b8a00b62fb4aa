package statement

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"
)

// PeriodOf takes a period from the fields "from", "to" and "time-zone" of a page's form. Both days belong to the period,
// and an empty one is no limit. The field "month" of a link replaces both days. The result always has a zone.
func PeriodOf(form url.Values) (Period, error) {
	zone, err := ParseZone(strings.TrimSpace(form.Get("time-zone")))
	if err != nil {
		return Period{}, err
	}
	if month := form.Get("month"); month != "" {
		days, err := ParseMonth(month)
		return days.In(zone), err
	}

	first, firstErr := dayOf(form.Get("from"))
	last, lastErr := dayOf(form.Get("to"))
	days := Period{Since: first}
	switch err := cmp.Or(firstErr, lastErr); {
	case err != nil:
		return Period{}, err
	case last.IsZero():
	case last.Before(first):
		return Period{}, fmt.Errorf("the period begins after %s, its last day: exchange the two dates", last.Format(time.DateOnly))
	default:
		days.Until = last.AddDate(0, 0, 1)
	}
	return days.In(zone), nil
}

// dayOf returns the zero time for an empty field.
func dayOf(written string) (time.Time, error) {
	if written = strings.TrimSpace(written); written == "" {
		return time.Time{}, nil
	}
	day, err := time.Parse(time.DateOnly, written)
	if err != nil {
		return day, fmt.Errorf("%.64q is not a date: write it like 2027-01-31", written)
	}
	return day, nil
}

// FirstDay returns the field "from" of a period of whole days.
func (p Period) FirstDay() string {
	if p.Since.IsZero() {
		return ""
	}
	return p.Local(p.Since).Format(time.DateOnly)
}

// LastDay returns the field "to" of a period of whole days.
func (p Period) LastDay() string {
	if p.Until.IsZero() {
		return ""
	}
	return p.Local(p.Until.Add(-time.Millisecond)).Format(time.DateOnly)
}

// IsLimited reports whether the period has a beginning or an end.
func (p Period) IsLimited() bool { return !p.Since.IsZero() || !p.Until.IsZero() }

// Month returns the period in [MonthLayout] if it is exactly one month, and otherwise "".
func (p Period) Month() string {
	if month := MonthOf(p.Local(p.Since)); month.Since.Equal(p.Since) && month.Until.Equal(p.Until) {
		return month.Since.Format(MonthLayout)
	}
	return ""
}

// Name names a period of whole days in the name of a file: 2026-12, or 2026-01-01-to-2026-12-31.
func (p Period) Name() string {
	return cmp.Or(p.Month(), cmp.Or(p.FirstDay(), "start")+"-to-"+cmp.Or(p.LastDay(), "now"))
}
