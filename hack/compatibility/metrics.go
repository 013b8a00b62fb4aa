package compatibility

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
)

// Unit tests keep these lists equal to what the node, the operator and the exporter register.
const (
	nodeMetrics     = "node/telemetry/testdata/metrics.golden"
	operatorMetrics = "controllers/testdata/metrics.golden"
	exportMetrics   = "internal/books/exporter/testdata/metrics.golden"

	oldExportMetrics = "cmd/posnet/internal/export/testdata/metrics.golden" // up to release 0.6.0
)

var (
	listedMetric   = regexp.MustCompile(`(?m)^(?P<name>\w+)\{(?P<labels>[\w,]*)\} (?P<type>\w+)$`)
	declaredMetric = regexp.MustCompile(`Name: "(posnet_operator_\w+)"`)
)

func readMetrics(_ context.Context, tree Tree) (inventory, error) {
	metrics := inventory{}
	if err := addListedMetrics(metrics, tree.path(nodeMetrics)); err != nil {
		return nil, err
	}

	err := addListedMetrics(metrics, tree.path(exportMetrics))
	if errors.Is(err, fs.ErrNotExist) {
		err = addListedMetrics(metrics, tree.path(oldExportMetrics))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // releases up to 0.3.0 have no exporter
		return nil, err
	}

	if tree.Version == "0.1.0" { // it has no list for the operator
		return metrics, addDeclaredMetrics(metrics, tree.path("controllers/metrics.go"))
	}
	return metrics, addListedMetrics(metrics, tree.path(operatorMetrics))
}

// addListedMetrics reads lines such as "posnet_peers{direction} gauge".
func addListedMetrics(metrics inventory, path string) error {
	matches, err := findMetrics(path, listedMetric)
	for _, match := range matches {
		supports := []string{"the type " + match[3]}
		for label := range strings.FieldsFuncSeq(match[2], func(r rune) bool { return r == ',' }) {
			supports = append(supports, "the label "+label)
		}
		metrics[match[1]] = item{Supports: supports}
	}
	return err
}

// addDeclaredMetrics reads only names, from Go source.
func addDeclaredMetrics(metrics inventory, path string) error {
	matches, err := findMetrics(path, declaredMetric)
	for _, match := range matches {
		metrics[match[1]] = item{}
	}
	return err
}

func findMetrics(path string, pattern *regexp.Regexp) ([][]string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	matches := pattern.FindAllStringSubmatch(string(text), -1)
	if matches == nil {
		return nil, fmt.Errorf("found no metric in %s", path)
	}
	return matches, nil
}
