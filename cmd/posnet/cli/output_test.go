package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestATimeHasItsDateUnlessItIsOfToday(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 2, 0, 30, 0, 0, time.UTC)
	for at, want := range map[time.Time]string{
		now.Add(-time.Minute):                "00:29:00.000 UTC",
		now.In(time.FixedZone("", -5*60*60)): "00:30:00.000 UTC",
		now.Add(-time.Hour):                  "2026-03-01 23:30:00.000 UTC",
		now.AddDate(-1, 0, 0):                "2025-03-02 00:30:00.000 UTC",
	} {
		if got := Clock(at, now); got != want {
			t.Errorf("%s: got %s, want %s", at, got, want)
		}
	}

	var table strings.Builder
	ShowBlocks(&table, []api.BlockSummary{{Time: api.TimeOf(now.AddDate(-6, 0, 0))}})
	if !strings.Contains(table.String(), "2020-03-02 00:30:00.000 UTC") {
		t.Errorf("an old block has no date:\n%s", &table)
	}
}
