package grafana

import "github.com/grafana/grafana-foundation-sdk/go/stat"

// degraded selects the condition Degraded of the chosen network.
const degraded = ofNetwork + `, type="Degraded"`

// chainState is the status of a network, as a number. The first line that is true counts; the others have no value then, or the same
// labels. A height that stands is a halt only if work has waited all the time. The alert knows that sooner, and who comes from it
// should not read that all is well. What was two minutes ago counts only while a node answers.
// Without any pod there is no "up" either, and the alert has it from the operator.
// Only the operator knows that a chain is split or lost: the nodes look alive or idle then.
// Empty blocks continue while clients are refused, so refusals come before the height. Their alerts also see rare ones.
// One client with a wrong token or CA can cause them, so they are never red. Rejected transactions have their own tile.
var chainState = `0 * max(posnet_operator_network_condition{` + degraded + `, reason="NodesDisagree"} == 1) + 6
or 0 * max(posnet_operator_network_condition{` + degraded + `, reason="ChainLost"} == 1) + 7
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 12
or 0 * (max(posnet_total_stake{$S}) == 0) + 5
or 0 * ` + quorumLost + ` + 1
or 0 * max(ALERTS{alertname="PosnetChainHalted", alertstate="firing", $S}) + 2
or 0 * (max(min_over_time(posnet_block_due{$S}[2m])) == 1 and max(posnet_chain_height{$S}) unless ` + rising + `) + 2
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Ready", reason="NoAPI"}) + 11
or 0 * (` + certificateExpiry + ` <= time()) + 10
or 0 * ((` + repeated(refusedRequests, failedHandshakes) + ` or ` + refusalAlerts + `)
  and max(increase(posnet_transactions_final_total{$S}[2m])) == 0 and max(posnet_chain_height{$S})) + 8
or 0 * ((` + repeated(refusedRequests, failedHandshakes) + ` or ` + refusalAlerts + `) and max(posnet_chain_height{$S})) + 9
or 0 * ((` + validatorMissing + `
  or min(max by (pod) (up{$N})) == 0 or max(posnet_node_stopped{$S}) == 1) and max(posnet_chain_height{$S})) + 13
or 0 * (max(increase(posnet_transactions_final_total{$S}[2m])) > 0 and max(posnet_chain_height{$S})) + 3
or 0 * max(posnet_chain_height{$S}) + 4
or 0 * max(up{$N})
or 0 * max(ALERTS{alertname="PosnetNetworkDown", alertstate="firing", $S})`

const (
	rising        = `max(max_over_time(posnet_chain_height{$S}[2m])) > max(min_over_time(posnet_chain_height{$S}[2m]))`
	refusalAlerts = `max(ALERTS{alertname=~"PosnetClientsRefused|PosnetHandshakesFail", alertstate="firing", $S})`
)

// unlessOutdated leaves out the nodes that are behind another one: they may take a validator for online that is behind too.
const unlessOutdated = ` unless posnet:outdated_view{` + oneNetwork + `}`

// quorumLost has a value while even the best informed node sees two thirds of the stake or less.
const quorumLost = `(max(posnet_online_stake{$S}` + unlessOutdated + `) <= 2/3 * max(posnet_total_stake{$S} > 0))`

// offlineValidators is the count of the best informed node. A node that still waits for the genesis knows of none.
const offlineValidators = `min(posnet_validators_offline{` + oneNetwork + `} and posnet_total_stake{` + oneNetwork + `} > 0` +
	unlessOutdated + `)`

// absentValidators have left the set, and may be those of other owners.
const absentValidators = `max(posnet_operator_network_validators_absent{` + ofNetwork + `})`

// validatorMissing has a value while a validator does not vote. One that stays away leaves the set, and then only the
// operator misses it.
const validatorMissing = `(` + offlineValidators + ` > 0
  or ` + absentValidators + ` > 0
  or max(posnet_operator_network_validators_ready{` + ofNetwork + `})
    < max(posnet_operator_network_validators{` + ofNetwork + `}))`

func chainStatus() *stat.PanelBuilder {
	return verdict("Chain status", `Normal: Healthy, or Idle after two minutes without a transaction.

- Degraded: the chain runs, but a node is down or a validator does not vote.
- No quorum: a third of the stake or more is offline, or cut off from these nodes.
- Halted: a block is due, and none is produced.
- Down: no node answers.
- No API: no pod is ready.
- Clients refused: requests fail, and no transaction is finalized. Some clients refused: others succeed.
- Nodes disagree: pods have different blocks at the same height.
- Chain lost: too many volumes are lost.`,
		from(oneNetwork)(chainState),
		word{"0", "Down", "red"}, word{"1", "No quorum", "red"}, word{"2", "Halted", "red"},
		word{"3", "Healthy", "green"}, word{"4", "Idle", "green"}, word{"5", "No genesis yet", "blue"},
		word{"6", "Nodes disagree", "red"}, word{"7", "Chain lost", "red"},
		word{"8", "Clients refused", "orange"}, word{"9", "Some clients refused", "orange"},
		word{"10", "Certificate expired", "red"}, word{"11", "No API", "red"}, word{"12", "Stopped", "blue"},
		word{"13", "Degraded", "orange"},
	).Text(fontSize(26))
}
