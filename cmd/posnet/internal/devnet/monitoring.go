package devnet

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/config/monitoring"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// maxPrometheusConfig is more bytes than any prometheus.yml of a devnet has.
const maxPrometheusConfig = 1 << 20

// writeMonitoring writes the configuration for Prometheus and Grafana next to the data, with the alerts and dashboards of a cluster.
func (d *devnet) writeMonitoring() error {
	own := filepath.Join(d.dir, "prometheus.yml")
	there, err := textfile.ReadBytes(own, maxPrometheusConfig)
	foreign := errors.Is(err, textfile.ErrTooLarge) || err == nil && !strings.HasPrefix(string(there), writtenByDevnet)
	if foreign {
		return fmt.Errorf("%s was not written by posnet devnet and is not overwritten", own)
	}
	files := map[string][]byte{
		"prometheus.yml":                      d.prometheusConfig(),
		"grafana/datasources/prometheus.yaml": []byte(grafanaDatasource),
		"grafana/dashboards/posnet.yaml":      fmt.Appendf(nil, grafanaDashboards, filepath.Join(d.dir, "grafana", "dashboards")),
	}
	place := strings.NewReplacer("prometheus/", "", "grafana/", "grafana/dashboards/")
	names, _ := fs.Glob(monitoring.Files, "*/*") // embedded files can always be read
	for _, name := range names {
		files[place.Replace(name)], _ = monitoring.Files.ReadFile(name)
	}
	for name, content := range files {
		path := filepath.Join(d.dir, filepath.FromSlash(name))
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
			return fmt.Errorf("write what Prometheus and Grafana need: %w", err)
		}
	}
	return nil
}

// writtenByDevnet is the first line of a prometheus.yml that the next start may overwrite.
const writtenByDevnet = "# Written by each start of posnet devnet."

// prometheusConfig labels the nodes as in a cluster, so that dashboards and alerts work.
func (d *devnet) prometheusConfig() []byte {
	// The command names the storage, because the default of Debian's Prometheus belongs to its service.
	command := terminal.Command("prometheus", "--config.file="+filepath.Join(d.dir, "prometheus.yml"),
		"--storage.tsdb.path="+filepath.Join(d.dir, "prometheus"))
	b := fmt.Appendf(nil, writtenByDevnet+` With Prometheus on this machine: %s
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yaml]
scrape_configs:
- job_name: posnet-node
  static_configs:
`, command)
	for i := range d.nodes {
		b = fmt.Appendf(b, "  - targets: [\"127.0.0.1:%d\"]\n    labels: {namespace: devnet, network: devnet, pod: n%d}\n", d.privatePort+i, i)
	}
	return b
}

const grafanaDatasource = `apiVersion: 1
datasources:
- name: Prometheus
  type: prometheus
  access: proxy
  url: http://127.0.0.1:9090
  isDefault: true
  jsonData: {timeInterval: 5s}
`

const grafanaDashboards = `apiVersion: 1
providers:
- name: posnet
  folder: posnet
  type: file
  options: {path: %q}
`
