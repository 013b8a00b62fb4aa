package datadog

// Companions have the log source of nodes, and are told apart by the name of their container.
const (
	onlyNodes      = " kube_container_name:node"
	onlyCompanions = " -kube_container_name:node"
)

// The columns of a log stream, besides time, status and message: whom a line is about, and why it was written.
// pod_name is the pod that has written the line, and @pod the one that it is about.
var (
	podFields      = []string{"@pod", "@reason", "@detail", "@error.message", "pod_name"}
	operatorFields = []string{"@namespace", "@name", "@pod", "@reason", "@detail", "@error.message"}
)

// nodeTrouble selects the warnings and errors of nodes and their companions.
const nodeTrouble = "source:posnet status:(warn OR error)"

// notebook has the log streams to begin with. Saved views of the log explorer, which would be the place, have no API.
func notebook() object {
	cells := []object{{"type": "notebook_cells", "attributes": object{"definition": object{
		"type": "markdown",
		"text": "Narrow a stream with `posnet_network:web`, `kube_namespace:default` or `pod_name:web-2`: metrics have the same tags.\n" +
			"The operator's lines are about many networks: add `@name:web`. What a reason means: " + runbook,
	}}}}
	for _, stream := range []struct {
		title, query string
		fields       []string
	}{
		{"Warnings and errors of nodes", nodeTrouble + onlyNodes, podFields},
		{"Warnings and errors of backups, exports, webhooks and desks", nodeTrouble + onlyCompanions, podFields},
		{"Actions, warnings and errors of the operator", "source:posnet-operator", operatorFields},
		{"Everything", "source:(posnet OR posnet-operator)", append([]string{"@name"}, podFields...)},
	} {
		cells = append(cells, object{"type": "notebook_cells", "attributes": object{"graph_size": "l", "definition": object{
			"type": "log_stream", "title": stream.title, "query": stream.query, "indexes": []string{},
			"columns":          append([]string{"status"}, stream.fields...),
			"show_date_column": true, "show_message_column": true, "message_display": "inline",
			"sort": object{"column": "time", "order": "desc"},
		}}})
	}
	return object{"data": object{"type": "notebooks", "attributes": object{
		"name": "posnet: logs", "cells": cells, "time": object{"live_span": "1h"}, "status": "published",
	}}}
}
