package datadog_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
)

type monitor struct{ Name, Query, Message string }

func allMonitors(t *testing.T) (all []monitor) {
	t.Helper()
	if err := json.Unmarshal(files(t)["monitors.json"], &all); err != nil {
		t.Fatal(err)
	}
	return all
}

// An alert and its monitor have the same runbook.
func TestEveryAlertHasAMonitorOrTheManualSaysWhyNot(t *testing.T) {
	t.Parallel()
	monitors := allMonitors(t)
	rules := string(read(t, "config/monitoring/prometheus/alerts.yaml"))
	var without []string
	for _, alert := range regexp.MustCompile(`(?s)- alert: (\w+).*?runbook: (\S+)`).FindAllStringSubmatch(rules, -1) {
		if !slices.ContainsFunc(monitors, func(m monitor) bool { return strings.Contains(m.Message, alert[2]+" ") }) {
			without = append(without, alert[1])
		}
	}

	var explained []string
	rows := regexp.MustCompile("(?m)^\\| `(Posnet\\w+)` \\| .+ \\| (.+) \\|$")
	for _, row := range rows.FindAllStringSubmatch(string(read(t, "docs/monitoring.md")), -1) {
		explained = append(explained, row[1])
		if !slices.ContainsFunc(monitors, func(m monitor) bool { return m.Name == "posnet: "+row[2] }) {
			t.Errorf("the manual replaces %s with %q, which is no monitor", row[1], row[2])
		}
	}

	slices.Sort(without)
	slices.Sort(explained)
	if len(without) == 0 || !slices.Equal(without, explained) {
		t.Errorf("these alerts have no monitor: %v\nand docs/monitoring.md explains: %v", without, explained)
	}
}
