package grafana

import (
	"slices"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
)

// screenHeight is how many units of the grid, of 38 pixels each, fit below Grafana's toolbars in 900 pixels.
const screenHeight = 19

func TestWhatIsBelowTheFirstScreenIsCollapsed(t *testing.T) {
	t.Parallel()
	for _, d := range boards(t) {
		for _, p := range d.Panels {
			if row := p.RowPanel; row != nil && (!row.Collapsed || len(row.Panels) == 0) {
				t.Errorf("%s: the row %s is open or empty", *d.Uid, *row.Title)
			}
			if panel := p.Panel; panel != nil && panel.GridPos.Y+panel.GridPos.H > screenHeight {
				t.Errorf("%s: %s needs scrolling", *d.Uid, *panel.Title)
			}
		}
	}
}

func TestTheFirstScreenAnswersWhatUsersAskInTheirOrder(t *testing.T) {
	t.Parallel()
	questions := []struct {
		title   string
		metrics []string
	}{
		{"Chain status", []string{"chain_height", "http_refusals_total", "http_tls_failures_total"}},
		{"Last block", []string{"last_block_timestamp_seconds"}},
		{"Validators offline", []string{"validators_offline"}},
		{"Fault tolerance", []string{"fault_tolerant"}},
		{"Disk full in", []string{"disk_full_in_seconds"}},
		{"Backup", []string{"backup_lag_seconds"}},
		{"Validators", []string{"validator_signing", "disk_free_bytes"}},
		{"Alerts", nil},
		{"Transactions", []string{"transactions_final_total", "mempool_transactions"}},
		{"Throughput", []string{"transactions_final_total"}},
		{"Finality p99", []string{"transaction_latency_seconds"}},
		{"Finality", []string{"transaction_latency_seconds"}},
		{"Clients and services", []string{
			"http_refusals_total", "http_tls_failures_total", "mempool_rejected_total",
			"export_stuck", "export_lag_seconds", "follow_stuck", "follow_lag_seconds", "operator_network_delivery_current",
			"desk_stuck", "operator_network_desk_serving", "operator_network_condition",
			"http_certificate_expiry_timestamp_seconds", "operator_network_certificate_expiry",
		}},
	}

	d, err := network()
	if err != nil {
		t.Fatal(err)
	}
	visible := slices.DeleteFunc(places(d), func(p place) bool { return p.Y+p.H > screenHeight })
	if len(visible) != len(questions) {
		t.Fatalf("the first screen has %v, want %d panels", visible, len(questions))
	}

	for i, question := range questions {
		if visible[i].name != question.title {
			t.Fatalf("panel %d is %q, want %q", i+1, visible[i].name, question.title)
		}
		var queries strings.Builder
		for _, target := range d.Panels[i].Panel.Targets {
			queries.WriteString(target.(prometheus.Dataquery).Expr)
		}
		for _, metric := range question.metrics {
			if !strings.Contains(queries.String(), "posnet_"+metric) {
				t.Errorf("%q does not read %s", question.title, metric)
			}
		}
	}
}
