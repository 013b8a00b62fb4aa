package grafana

import (
	"slices"
	"strings"
	"testing"
)

// screenHeight is how many units of the grid, of 38 pixels each, a browser shows on a screen of 768 pixels.
const screenHeight = 13

func TestTheFirstScreenAnswersWhatUsersAskInTheirOrder(t *testing.T) {
	t.Parallel()
	questions := []struct {
		title   string
		metrics []string
	}{
		{"State", []string{"chain_height", "http_refusals_total", "http_tls_failures_total"}},
		{"Do payments go through?", []string{"transactions_final_total"}},
		{"How fast?", []string{"transaction_latency_seconds"}},
		{"Are clients refused?", []string{"http_refusals_total", "http_tls_failures_total", "mempool_rejected_total"}},
		{"May one more validator fail?", []string{"fault_tolerant"}},
		{"How long does the disk last?", []string{"disk_full_in_seconds"}},
		{"Backup", []string{"backup_lag_seconds"}},
		{"Exports", []string{"export_stuck", "export_lag_seconds", "operator_network_delivery_current"}},
		{"Webhooks", []string{"follow_stuck", "follow_lag_seconds", "operator_network_delivery_current"}},
		{"Desks", []string{"desk_stuck", "operator_network_desk_serving"}},
		{"The operator says", []string{"operator_network_condition"}},
		{"The certificate lasts", []string{"http_certificate_expiry_timestamp_seconds", "operator_network_certificate_expiry"}},
		{"Secrets of clients", []string{"operator_network_condition"}},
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
			queries.WriteString(exprOf(target))
		}
		for _, metric := range question.metrics {
			if !strings.Contains(queries.String(), "posnet_"+metric) {
				t.Errorf("%q does not read %s", question.title, metric)
			}
		}
	}
}
