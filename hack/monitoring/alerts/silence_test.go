package alerts

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/rulefmt"
	"go.yaml.in/yaml/v3"
)

// state is the value of each series for a while. A+B begins at A and grows by B a minute, and "" is no series.
type state map[string]string

func (s state) with(changes state) state {
	out := maps.Clone(s)
	maps.Copy(out, changes)
	return out
}

// without omits the series that contain any of the texts.
func (s state) without(texts ...string) state {
	out := maps.Clone(s)
	for _, text := range texts {
		maps.DeleteFunc(out, func(series, _ string) bool { return strings.Contains(series, text) })
	}
	return out
}

func (s state) withoutNodes() state    { return s.without("NODE", "PEER") }
func (s state) withoutOperator() state { return s.without("operator", "CONDITION", "DECLARED") }

const (
	operatorUp    = `up{job="posnet-operator",namespace="posnet-system"}`
	otherOperator = `up{job="posnet-operator",namespace="team-b",pod="other"}`
	declared      = `posnet_operator_network_validators{namespace="shop",name="web"}`
	available     = `CONDITION{type="Available",reason="QuorumOnline"}`
	noNodeAnswers = `CONDITION{type="Available",reason="NotYetKnown"}`
)

var healthyNetwork = state{
	operatorUp: "1", declared: "2", available: "1", `DECLARED{pod="web-0"}`: "1", `DECLARED{pod="web-1"}`: "1",
	"up{NODE}": "1", "posnet_total_stake{NODE}": "4", "posnet_online_stake{NODE}": "4",
	"posnet_chain_height{NODE}": "9+1", "posnet_disk_free_bytes{NODE}": "1e9",
	"up{PEER}": "1", "posnet_disk_free_bytes{PEER}": "1e9",
	"posnet_disk_size_bytes{NODE}": "1e9", "posnet_disk_size_bytes{PEER}": "1e9",
}

// incidents has a state that fires each critical alert.
var incidents = map[string]state{
	"PosnetNetworkDown": healthyNetwork.withoutNodes().
		with(state{"up{NODE}": "0", available: "", noNodeAnswers: "0"}),
	"PosnetNoQuorum": healthyNetwork.with(state{"posnet_online_stake{NODE}": "2"}),
	"PosnetChainHalted": healthyNetwork.with(state{
		"posnet_chain_height{NODE}": "7", "posnet_block_due{NODE}": "1", "posnet_validator_active{NODE}": "1",
	}),
	"PosnetDisksFull": healthyNetwork.with(state{
		"posnet_disk_free_bytes{PEER}": "1", "posnet_validator_stake{PEER}": "2",
	}),
	"PosnetCertificateExpired": healthyNetwork.
		with(state{authorityExpiry: "1", "posnet_http_certificate_expiry_timestamp_seconds{NODE}": "1e9"}),
	"PosnetNodesDisagree": healthyNetwork.with(state{`CONDITION{type="Degraded",reason="NodesDisagree"}`: "1"}),
	"PosnetChainLost":     healthyNetwork.with(state{`CONDITION{type="Degraded",reason="ChainLost"}`: "1"}),
	"PosnetNoAPI":         healthyNetwork.with(state{`CONDITION{type="Ready",reason="NoAPI"}`: "0"}),
}

// phase is for how many minutes each state of a story lasts. That is longer than any critical alert waits.
const phase = 10

// story is the input of promtool for one cluster that goes through the states. Then all its series end.
func story(cluster string, states ...state) (input []any) {
	all := state{}
	for _, s := range states {
		maps.Copy(all, s)
	}
	for series := range all {
		var values strings.Builder
		for _, s := range states {
			if s[series] == "" {
				fmt.Fprintf(&values, "stale _x%d ", phase-1)
			} else {
				fmt.Fprintf(&values, "%sx%d ", s[series], phase-1)
			}
		}
		name := strings.Replace(targets.Replace(series), "{", fmt.Sprintf("{cluster=%q,", cluster), 1)
		input = append(input, map[string]any{"series": name, "values": values.String() + "stale"})
	}
	return input
}

// at expects that a query gives these samples in a minute.
func at(minute int, query string, samples ...any) any {
	return map[string]any{"eval_time": fmt.Sprintf("%dm", minute), "expr": query, "exp_samples": samples}
}

// firesThroughout expects that an alert fires in every minute after the first, up to the last.
func firesThroughout(alert, cluster string, first, last int) any {
	const count = `sum(count_over_time(ALERTS{alertname=%q,cluster=%q,alertstate="firing"}[%ds]))`
	return at(last, fmt.Sprintf(count, alert, cluster, (last-first)*60-1), map[string]any{"value": last - first})
}

