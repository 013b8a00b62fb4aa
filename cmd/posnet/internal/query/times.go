package query

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// addZoneFlag adds --time-zone, whose value [parseZone] reads.
func addZoneFlag(cmd *cobra.Command, name *string) {
	cmd.Flags().StringVar(name, "time-zone", "UTC", "the `zone` of days, months and times, such as Europe/Berlin")
	flagvalue.RefuseEmpty(cmd.Flags().Lookup("time-zone"), "use UTC")
}

func parseZone(name string) (*time.Location, error) {
	zone, err := statement.ParseZone(name)
	if err != nil {
		return nil, fmt.Errorf("--time-zone: %w", err)
	}
	return zone, nil
}

// parseTime reads a date, which means the start of that day in a zone, or a time with its offset; "" is the zero time.
func parseTime(s string, zone *time.Location) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}
	if day, err := time.Parse(time.DateOnly, s); err == nil {
		return statement.StartOfDay(day, zone), nil
	}

	t, err := time.Parse(time.RFC3339, s)
	if err != nil {
		return t, fmt.Errorf("%q is not a time: write it like 2026-12-24 or 2026-12-24T18:00:00Z", s)
	}
	return t, nil
}

// timeCell writes a time in the zone of a period, with an abbreviation that tells summer time from winter time.
func timeCell(p statement.Period, t time.Time) string {
	return p.Local(t).Format(time.DateTime + " MST")
}
