// Package datadog makes what config/monitoring/datadog holds: a dashboard, monitors and a notebook of log streams, in the form
// that Datadog's API takes. Metrics are named as the agent sends them: docs/monitoring.md#datadog has the rules.
package datadog

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Files are the contents by file name.
func Files() (map[string][]byte, error) {
	files := map[string][]byte{}
	for name, content := range map[string]any{
		"dashboard.json": dashboard(), "logs.json": notebook(), "monitors.json": monitors(), "export-monitor.json": ownExport.monitor(),
	} {
		var b bytes.Buffer
		e := json.NewEncoder(&b)
		e.SetEscapeHTML(false) // queries compare
		e.SetIndent("", " ")
		if err := e.Encode(content); err != nil {
			return nil, fmt.Errorf("write %s: %w", name, err)
		}
		files[name] = b.Bytes()
	}
	return files, nil
}
