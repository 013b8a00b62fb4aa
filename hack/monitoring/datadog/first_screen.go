package datadog

// Limits of healthy books and certificates, in seconds.
const (
	maxDeliveryLag     = 5 * 60
	minCertificateLife = 7 * day
	day                = 24 * 60 * 60
)

// ofNetworks is a series with a line or a row for each network.
func ofNetworks(name, expression string, formats ...object) series {
	return series{name: name, expression: expression, by: eachNetwork, formats: formats}
}

// tagged restricts a series to those with more tags.
func (s series) tagged(tags string) series {
	s.scope = chosen + "," + tags
	return s
}

// recent is a table of the last five minutes. Over a longer time, a program that has ended would keep its last value.
func recent(width int, title string, columns ...series) widget {
	return table(width, 2, title, columns...).with("time", object{"live_span": "5m"}).with("has_search_bar", "never")
}

// firstScreen has what the users of a network feel. It fits on a laptop without scrolling.
func firstScreen() []widget {
	return []widget{payments(), reserves(), copies(), reasons(), certificate()}
}

func payments() widget {
	slow := []object{red(">", 5), yellow(">", 1), green("<=", 1)}
	refused := []object{red(">=", 3), green("<", 1)} // a single 401 is normal after a token has changed
	status := func(name, code string) series {
		return ofNetworks(name, "sum:http_refusals.count", refused...).tagged("code:" + code)
	}
	return recent(12, "Do payments go through, how fast, and are clients refused? Last 5 minutes",
		ofNetworks("quorum and API are up", "min:operator_network_ready", red("<", 1)),
		ofNetworks("payments final", "max:transactions_final.count"),
		ofNetworks("seconds to final, p50", "p50:transaction_latency_seconds", slow...),
		ofNetworks("seconds to final, p95", "p95:transaction_latency_seconds", slow...),
		status("401, token", "401"),
		status("403, read-only", "403"),
		status("426, not TLS", "426"),
		status("429, rate", "429"),
		ofNetworks("failed handshakes", "sum:http_tls_failures.count", refused...),
		ofNetworks("refused transactions", "sum:mempool_rejected.count", refused...).tagged("!reason:duplicate"),
	)
}

func reserves() widget {
	return recent(5, "May one more validator fail, and how long does the disk last?",
		ofNetworks("one more may fail", "max:fault_tolerant", yellow("<", 1), green(">=", 1)),
		ofNetworks("disk lasts, days", "cutoff_min(min:disk_full_in_seconds, 0) / 86400", red("<", 3), yellow("<", 14), green(">=", 14)),
		ofNetworks("disk free, %", "100 * min:disk_free_bytes / max:disk_size_bytes", red("<", 10), yellow("<", 20)),
	)
}

// copies takes its verdicts from the operator, which also knows of a program that does not run.
func copies() widget {
	current := []object{red("<", 1), green(">=", 1)}
	deliveries := func(name, kind string) series {
		return ofNetworks(name, "min:operator_network_delivery_current", current...).
			tagged("component:" + kind + "-*,!state:stopped,!state:held")
	}
	return recent(7, "Are backup and books current, and do desks serve? Empty: not configured",
		ofNetworks("backup", "min:operator_network_condition", current...).tagged("type:backedup,!reason:stopped"),
		deliveries("exports", "export"),
		deliveries("webhooks", "webhook"),
		ofNetworks("desks", "min:operator_network_desk_serving", current...).tagged("!state:stopped,!state:held"),
		ofNetworks("export lag, seconds", "max:export_lag_seconds", red(">", maxDeliveryLag)),
		ofNetworks("webhook lag, seconds", "max:follow_lag_seconds", red(">", maxDeliveryLag)),
	)
}

// reasons has a row for each reason of the conditions that tell what is wrong, or what changes.
func reasons() widget {
	condition := func(kind string, formats ...object) series {
		s := series{name: kind, expression: "max:operator_network_condition", by: append([]string{"reason"}, eachNetwork...)}
		s.formats = formats
		return s.tagged("type:" + kind)
	}
	notAvailable := condition("available", red("<", 1))
	notAvailable.scope += ",!reason:quorumonline"
	degraded := condition("degraded", yellow(">", 0))
	degraded.scope += ",!reason:asexpected"
	return recent(7, "The operator says", notAvailable, degraded, condition("progressing"))
}

func certificate() widget {
	return recent(5, "Certificate and Secrets of clients. Empty: not configured",
		ofNetworks("certificate lasts, days", "min:http_certificate_remaining_seconds / 86400",
			red("<", 1), yellow("<", minCertificateLife/day), green(">=", minCertificateLife/day)),
		ofNetworks("clients ready", "min:operator_network_condition", yellow("<", 1), green(">=", 1)).
			tagged("type:clientsready,!reason:stopped,!reason:held"),
	)
}
