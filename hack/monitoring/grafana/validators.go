package grafana

import "strings"

// State of a node's validator, as a number for each pod and in words.
const state = `0 * (max by (pod) (posnet_node_stopped{$S}) == 1) + 5
or 0 * (max by (pod) (posnet_validator_jailed{$S}) == 1) + 4
or 0 * (max by (pod) (posnet_validator_active{$S} * posnet_validator_signing{$S}) == 1) + 3
or 0 * (max by (pod) (posnet_validator_active{$S}) == 1) + 2
or 0 * max by (pod) (posnet_validator_active{$S}) + 1
or 0 * max by (pod) (up{$N})`

var stateWords = []word{
	{"0", "Down", "red"}, {"1", "Follows", "blue"}, {"2", "Silent", "orange"},
	{"3", "Signs", "green"}, {"4", "Jailed", "red"}, {"5", "Stopped", "dark-red"},
}

// stateOrGone also has the pods that are no target now. A pod that does not start has no address, so Prometheus does not scrape it.
const stateOrGone = state + `
or 0 * max by (pod) (max_over_time(up{$N}[$__range])) - 1`

const stateMeans = "Signs: as it should be. Silent: in the set and not signing, as in its first seconds or with a full disk. " +
	"Follows: is not in the set, and Stake and rewards says why. Jailed: out of the set for its misdeeds, until the unbonding time is over. Stopped: refuses to sign until a person has seen to it. Down: does not answer."

// ownerState is how much of each owner's stake is online, as the best informed node sees it.
const ownerState = `max by (owner) ((posnet_owner_online_stake{$S} > bool 0) + (posnet_owner_online_stake{$S} == bool posnet_owner_stake{$S}))`

var ownerWords = []word{{"0", "Away", "red"}, {"1", "Partly", "orange"}, {"2", "Online", "green"}}

// The forger of each block is drawn by stake. Of N blocks a validator with the share p of the stake forges p, and luck takes it
// more than twice sqrt(p(1-p)/N) away in one of twenty cases. One point more is left for scrapes that are not of one moment.
const (
	blocks = `clamp_min(max(increase(posnet_consensus_finality_seconds_count{$S}[$__range])), 1)`
	stake  = `(max by (pod) (posnet_validator_stake{$S}) / on () group_left () max(posnet_total_stake{$S} > 0))`
	forged = `(max by (pod) (increase(posnet_blocks_forged_total{$S}[$__range])) / on () group_left () $blocks)`
	luck   = `(2 * sqrt($stake * (1 - $stake) / on () group_left () $blocks) + 0.01)`
)

// spell puts the terms above into a query.
func spell(query string) string {
	for _, term := range []struct{ name, means string }{{"$luck", luck}, {"$forged", forged}, {"$stake", stake}, {"$blocks", blocks}} {
		query = strings.ReplaceAll(query, term.name, term.means)
	}
	return query
}

func validators(p *page) {
	q := from(oneNetwork)
	share, count := unit("percentunit", 1), unit("none", 0)
	p.row("Validators")
	p.add(width, 9, lines("Validators that run here",
		"One line a node. A validator should forge its share of the stake; Least and Most are what luck explains in the chosen range. "+
			"Too few: it is often away or slow, and the others have more. Missed votes come with every restart; they should not grow otherwise. "+
			"Gone: the pod was here in the chosen range; it does not start, or was scaled away.",
		"pod",
		column{title: "Pod", label: "pod", look: leads("Look at this node",
			"/d/posnet-node?${datasource:queryparam}&${namespace:queryparam}&${network:queryparam}&var-pod=${__value.text}&${__url_time_range}")},
		column{title: "State", expr: q(stateOrGone), wide: 110, look: filled(append([]word{{"-1", "Gone", "orange"}}, stateWords...)...)},
		column{title: "Stake", expr: q(spell(`$stake`)), look: share},
		column{title: "Blocks forged", expr: q(spell(`$forged`)), look: share},
		column{title: "Least", expr: q(spell(`clamp_min($stake - $luck, 0)`)), look: share},
		column{title: "Most", expr: q(spell(`clamp_max($stake + $luck, 1)`)), look: share},
		column{title: "Luck?", expr: q(spell(`($forged > bool $stake + $luck) - ($forged < bool $stake - $luck)`)), wide: 110,
			look: filled(word{"-1", "Too few", "orange"}, word{"0", "As it should", "green"}, word{"1", "More", "blue"})},
		column{title: "Missed votes", expr: q(`max by (pod) (increase(posnet_votes_missed_total{$S}[$__range]))`),
			look: append(tinted(step{10, "orange"}), count...)},
		column{title: "Missed proposals", expr: q(`max by (pod) (increase(posnet_proposals_missed_total{$S}[$__range]))`),
			look: append(tinted(step{10, "orange"}), count...)},
		column{title: "Blocks behind", expr: q(behind), look: append(tinted(step{1, "orange"}, step{100, "red"}), count...)},
		column{title: "Version", expr: q(`max by (pod, version) (posnet_build_info{$S})`), label: "version"},
	))
	p.add(width/2, 7, lines("Owners", "Stake by the owner that each validator's node claims, wherever it runs. The chain does not check the name; "+
		"no_owner is the rest. An owner with a third of the stake can halt the chain. Empty if no validator claims an owner.",
		"owner",
		column{title: "Owner", label: "owner"},
		column{title: "Stake", expr: q(`max by (owner) (posnet_owner_stake{$S}) / on () group_left () max(posnet_total_stake{$S} > 0)`), look: share},
		column{title: "Now", expr: q(ownerState), look: filled(ownerWords...)},
	))
	p.add(width/2, 7, history("Owners over time", "Online: all validators of the owner vote. Partly: some do, as during a restart. Away: none does.",
		ownerWords, series{"{{owner}}", q(ownerState)}))
	p.add(width, 7, history("Validators over time", stateMeans, stateWords, series{"{{pod}}", q(state)}))
}

// behind compares with the highest node a minute ago, since nodes are not scraped at one moment.
const behind = `clamp_min(max(posnet_chain_height{$S} offset 1m) - on () group_right () max by (pod) (posnet_chain_height{$S}), 0)`
