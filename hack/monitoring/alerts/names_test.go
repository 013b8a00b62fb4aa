package alerts

import (
	"testing"

	"github.com/posnet/posnet/hack/monitoring/names"
)

func TestEveryMetricAndLabelExists(t *testing.T) {
	t.Parallel()
	known, err := names.Load(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range allRules(t) {
		if err := known.Check(r.Expr); err != nil {
			t.Errorf("%s: %v", r.Alert+r.Record, err)
		}
	}
}

// The dashboard of a network marks its alerts by that label, and Alertmanager routes by it.
func TestEveryAlertAboutANetworkHasItsLabel(t *testing.T) {
	t.Parallel()
	known, err := names.Load(root)
	if err != nil {
		t.Fatal(err)
	}
	for name, r := range load(t) {
		if name == "PosnetOperatorDown" || name == "PosnetOperatorFails" { // one operator serves many networks
			continue
		}
		if err := known.Check("max by (namespace, network) (" + r.Expr + ")"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
