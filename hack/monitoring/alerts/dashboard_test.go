package alerts

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// stateCase is a test for promtool, of a network whose nodes all answer and hear each other.
const stateCase = `
- interval: 15s
  input_series:
  - {series: 'up{namespace="shop",network="web"}', values: 1x20}
  - {series: 'posnet_total_stake{namespace="shop",network="web"}', values: 4x20}
  - {series: 'posnet_online_stake{namespace="shop",network="web"}', values: 4x20}
  - {series: 'posnet_chain_height{namespace="shop",network="web"}', values: %s}
  - {series: 'posnet_operator_network_condition{namespace="shop",name=%q,type="Degraded",reason=%q}', values: 1x20}
  promql_expr_test:
  - {eval_time: 5m, expr: %q, exp_samples: [{labels: '{}', value: %d}]}
`

func TestTheDashboardCallsNoSplitOrLostChainHealthy(t *testing.T) {
	t.Parallel()
	expr := networkQuery("Chain status")

	const idle, disagree, lost = 4, 6, 7
	text := []byte("tests:")
	for _, c := range []struct {
		heights, network, reason string
		want                     int
	}{
		{"1+1x20", "web", "NodesDisagree", disagree},
		{"0x20", "web", "ChainLost", lost},
		{"1+1x20", "web", "DiskNearlyFull", idle},
		{"1+1x20", "other", "NodesDisagree", idle},
	} {
		text = fmt.Appendf(text, stateCase, c.heights, c.network, c.reason, expr, c.want)
	}

	file := filepath.Join(t.TempDir(), "state.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	runPromtool(t, "test", "rules", file)
}

// backupCase is a test for promtool, with one series of the operator and one of the writer.
const backupCase = `
- interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{namespace="shop",name="web",type="BackedUp",reason=%q}', values: 0x5}
  - {series: '%s{namespace="shop",network="web",job="posnet-backup"}', values: 900x5}
  promql_expr_test:
  - {eval_time: 5m, expr: %q, exp_samples: [%s]}
`

func TestTheDashboardTellsAnAbsentWriterFromNoBackupAndFromANode(t *testing.T) {
	t.Parallel()
	text := []byte("tests:")
	for _, c := range []struct{ panel, reason, metric, want string }{
		{"Backup", "NotConfigured", "other", ""},
		{"Backup", "Failing", "other", "{value: 5}"},
		{"Backup", "NotYetKnown", "posnet_backup_height", "{value: 0}"},
		{"Backup", "Behind", "posnet_backup_lag_seconds", "{value: 2}"},
		{"Backup", "Gap", "posnet_backup_gap_blocks", "{value: 3}"},
		{"Backup", "BackedUp", "posnet_backup_warnings", "{value: 9}"},
		{"Validators", "BackedUp", "up", ""},
	} {
		text = fmt.Appendf(text, backupCase, c.reason, c.metric, networkQuery(c.panel), c.want)
	}

	file := filepath.Join(t.TempDir(), "backup.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	runPromtool(t, "test", "rules", file)
}
