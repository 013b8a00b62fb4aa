package datadog_test

import (
	"encoding/json"
	"strings"
	"testing"
)

// screenHeight is how many units of the grid, of about 100 pixels each, a laptop shows.
const screenHeight = 6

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
		"transactions_final", "transaction_latency_seconds",
		"code:401", "code:403", "code:426", "code:429", "http_tls_failures", "mempool_rejected",
		"fault_tolerant", "disk_full_in_seconds", "type:backedup", "component:export-", "component:webhook-",
		"desk_serving", "type:degraded", "http_certificate_remaining_seconds",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, answer); !found {
			t.Fatalf("the first screen lacks %s, or has it too early:\n%s", answer, all)
		}
	}
	if strings.Contains(all, "posnet.validator_") || strings.Contains(all, "posnet.owner_") {
		t.Errorf("staking or owners are on the first screen:\n%s", all)
	}
}
