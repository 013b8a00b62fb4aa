package grafana

const diskFree = `min by (pod) (posnet_disk_free_bytes{$S} / (posnet_disk_size_bytes{$S} > 0))`

// storage shows what fills the disks of the selected nodes.
func storage(p *page, selector string) {
	q := from(selector)
	p.row("Storage")
	p.line(8,
		bounded(chart("Disk free", "Free space on the data volume. Below 64 MiB, a node stops signing. "+
			"Normal: above 20%. Enlarge all volumes before it reaches 10%.", "percentunit",
			series{"{{pod}}", q(diskFree)}).Max(1), step{0.1, "red"}),
		bounded(chart("Disk used by state", "Share of the volume, or of --disk-size, that pruning cannot free. "+
			"Normal: below 50%. Enlarge all volumes above that: at 70%, no room is left for old blocks.", "percentunit",
			series{"{{pod}}", q(`max by (pod) (posnet_state_bytes{$S} / (posnet_disk_limit_bytes{$S} > 0))`)}).
			Max(1), step{0.5, "red"}),
		chart("State records", "Each account, holding and used ticket is a permanent record. Normal: grows with use.", "short",
			series{"records", q(`max(posnet_state_records{$S})`)}),
	)
}
