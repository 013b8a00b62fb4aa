package datadog_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/monitoring/datadog"
)

const (
	root      = "../../.."
	directory = root + "/config/monitoring/datadog"
)

func files(t *testing.T) map[string][]byte {
	t.Helper()
	files, err := datadog.Files()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// A monitor whose metric is not sent shows No Data, unless it resolves then. One that pages must keep its state.
func TestMissingDataEndsNoPageAndNotifiesOnlyForTheOperator(t *testing.T) {
	t.Parallel()
	var monitors []struct {
		Name, Query string
		Priority    int
		Options     struct {
			OnMissingData string `json:"on_missing_data"`
			NotifyNoData  bool   `json:"notify_no_data"`
		}
	}
	if err := json.Unmarshal(files(t)["monitors.json"], &monitors); err != nil {
		t.Fatal(err)
	}

	optional := regexp.MustCompile(`posnet\.(operator_network_)?(export|follow|backup|delivery|desk|http|owner|peers_not_private)`)
	var notifying []string
	for _, m := range monitors {
		pages, resolves := m.Priority == 1, m.Options.OnMissingData == "resolve"
		if pages && (resolves || strings.Contains(m.Query, ".as_count()")) {
			t.Errorf("%s resolves when its source is gone", m.Name)
		}
		if !pages && !resolves && optional.MatchString(m.Query) {
			t.Errorf("%s stays in No Data: %s", m.Name, m.Query)
		}
		if m.Options.NotifyNoData {
			notifying = append(notifying, m.Name)
		}
	}
	if len(notifying) != 1 || notifying[0] != "posnet: The operator sends no data" {
		t.Errorf("missing data notifies through %q, want only the monitor of the operator", notifying)
	}
}

// Datadog evaluates a window that has only begun, unless the monitor's options prevent it.
func TestNoMonitorFiresEarlierThanItsTextSays(t *testing.T) {
	t.Parallel()
	type timing struct {
		Delay      int  `json:"new_group_delay"`
		FullWindow bool `json:"require_full_window"`
	}
	var monitors []struct {
		Name    string
		Options timing
	}
	if err := json.Unmarshal(files(t)["monitors.json"], &monitors); err != nil {
		t.Fatal(err)
	}
	timings := map[string]timing{}
	for _, m := range monitors {
		timings[m.Name] = m.Options
	}

	for name, want := range map[string]timing{
		"A restored network is still closed":        {4 * 3600, true},
		"An export or a webhook is not current":     {600, true},
		"The backup's writer is absent or failing":  {600, true},
		"A network is not ready":                    {600, true},
		"The verification of the backup is overdue": {24 * 3600, true},
		"The chain has no quorum":                   {300, true},
		"Clients are refused":                       {300, false},
		"Pods disagree about a block":               {0, false},
	} {
		if got, exists := timings["posnet: "+name]; !exists || got != want {
			t.Errorf("%s has %+v (exists: %t), want %+v", name, got, exists, want)
		}
	}
}

// A lag already measures how long the problem has lasted, so the window adds to the time that the text names.
func TestMonitorsOfALagWaitOnlyOneMoreMinute(t *testing.T) {
	t.Parallel()
	ofLags := regexp.MustCompile(`\(last_(\w+)\):\w+:posnet\.(\w+_lag_seconds)`)
	monitors := ofLags.FindAllStringSubmatch(string(files(t)["monitors.json"]), -1)
	if len(monitors) == 0 {
		t.Fatal("no monitor reads a lag")
	}
	for _, m := range monitors {
		if window, metric := m[1], m[2]; window != "1m" {
			t.Errorf("the monitor of %s waits for %s", metric, window)
		}
	}
}

func TestTablesDropAValueOneMinuteAfterItsSourceEnds(t *testing.T) {
	t.Parallel()
	dashboard := string(files(t)["dashboard.json"])
	tables, current := strings.Count(dashboard, `"query_table"`), strings.Count(dashboard, `"live_span": "1m"`)
	if tables == 0 || current != tables {
		t.Errorf("%d of %d tables cover one minute", current, tables)
	}
}

// Companions have the log source and the tags of nodes, and another container.
func TestTheLogsOfNodesLeaveOutCompanions(t *testing.T) {
	t.Parallel()
	stream := regexp.MustCompile(`(?s)"query(?:_string)?": "(source:[^"]*)".*?"title": "([^"]*)"`)
	for _, name := range []string{"dashboard.json", "logs.json"} {
		ofNodes := 0
		for _, found := range stream.FindAllStringSubmatch(string(files(t)[name]), -1) {
			if strings.HasSuffix(found[2], "of nodes") && strings.Contains(found[1], " kube_container_name:node") {
				ofNodes++
			}
		}
		if all := strings.Count(string(files(t)[name]), "errors of nodes"); ofNodes != all || all == 0 {
			t.Errorf("%s: %d of %d streams of nodes select their container", name, ofNodes, all)
		}
	}
}

// The headings of alerts are the names that Prometheus has for them, the others those of the page.
func TestMonitorsLeadToTheRunbook(t *testing.T) {
	t.Parallel()
	rules := read(t, "config/monitoring/prometheus/alerts.yaml")
	page := string(read(t, "docs/troubleshooting.md"))
	known := strings.ToLower(strings.ReplaceAll(string(rules), "- alert: ", "### ") + page)
	monitors := string(files(t)["monitors.json"]) + string(files(t)["export-monitor.json"])
	links := regexp.MustCompile(`troubleshooting\.md#(\w+)`).FindAllStringSubmatch(monitors, -1)
	if len(links) == 0 {
		t.Fatal("no monitor leads to the runbook")
	}
	for _, link := range links {
		if !strings.Contains(known, "### "+link[1]+"\n") {
			t.Errorf("no alert and no reason is called %s", link[1])
		}
	}
}
