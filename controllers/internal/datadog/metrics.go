package datadog

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

// standardMetrics is the allow-list of the openmetrics check, without the "posnet_" prefix and the "_total" of counters. Each name
// costs custom metrics, so it has only what the dashboard and monitors in config/monitoring/datadog use, which their tests check.
var standardMetrics = []string{
	"account_fees_left",
	"block_due",
	"blocks_forged",
	"catchup_lag_blocks",
	"chain_height",
	"consensus_equivocations",
	"consensus_finality_seconds",
	"consensus_round",
	"disk_free_bytes",
	"disk_full_in_seconds",
	"disk_limit_bytes",
	"disk_size_bytes",
	"fault_tolerant",
	"fsync_seconds",
	"http_certificate_remaining_seconds",
	"http_refusals",
	"http_tls_failures",
	"leaving_stake",
	"mempool_max_transactions",
	"mempool_rejected",
	"mempool_transactions",
	"node_stopped",
	"online_stake",
	"owner_online_stake",
	"owner_stake",
	"peers",
	"peers_not_private",
	"proposal_time_offset_seconds",
	"proposals_missed",
	"protocol_upgrade_height",
	"protocol_version",
	"state_bytes",
	"state_records",
	"total_stake",
	"transaction_latency_seconds",
	"transactions_final",
	"validator_active",
	"validator_bonded_stake",
	"validator_jailed",
	"validator_outside",
	"validator_rewards",
	"validator_rewards_due",
	"validator_signing",
	"validator_stake",
	"validators",
	"validators_offline",
	"votes_missed",
}

// distributions are the histograms among standardMetrics.
var distributions = []string{"consensus_finality_seconds", "fsync_seconds", "transaction_latency_seconds"}

// extraMetrics are the spec's, named as in standardMetrics. It omits series that are sent anyway: they would count twice.
func extraMetrics(d v1alpha1.DatadogSpec) (names []string) {
	if d.ExtraMetrics == nil {
		return nil
	}
	for _, name := range *d.ExtraMetrics {
		name = strings.TrimPrefix(name, "posnet_")
		name = strings.TrimSuffix(name, "_total")
		sent := slices.Contains(standardMetrics, name) && !slices.Contains(distributions, name)
		if !sent {
			names = append(names, name)
		}
	}
	return names
}
