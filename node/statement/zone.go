package statement

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // the container image has no database of zones
)

// zoneName is the form of the names in the IANA database. It excludes other files that a system keeps beside them.
var zoneName = regexp.MustCompile(`^[A-Z][\w+-]*(/[A-Z][\w+-]*){0,2}$`)

//go:embed zones.txt
var zonesFile string

// zoneNames are the names of the IANA database, which package time cannot list.
var zoneNames = sync.OnceValue(func() []string {
	_, names, _ := strings.Cut(zonesFile, "\n") // the first line names the source
	return strings.Fields(names)
})

// Zones returns the names that a form offers: UTC, and those of places. The caller must not change them.
var Zones = sync.OnceValue(func() []string {
	place := regexp.MustCompile(`^(Africa|America|Antarctica|Asia|Atlantic|Australia|Europe|Indian|Pacific)/`)
	return slices.DeleteFunc(slices.Clone(zoneNames()), func(name string) bool { return name != "UTC" && !place.MatchString(name) })
})

// ParseZone reads the IANA name of a time zone, such as Europe/Berlin, in any case. An empty name is UTC. The name of the
// result is safe in a command and in a CSV file. "Local" is refused, because it means another zone on each machine.
func ParseZone(name string) (*time.Location, error) {
	if name == "" {
		return time.UTC, nil
	}

	if at := slices.IndexFunc(zoneNames(), func(known string) bool { return strings.EqualFold(known, name) }); at >= 0 {
		name = zoneNames()[at]
	}

	unknown := fmt.Errorf("%.64q is not a time zone: write it like Europe/Berlin, America/Los_Angeles or UTC", name)
	if name == "Local" || !zoneName.MatchString(name) {
		return nil, unknown
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, unknown
	}
	return zone, nil
}

// StartOfDay returns the first moment in a zone that has the same date as day has in its own. Where the clocks change at
// midnight, 00:00 may be skipped or occur twice, and [time.Date] does not define its choice.
func StartOfDay(day time.Time, zone *time.Location) time.Time {
	year, month, date := day.Date()
	midnight := time.Date(year, month, date, 0, 0, 0, 0, zone)
	lastChange, nextChange := midnight.ZoneBounds()
	if !sameDate(midnight, day) {
		return nextChange
	}

	beforeChange := lastChange.Add(-time.Second)
	if lastChange.IsZero() || !sameDate(beforeChange, day) {
		return midnight
	}
	_, offset := beforeChange.Zone()
	return time.Date(year, month, date, 0, 0, 0, 0, time.FixedZone("", offset)).In(zone)
}

// sameDate compares the dates that two times have in their own zones.
func sameDate(a, b time.Time) bool { return a.Year() == b.Year() && a.YearDay() == b.YearDay() }
