package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/statement"
)

// periodOf reads the fields "from", "to" and "time-zone" of the history and the statement. Both days belong to the
// period, and an empty one is no limit. The result always has a zone.
func periodOf(form url.Values) (statement.Period, error) {
	first, firstErr := dayOf(form.Get("from"))
	last, lastErr := dayOf(form.Get("to"))
	zone, zoneErr := statement.ParseZone(strings.TrimSpace(form.Get("time-zone")))
	if err := cmp.Or(firstErr, lastErr, zoneErr); err != nil {
		return statement.Period{}, badPeriod(err)
	}

	days := statement.Period{Since: first}
	if last.IsZero() {
		return days.In(zone), nil
	}
	if last.Before(first) {
		return days, badPeriod(fmt.Errorf("the period begins after %s, its last day: exchange the two dates", last.Format(time.DateOnly)))
	}
	days.Until = last.AddDate(0, 0, 1)
	return days.In(zone), nil
}

func badPeriod(err error) error {
	return &deskapi.Error{Status: http.StatusUnprocessableEntity, Message: err.Error()}
}

// dayOf returns the zero time for an empty field.
func dayOf(written string) (time.Time, error) {
	if written = strings.TrimSpace(written); written == "" {
		return time.Time{}, nil
	}
	day, err := time.Parse(time.DateOnly, written)
	if err != nil {
		return day, fmt.Errorf("%q is not a date: write it like 2027-01-31", written)
	}
	return day, nil
}

// daysOf returns the first and the last day of a period as a form has them. An open end is "".
func daysOf(p statement.Period) (from, to string) {
	if !p.Since.IsZero() {
		from = p.Local(p.Since).Format(time.DateOnly)
	}
	if !p.Until.IsZero() {
		to = p.Local(p.Until.Add(-time.Millisecond)).Format(time.DateOnly)
	}
	return from, to
}

// expandMonth replaces the days of a form with those of its field "month", if it has one. Saved links to statements do.
func expandMonth(form url.Values) error {
	if !form.Has("month") {
		return nil
	}
	month, err := statement.ParseMonth(form.Get("month"))
	if err != nil {
		return badPeriod(err)
	}

	from, to := daysOf(month)
	form.Set("from", from)
	form.Set("to", to)
	return nil
}

// periodName names a period in the name of a file: 2026-12, or 2026-01-01-to-2026-12-31.
func periodName(p statement.Period) string {
	from, to := daysOf(p)
	if month := statement.MonthOf(p.Local(p.Since)); month.Since.Equal(p.Since) && month.Until.Equal(p.Until) {
		return month.Since.Format(statement.MonthLayout)
	}
	return cmp.Or(from, "start") + "-to-" + cmp.Or(to, "now")
}
