package datadog_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// screenHeight is how many units of the grid, of about 100 pixels each, fit below the toolbars in 900 pixels.
const screenHeight = 7

func TestTheFirstScreenAnswersWhatUsersAskInTheirOrder(t *testing.T) {
	t.Parallel()
	var dashboard struct {
		Widgets []struct {
			Definition any
			Layout     struct{ Y, Height int }
		}
	}
	if err := json.Unmarshal(files(t)["dashboard.json"], &dashboard); err != nil {
		t.Fatal(err)
	}
	var visible []string
	for _, w := range dashboard.Widgets {
		if w.Layout.Y+w.Layout.Height <= screenHeight {
			visible = append(visible, queries(w.Definition)...)
		}
	}

	all := strings.Join(visible, "\n")
	rest := all
	for _, answer := range []string{
		"operator_network_ready", "online_stake", "validators_offline", "fault_tolerant", "disk_full_in_seconds", "type:backedup",
		"validator_signing", "pod_name", "chain_height", "transactions_final", "transaction_latency_seconds",
		"http_refusals", "http_tls_failures", "mempool_rejected", "delivery_current", "desk_serving",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, answer); !found {
			t.Fatalf("the first screen lacks %s, or has it too early:\n%s", answer, all)
		}
	}
	if regexp.MustCompile(`posnet\.(owner_|validator_(stake|bonded|rewards|outside))`).MatchString(all) {
		t.Errorf("staking or owners are on the first screen:\n%s", all)
	}
}
