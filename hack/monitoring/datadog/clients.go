package datadog

// eachProgram has a group for each declared export, webhook or desk, whose service tag ends with its component.
var eachProgram = []string{"kube_namespace", "posnet_network", "service"}

// clientAlerts are about the access to the API. Ten refusals are more than clients cause when they reread a token.
var clientAlerts = []alert{
	{
		heading: "PosnetClientsRefused", priority: 2, name: "Clients are refused",
		message: "Nodes answer with status {{code.name}}, so the payments or reads of an application fail.",
		window:  "sum(last_10m)", expression: "sum:http_refusals.count", by: append([]string{"code"}, eachNetwork...),
		comparator: ">=", threshold: 10, transient: true,
	},
	{
		heading: "PosnetHandshakesFail", priority: 2, name: "TLS handshakes fail",
		message: "A client does not trust the certificate of the API, so its payments or reads fail.",
		window:  "sum(last_10m)", expression: "sum:http_tls_failures.count", by: eachNetwork,
		comparator: ">=", threshold: 10, transient: true,
	},
	{
		// The operator's check sends its expiry, which includes ca.crt, under the name of the nodes' metric. The earliest counts.
		heading: "PosnetCertificateExpiring", priority: 2, name: "The certificate of the API expires within a week",
		message: "Renew it, or its CA if that expires first. Afterwards, every client refuses the API.",
		window:  "max(last_15m)", expression: "min:http_certificate_remaining_seconds", by: eachNetwork,
		comparator: "<", threshold: minCertificateLife, transient: true,
	},
	{
		// Nodes and the operator are judged apart, or an expired ca.crt would seem renewed once the operator is gone.
		heading: "PosnetCertificateExpired", priority: 1, name: "The certificate of the API has expired",
		message: "Every client refuses the API until the certificate or its CA is renewed.",
		window:  "max(last_1m)", expression: "min:http_certificate_remaining_seconds", by: eachProgram,
		comparator: "<=", threshold: 0,
	},
	{
		heading: "PosnetClientsNotReady", priority: 2, name: "The Secret of a client is not ready",
		message: "An application cannot start, or a rotation does not finish. " + why,
		window:  "max(last_15m)", expression: "max:operator_network_condition", by: eachNetwork,
		only: "type:clientsready,!reason:stopped,!reason:notyetknown,!reason:held", comparator: "<", threshold: 1, transient: true,
	},
	{
		// A desk that is stuck is not ready, so the operator reports that too.
		heading: "PosnetDeskNotServing", priority: 2, name: "A desk is unavailable",
		message: "The payments of {{component.name}} are neither approved nor sent, and waiting requests may expire. " + why,
		window:  "max(last_5m)", expression: "max:operator_network_desk_serving", by: append([]string{"component"}, eachNetwork...),
		only: "!state:stopped,!state:held", comparator: "<", threshold: 1, transient: true,
	},
	{
		heading: "PosnetDeskCannotWrite", priority: 2, name: "A desk cannot write to its disk",
		message: "{{service.name}} refuses requests, approvals and rejections. Its log says why.",
		window:  "min(last_2m)", expression: "max:desk_disk_unwritable", by: eachProgram,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "PosnetDeskChatFailing", priority: 2, name: "A desk cannot post to its chat",
		message: "The approvers of {{service.name}} are not told what waits for them. Its log says why.",
		window:  "min(last_10m)", expression: "max:desk_chat_failing", by: eachProgram,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		// The reason is also Held while the chain is restored, which may take hours.
		heading: "Held", priority: 3, name: "A restored network is still closed",
		message: "It has been closed for four hours. Its clients and desks wait until the chain runs again and you open it. " + why,
		window:  "max(last_4h)", expression: "max:operator_network_condition", by: eachNetwork,
		scope: "reason:held", comparator: "<", threshold: 1,
	},
}

// bookAlerts are about declared exports and webhooks. A stopped network runs none, so their series end.
var bookAlerts = []alert{
	{
		heading: "PosnetExportStuck", priority: 2, name: "An export is stuck",
		message: "All attempts of {{service.name}} fail, so payments are missing in the database. " + why,
		window:  "min(last_3m)", expression: "min:export_stuck", by: eachProgram, comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "PosnetExportBehind", priority: 2, name: "A declared export is behind",
		message: "{{service.name}} has not caught up for five minutes, so recent payments are missing in the database.",
		window:  "min(last_1m)", expression: "min:export_lag_seconds * (1 - min:export_stuck)", by: eachProgram,
		comparator: ">", threshold: maxDeliveryLag, transient: true,
	},
	{
		heading: "PosnetWebhookStuck", priority: 2, name: "A webhook is stuck",
		message: "All attempts of {{service.name}} fail, and all later entries wait. " + why,
		window:  "min(last_3m)", expression: "min:follow_stuck", by: eachProgram, comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "PosnetWebhookBehind", priority: 2, name: "A webhook is behind",
		message: "{{service.name}} has not caught up for five minutes, so its receiver learns of payments late.",
		window:  "min(last_1m)", expression: "min:follow_lag_seconds * (1 - min:follow_stuck)", by: eachProgram,
		comparator: ">", threshold: maxDeliveryLag, transient: true,
	},
	{
		heading: "PosnetBooksNotCurrent", priority: 2, name: "An export or a webhook is not current",
		message: "{{component.name}} has not been current for ten minutes. Its pod may not run. " + why,
		window:  "max(last_10m)", expression: "max:operator_network_delivery_current", by: append([]string{"component"}, eachNetwork...),
		only: "!state:stopped,!state:held", comparator: "<", threshold: 1, transient: true,
	},
}