// checkStories evaluates the rules once a minute. It omits the warnings, which would take most of the time.
func checkStories(t *testing.T, input, checks []any) {
	t.Helper()
	kept := slices.DeleteFunc(allRules(t), func(r rulefmt.Rule) bool { return r.Labels["severity"] == "warning" })
	text, err := yaml.Marshal(rulefmt.RuleGroups{Groups: []rulefmt.RuleGroup{{Name: "critical", Rules: kept}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "rules.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	runTests(t, []any{map[string]any{"interval": "1m", "input_series": input, "promql_expr_test": checks}}, file)
}

func TestEveryCriticalAlertHasAnIncident(t *testing.T) {
	t.Parallel()
	for name, r := range load(t) {
		if r.Labels["severity"] == "critical" && incidents[name] == nil {
			t.Errorf("add %s to incidents, so that it is tested with its source gone", name)
		}
	}
}

func TestNoCriticalAlertEndsBecauseThingsGetWorse(t *testing.T) {
	t.Parallel()
	var input, checks []any
	for alert, incident := range incidents {
		for name, worse := range map[string]state{
			"one pod is gone":       incident.without("PEER").with(state{"posnet_online_stake{NODE}": "2"}),
			"all pods are gone":     incident.withoutNodes().without("CONDITION").with(state{noNodeAnswers: "0"}),
			"the operator is gone":  incident.withoutOperator(),
			"nothing answers":       {operatorUp: "0", "up{NODE}": "0"},
			"only another operator": {otherOperator: "1"},
			"only a standby": {
				operatorUp: "1", `leader_election_master_status{job="posnet-operator",namespace="posnet-system"}`: "0",
			},
		} {
			cluster := alert + ", " + name
			input = append(input, story(cluster, incident, worse)...)
			checks = append(checks, firesThroughout(alert, cluster, phase-1, 3*phase))
		}
	}
	checkStories(t, input, checks)
}

func TestNoCriticalAlertEndsBecauseNodesHaveRestarted(t *testing.T) {
	t.Parallel()
	const disksFull, tooNew = "PosnetDisksFull", "too new for a forecast"
	input := story(tooNew, incidents[disksFull], healthyNetwork.with(state{"posnet_disk_free_bytes{PEER}": "1e8"}))
	checks := []any{firesThroughout(disksFull, tooNew, phase-1, 2*phase)}

	// A node that cannot open its database is up, and all its gauges are 0.
	for _, alert := range []string{disksFull, "PosnetNoQuorum", "PosnetChainHalted"} {
		waiting := state{}
		for series := range incidents[alert].withoutOperator().without("up{") {
			waiting[series] = "0"
		}
		input = append(input, story(alert, incidents[alert], incidents[alert].with(waiting))...)
		checks = append(checks, firesThroughout(alert, alert, phase-1, 2*phase))
	}
	checkStories(t, input, checks)
}

func TestCriticalAlertsLastAllNightWhenEverythingIsGone(t *testing.T) {
	t.Parallel()
	const morning = 12 * 60
	input := story("was healthy", healthyNetwork)
	checks := []any{firesThroughout("PosnetNetworkDown", "was healthy", phase+2, morning)}
	for alert, incident := range incidents {
		input = append(input, story(alert, incident)...)
		checks = append(checks, firesThroughout(alert, alert, phase-1, morning))
	}
	checkStories(t, input, checks)
}

func TestARepairedStoppedOrDeletedNetworkPagesNoOne(t *testing.T) {
	t.Parallel()
	gone, deleted := state{}, state{operatorUp: "1"}
	stopped := deleted.with(state{declared: "0", `CONDITION{type="Available",reason="Stopped"}`: "0"})

	// The operator is gone after each story.
	input := slices.Concat(
		story("quiet: deleted", healthyNetwork, deleted),
		story("quiet: stopped", healthyNetwork, stopped),
		story("quiet: nodes are not scraped", healthyNetwork.withoutNodes()),
	)
	for alert, incident := range incidents {
		input = slices.Concat(input,
			story(alert+", deleted", incident, deleted),
			story(alert+", stopped", incident, stopped),
			story(alert+", deleted in the outage", incident, gone, deleted),
			story(alert+", repaired", incident, gone, healthyNetwork, deleted),
		)
	}
	checkStories(t, input, []any{
		at(5*phase, `count_over_time(ALERTS{cluster=~"quiet.*"}[1h])`),
		at(5*phase, fmt.Sprintf(`count_over_time(ALERTS[%dm])`, 3*phase-3)),
	})
}
