package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
)

// firstScreen answers the first questions of the person on call. It fits into a window of 1,400 by 900 pixels.
func firstScreen(p *page) {
	p.add(5, 3, chainStatus())
	p.add(4, 3, lastBlock())
	p.add(4, 3, validatorsOffline())
	p.add(4, 3, faultTolerance())
	p.add(3, 3, diskForecast())
	p.add(4, 3, backupStatus())

	p.add(18, 7, nodeTable("Validators", oneNetwork))
	p.add(6, 7, activeAlerts())

	throughput(p)
	finality(p)

	p.add(width, 3, services())
}

// lastBlock takes the age at the time of the scrape, so that the scrape interval does not add to it.
func lastBlock() *stat.PanelBuilder {
	q := from(oneNetwork)
	const blockTime = `posnet_last_block_timestamp_seconds{$S}`
	return number("Last block",
		"The newest final block. Normal: at most 10 seconds old, or spec.params.maxIdle if you have changed it.", "locale",
		series{"Height", q(`max(posnet_chain_height{$S})`)},
		series{"Age", q(`clamp_min(ceil(min(timestamp(` + blockTime + `) - (` + blockTime + ` > 0))), 0)`)}).
		Orientation(common.VizOrientationVertical).Text(fontSize(20)).OverrideByName("Age", unit("s", 0))
}

// validatorsNotReady also counts a validator that has been down for so long that it has left the set.
const validatorsNotReady = `(max(posnet_operator_network_validators{` + ofNetwork + `})
  - max(posnet_operator_network_validators_ready{` + ofNetwork + `}))`

func validatorsOffline() *stat.PanelBuilder {
	return number("Validators offline",
		"Validators without recent votes, including those of other owners, or whose pod is not ready. Normal: 0.", "none",
		series{"Offline", validatorsNotReady + " > " + offlineValidators +
			"\nor " + absentValidators + " + " + offlineValidators + "\nor " + offlineValidators}).
		Thresholds(judged("green", step{1, "red"}))
}

func faultTolerance() *stat.PanelBuilder {
	return verdict("Fault tolerance",
		"Whether the chain survives the failure of any one more validator. Normal: One may fail, which needs at least four "+
			"validators. Otherwise, bring back those that are down before you restart another. "+
			"The operator's dashboard also considers shared machines.",
		from(oneNetwork)("0 * "+quorumLost+" + 2\nor max(posnet_fault_tolerant{$S}"+unlessOutdated+")"),
		word{"0", "None may fail", "orange"}, word{"1", "One may fail", "green"}, word{"2", "Exceeded", "red"},
	).ColorMode(common.BigValueColorModeValue)
}

// diskLasts is the shortest forecast of the nodes, up to a year. It is -1 while none has one.
const diskLasts = `clamp_max(min(posnet_disk_full_in_seconds{$S} >= 0), 365 * 86400) or max(posnet_disk_full_in_seconds{$S})`

func diskForecast() *stat.PanelBuilder {
	return number("Disk full in",
		"Time until the first disk is full, at the growth rate of the last six hours. While pruning frees space, only the "+
			"state's growth counts, and other programs' files on a shared disk never do. "+
			"A node measures for half an hour after it starts. Normal: more than two weeks.", "s",
		series{"Full in", from(oneNetwork)(diskLasts)}).
		Decimals(0).Thresholds(judged("red", step{3 * 86400, "orange"}, step{14 * 86400, "green"})).
		Mappings(words(word{"-1", "Measuring", grey}, word{"31536000", "> 1 year", "green"}))
}

const alertState = `0 * max by (alertname) (ALERTS{$S, alertstate="firing", severity="critical"}) + 2
or 0 * max by (alertname) (ALERTS{$S, alertstate="firing"}) + 1
or 0 * max by (alertname) (ALERTS{$S})`

// activeAlerts is never green, because a query cannot tell whether Prometheus has the rules.
func activeAlerts() *stat.PanelBuilder {
	return number("Alerts",
		"The network's alerts, if this Prometheus has loaded the rules. A pending alert fires if its cause lasts. "+
			"docs/troubleshooting.md has the runbooks. Normal: none.", "none",
		series{"{{alertname}}", from(oneNetwork)(alertState)}).
		Mappings(words(word{"0", "Pending", "yellow"}, word{"1", "Warning", "orange"}, word{"2", "Critical", "red"})).
		Thresholds(colours(grey)).NoValue("None active").TextMode(common.BigValueTextModeValueAndName).
		Orientation(common.VizOrientationHorizontal).JustifyMode(common.BigValueJustifyModeAuto).
		WideLayout(true).Text(fontSize(16))
}
