package grafana

// Why a validator with a registration is not in the set, as a number for each pod and in words.
const outside = `0 * (max by (pod) (posnet_validator_outside{$S, reason="jailed"}) == 1) + 4
or 0 * (max by (pod) (posnet_validator_outside{$S, reason="barred"}) == 1) + 3
or 0 * (max by (pod) (posnet_validator_outside{$S, reason="absent"}) == 1) + 2
or 0 * (max by (pod) (posnet_validator_outside{$S, reason="stake"}) == 1) + 1
or 0 * max by (pod) (posnet_validator_outside{$S})`

var outsideWords = []word{
	{"0", "No", "transparent"}, {"1", "Too little stake", "blue"}, {"2", "Absent", "orange"}, {"3", "Barred", "orange"}, {"4", "Jailed", "red"},
}

// rewards is for who stakes, or looks for a validator to stake to.
func rewards(p *page) {
	q := from(oneNetwork)
	pos, year := unit("none", 2), unit("percentunit", 2)
	p.row("Stake and rewards")
	p.add(width, 8, lines("What staking to each validator brings",
		"One line a node, amounts in POS. A year: what its stakers would earn in a year, of their stake, if it went on as in the chosen range. "+
			"To collect: what they have earned and not taken. Kept out: a validator out of the set earns nothing; Absent ends by itself.",
		"pod",
		column{title: "Pod", label: "pod"},
		column{title: "Kept out", expr: q(outside), wide: 140, look: filled(outsideWords...)},
		column{title: "Staked to it", expr: q(`max by (pod) (posnet_validator_bonded_stake{$S}) / 1e6`), look: pos},
		column{title: "Stakers earned", expr: q(`max by (pod) (increase(posnet_validator_rewards_total{$S, to="stakers"}[$__range])) / 1e6`), look: pos},
		column{title: "Its commission", expr: q(`max by (pod) (increase(posnet_validator_rewards_total{$S, to="forger"}[$__range])) / 1e6`), look: pos},
		column{title: "A year", expr: q(`max by (pod) (rate(posnet_validator_rewards_total{$S, to="stakers"}[$__range]))
* 365 * 86400 / max by (pod) (posnet_validator_bonded_stake{$S} > 0)`), look: year},
		column{title: "To collect", expr: q(`max by (pod) (posnet_validator_rewards_due{$S}) / 1e6`), look: pos},
	))
	p.add(4, 4, number("Commission", "Share of what a block brings that its forger keeps. Its stakers get the rest.", "percentunit",
		series{"commission", q(`max(posnet_commission_ratio{$S})`)}).Decimals(1))
	p.add(4, 4, number("Least stake", "POS that a validator needs to be in the set. A decision can change it.", "none",
		series{"least", q(`max(posnet_min_stake{$S}) / 1e6`)}))
	p.add(4, 4, number("Leaves", "POS that left a validator and are not paid out yet. They earn nothing, and can still be punished.", "none",
		series{"leaves", q(`max(posnet_leaving_stake{$S}) / 1e6`)}))
	p.add(12, 4, number("Version of the protocol", "Known to all: the newest that every node here knows; nodes of other owners are not counted. Change at: the height from which nodes want the next one, "+
		"and 0 if none does. Nodes without it: those that would not go along, which should be 0 before that height.", "none",
		series{"now", q(`max(posnet_protocol_version{$S})`)},
		series{"known to all", q(`min(posnet_protocol_known_version{$S})`)},
		series{"change at", q(`max(posnet_protocol_upgrade_height{$S})`)},
		series{"nodes without it", q(`(count(up{$N} == 1) - count(posnet_protocol_upgrade_height{$S} > 0)) or 0 * max(up{$N})`)}).
		OverrideByName("nodes without it", limits("text", step{1, "orange"})))
}
