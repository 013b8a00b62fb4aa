package grafana

// growth shows the ledger's state on the disks of the selected nodes.
func growth(p *page, selector string) {
	q := from(selector)
	p.row("What pruning cannot free")
	p.line(8,
		bounded(chart("Share of the disk that the state takes",
			"Of the volume, or of --disk-size. Enlarge all volumes above 50%: at 70% no room is left for old blocks.", "percentunit",
			series{"{{pod}}", q(`max by (pod) (posnet_state_bytes{$S} / (posnet_disk_limit_bytes{$S} > 0))`)}).
			Max(1), step{0.5, "red"}),
		chart("Size of the state", "With its tree. It rises in steps, and falls when a compaction removes replaced values.", "bytes",
			series{"{{pod}}", q(`max by (pod) (posnet_state_bytes{$S})`)}),
		chart("Records in the state", "Each account, holding and used ticket is a permanent record.", "short",
			series{"records", q(`max(posnet_state_records{$S})`)}),
	)
}
