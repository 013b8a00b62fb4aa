package follower

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/service/health"
)

// Dashboards, alerts and docs/metrics.md are checked against this list.
func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	registry := newProgress(health.NewMonitor(slog.New(slog.DiscardHandler))).registry
	families, err := registry.Gather()
	must(t, err)

	var list strings.Builder
	var names []string
	for _, f := range families {
		if strings.HasPrefix(f.GetName(), "posnet_") {
			names = append(names, f.GetName())
			fmt.Fprintf(&list, "%s{} %s\n    %s\n", f.GetName(), strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}
	if problems, err := testutil.GatherAndLint(registry, names...); err != nil || len(problems) > 0 {
		t.Errorf("the metrics break conventions: %v %v", problems, err)
	}

	golden.Check(t, "testdata/metrics.golden", list.String())
}
