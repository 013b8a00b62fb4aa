package datadog

// Companions have the log source of nodes, and are told apart by the name of their container.
const (
	onlyNodes      = " kube_container_name:node"
	onlyCompanions = " -kube_container_name:node"
)

// troubleOf finds the warnings and errors of a log source.
func troubleOf(source string) string { return "source:" + source + " status:(warn OR error)" }

// notebook has the log streams to begin with. Saved views of the log explorer, which would be the place, have no API.
func notebook() object {
	cells := []object{{"type": "notebook_cells", "attributes": object{"definition": object{
		"type": "markdown",
		"text": "Narrow a stream with `posnet_network:web`, `kube_namespace:default` or `pod_name:web-2`: metrics have the same tags.\n" +
			"The operator's lines are about many networks: add `@name:web`. What a reason means: " + runbook,
	}}}}
	for _, stream := range [][2]string{
		{"Warnings and errors of nodes", troubleOf("posnet") + onlyNodes},
		{"Warnings and errors of backups, exports, webhooks and desks", troubleOf("posnet") + onlyCompanions},
		{"Warnings and errors of the operator", troubleOf("posnet-operator")},
		{"Everything", "source:(posnet OR posnet-operator)"},
	} {
		cells = append(cells, object{"type": "notebook_cells", "attributes": object{"graph_size": "l", "definition": object{
			"type": "log_stream", "title": stream[0], "query": stream[1], "indexes": []string{}, "columns": []string{"status", "pod_name"},
			"show_date_column": true, "show_message_column": true, "message_display": "inline",
			"sort": object{"column": "time", "order": "desc"},
		}}})
	}
	return object{"data": object{"type": "notebooks", "attributes": object{
		"name": "posnet: logs", "cells": cells, "time": object{"live_span": "1h"}, "status": "published",
	}}}
}
