// Package names knows which metrics and labels the project has, and finds queries that speak of others. A dashboard or an
// alert with a misspelt name is empty for ever, which looks like health.
//
// The names come from the golden lists beside the code that makes the metrics. What is not the project's own, such as `up`
// and the metrics of controller-runtime, is listed in others.go.
package names

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// lists are the golden files, below the root of the project, with the labels that scraping adds to the series of each.
var lists = []struct {
	path   string
	target []string
}{
	{"node/internal/metrics/testdata/metrics.golden", nodeTarget},
	{"controllers/testdata/metrics.golden", operatorTarget},
	{"internal/books/exporter/testdata/metrics.golden", booksTarget},
	{"internal/books/follower/testdata/metrics.golden", booksTarget},
	{"cmd/posnet/internal/deskcmd/testdata/metrics.golden", booksTarget},
	{"cmd/posnet/internal/archivecmd/testdata/metrics.golden", nodeTarget},
}

// Labels that scraping adds: to what the nodes and the backup's writer tell, exports, webhooks and desks, and the operator.
// Only a store of several clusters has the label cluster.
var (
	nodeTarget     = []string{"cluster", "job", "namespace", "network", "pod", "instance"}
	booksTarget    = []string{"cluster", "job", "namespace", "network", "pod", "instance", "component"}
	operatorTarget = []string{"cluster", "job", "namespace", "pod", "instance"}
)

// Known is what a query may speak of.
type Known struct {
	series map[string]series // by the name that a selector has, so a histogram is there as its three parts
}

// series says what the series of one name have in common.
type series struct {
	labels labelSet
	kind   string // counter or gauge; empty: not known
	shared bool   // several programs have it
}

// A line of a golden list: posnet_peers{direction} gauge. The lines between explain.
var golden = regexp.MustCompile(`^([a-z_][a-z0-9_]*)\{([a-z_,]*)\} (counter|gauge|histogram)$`)

// Load reads the golden lists of the project whose root directory is given.
func Load(root string) (*Known, error) {
	k := &Known{series: map[string]series{}}
	k.addOthers()
	for _, list := range lists {
		text, err := os.ReadFile(filepath.Join(root, list.path))
		if err != nil {
			return nil, fmt.Errorf("read the list of metrics: %w", err)
		}
		if err := k.read(text, list.target); err != nil {
			return nil, fmt.Errorf("%s: %w", list.path, err)
		}
	}
	return k, nil
}

// Shared reports whether several programs have a metric, so that its name does not tell whose series it selects.
func (k *Known) Shared(metric string) bool { return k.series[metric].shared }

func (k *Known) read(text []byte, target []string) error {
	lines := bufio.NewScanner(bytes.NewReader(text))
	for lines.Scan() {
		line := lines.Text()
		if line == "" || strings.HasPrefix(line, " ") {
			continue
		}
		m := golden.FindStringSubmatch(line)
		if m == nil {
			return fmt.Errorf("not a metric: %q", line)
		}
		own := setOf(target...)
		if m[2] != "" {
			own = own.with(strings.Split(m[2], ",")...)
		}
		_, shared := k.series[m[1]]
		k.add(m[1], m[3], own, shared)
	}
	return lines.Err()
}

// add makes a metric known. A histogram is scraped as classic buckets, so its bare name selects nothing.
func (k *Known) add(name, kind string, l labelSet, shared bool) {
	if kind != "histogram" {
		k.series[name] = series{l, kind, shared}
		return
	}
	k.series[name+"_bucket"] = series{l.with("le"), "counter", shared}
	k.series[name+"_sum"] = series{l, "counter", shared}
	k.series[name+"_count"] = series{l, "counter", shared}
}
