package grafana

// ownerState is how much of each owner's stake is online, as the best informed node sees it.
const ownerState = `max by (owner) ((posnet_owner_online_stake{$S} > bool 0) + (posnet_owner_online_stake{$S} == bool posnet_owner_stake{$S}))`

var ownerWords = []word{{"0", "Offline", "red"}, {"1", "Degraded", "orange"}, {"2", "Online", "green"}}

func owners(p *page) {
	q := from(oneNetwork)
	const share = `max by (owner) (posnet_owner_stake{$S}) / on () group_left () max(posnet_total_stake{$S} > 0)`
	p.row("Owners")
	p.line(7,
		lines("Stake by owner", "By the unverified name that each node claims; no_owner is the rest. Empty if none claims one. "+
			"Normal: all are online, and each has less than a third of the stake, so that none can halt the chain.", "owner",
			column{title: "Owner", label: "owner"},
			column{title: "Stake", expr: q(share), look: unit("percentunit", 1)},
			column{title: "Status", expr: q(ownerState), look: filled(ownerWords...)},
		),
		history("Owner status history", "Normal: Online. Degraded: only some of the owner's validators vote, as during a restart.",
			ownerWords, series{"{{owner}}", q(ownerState)}),
	)
}
