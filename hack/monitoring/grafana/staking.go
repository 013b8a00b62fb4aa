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

func staking(p *page) {
	q := from(oneNetwork)
	pos := unit("suffix:POS", 4)
	earned := func(by string) string {
		return q(`max by (pod) (increase(posnet_validator_rewards_total{$S, to="` + by + `"}[$__range])) / 1e6` + whilePodUp)
	}

	p.row("Staking and protocol")
	p.add(width, 7, lines("Staking",
		"Rewards and commission cover the time range, and APR extrapolates it to a year. A validator earns nothing while it is "+
			"excluded from the set; an absent one needs a running node and new blocks to return. Normal: none is excluded.",
		"pod",
		column{title: "Pod", label: "pod"},
		column{title: "Excluded", expr: q(outside), wide: 140, look: filled(outsideWords...)},
		column{title: "Bonded stake", expr: q(`max by (pod) (posnet_validator_bonded_stake{$S}) / 1e6`), look: pos},
		column{title: "Staker rewards", expr: earned("stakers"), look: pos},
		column{title: "Commission", expr: earned("forger"), look: pos},
		column{title: "APR", expr: q(`max by (pod) (rate(posnet_validator_rewards_total{$S, to="stakers"}[$__range]))
* 365 * 86400 / max by (pod) (posnet_validator_bonded_stake{$S} > 0)`), look: unit("percentunit", 2)},
		column{title: "Unclaimed rewards", expr: q(`max by (pod) (posnet_validator_rewards_due{$S}) / 1e6`), look: pos},
	))
	p.add(width, 3, number("Protocol version",
		"Supported: the newest version that all scraped nodes know. Upgrade height: where nodes vote to switch, or 0. "+
			"Normal: no node lacks a scheduled upgrade.", "none",
		series{"Current", q(`max(posnet_protocol_version{$S})`)},
		series{"Supported", q(`min(posnet_protocol_known_version{$S})`)},
		series{"Upgrade height", q(`max(posnet_protocol_upgrade_height{$S})`)},
		series{"Nodes without the upgrade", q(`(count(up{$N} == 1) - count(posnet_protocol_upgrade_height{$S} > 0))
or 0 * max(up{$N} == 1)`)}).
		OverrideByName("Nodes without the upgrade", limits("text", step{1, "orange"})))
}
