//go:build !race || full

package devnet

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestADevnetBringsWhatPrometheusAndGrafanaNeed(t *testing.T) {
	t.Parallel()
	d := &devnet{nodes: 2, privatePort: 9500, dir: t.TempDir()}
	for range 2 { // a second start writes it again
		if err := d.writeMonitoring(); err != nil {
			t.Fatal(err)
		}
	}
	read := func(name string, into any) {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(d.dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal(text, into); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	var scraping struct {
		RuleFiles []string `json:"rule_files"`
		Jobs      []struct {
			Name  string `json:"job_name"`
			Nodes []struct {
				Targets []string
				Labels  map[string]string
			} `json:"static_configs"`
		} `json:"scrape_configs"`
	}
	read("prometheus.yml", &scraping)
	if len(scraping.Jobs) != 1 || len(scraping.Jobs[0].Nodes) != 2 {
		t.Fatalf("want one job with two nodes, got %+v", scraping)
	}
	last := scraping.Jobs[0].Nodes[1]
	if scraping.Jobs[0].Name != "posnet-node" || last.Targets[0] != "127.0.0.1:9501" || last.Labels["pod"] != "n1" || last.Labels["network"] != "devnet" {
		t.Errorf("got %+v", scraping.Jobs[0])
	}
	var alerts struct{ Groups []any }
	if read(scraping.RuleFiles[0], &alerts); len(alerts.Groups) == 0 {
		t.Error("no alerts")
	}
	var boards struct {
		Providers []struct{ Options struct{ Path string } }
	}
	read("grafana/dashboards/posnet.yaml", &boards)
	found, err := filepath.Glob(filepath.Join(boards.Providers[0].Options.Path, "posnet-*.json"))
	if err != nil || len(found) != 3 {
		t.Errorf("Grafana is sent to %s, where the dashboards are %v, %v", boards.Providers[0].Options.Path, strings.Join(found, ", "), err)
	}
}

func TestTheCommandForPrometheusKeepsItsDataInTheDevnet(t *testing.T) {
	t.Parallel()
	d := &devnet{nodes: 1, privatePort: 9500, dir: "net"}
	comment, _, _ := strings.Cut(string(d.prometheusConfig()), "\n")
	if want := "--storage.tsdb.path=" + filepath.Join("net", "prometheus"); !strings.Contains(comment, want) {
		t.Errorf("got %q, want a command with %s", comment, want)
	}
}

func TestADevnetLeavesAPrometheusConfigurationThatIsNotItsOwn(t *testing.T) {
	t.Parallel()
	d := &devnet{nodes: 1, privatePort: 9500, dir: t.TempDir()}
	const mine = "scrape_configs: []\n"
	file := filepath.Join(d.dir, "prometheus.yml")
	if err := os.WriteFile(file, []byte(mine), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := d.writeMonitoring(); err == nil {
		t.Error("it does not say that it wrote nothing")
	}
	if text, err := os.ReadFile(file); err != nil || string(text) != mine {
		t.Errorf("the file is %q, %v", text, err)
	}
}
