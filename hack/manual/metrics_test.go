package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
)

// repository is the root directory, from the directory of this package.
const repository = "../.."

// metricsPage takes the table of each program.
const metricsPage = `# Metrics

[Monitoring](monitoring.md) explains how to scrape these metrics, and what Datadog calls them. Their names, types and
labels are [stable](upgrading.md). All programs also export the usual metrics of the Go runtime and the process.

This page is generated: ~make generate~ writes it from the programs' help texts.

## Nodes

Nodes serve ~/metrics~ on port 9464.

%s
## Operator

The operator serves ~/metrics~ on port 8080, together with the metrics of controller-runtime. The labels ~name~ and
~namespace~ identify the PoSNetwork.

%s
## Exporter

[~posnet export~](export.md) serves ~/metrics~ at its ~--metrics-address~.

%s
## Webhooks

[~posnet follow~](webhooks.md) serves ~/metrics~ at its ~--metrics-address~.

%s
## Desk

[~posnet desk~](desk.md) serves ~/metrics~ at its ~--metrics-address~. Desks that share a directory count the same requests.

%s
## Backup

The writer of the [backup](backup.md), ~posnet archive write~, serves ~/metrics~ at its ~--metrics-address~. On Kubernetes that is port 9464
of the Deployment ~NAME-backup~.

%s`

// The tests of each program keep the golden files current. hack/scripts/generate.sh runs this with -update.
func TestTheReferenceOfMetricsIsUpToDate(t *testing.T) {
	t.Parallel()
	const page = "docs/metrics.md"
	nodes := metricsTable(t, "node/internal/metrics/testdata/metrics.golden")
	operator := metricsTable(t, "controllers/testdata/metrics.golden")
	exporter := metricsTable(t, "internal/books/exporter/testdata/metrics.golden")
	follower := metricsTable(t, "internal/books/follower/testdata/metrics.golden")
	desk := metricsTable(t, "cmd/posnet/internal/deskcmd/testdata/metrics.golden")
	writer := metricsTable(t, "cmd/posnet/internal/archivecmd/testdata/metrics.golden")
	want := fmt.Sprintf(strings.ReplaceAll(metricsPage, "~", "`"), nodes, operator, exporter, follower, desk, writer)

	golden.Check(t, filepath.Join(repository, page), want)
}

// goldenMetric matches the two lines of a metric in a golden file: "name{label,label} type", and its indented help text.
var goldenMetric = regexp.MustCompile(`(?m)^(\w+)\{(.*)\} (\w+)\n +(.+)\n`)

// metricsTable returns the metrics of a golden file as a Markdown table.
func metricsTable(t *testing.T, file string) string {
	t.Helper()
	text := read(t, file)
	if rest := goldenMetric.ReplaceAllString(text, ""); rest != "" {
		t.Fatalf("%s has lines that describe no metric:\n%s", file, rest)
	}

	var table strings.Builder
	table.WriteString("| metric | type | labels | meaning |\n|---|---|---|---|\n")
	for _, match := range goldenMetric.FindAllStringSubmatch(text, -1) {
		name, labels, kind, help := match[1], match[2], match[3], match[4]
		if labels != "" {
			labels = "`" + strings.ReplaceAll(labels, ",", "`, `") + "`"
		}
		fmt.Fprintf(&table, "| `%s` | %s | %s | %s |\n", name, kind, labels, strings.ReplaceAll(help, "|", `\|`))
	}
	return table.String()
}

// read returns a file of the repository.
func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
