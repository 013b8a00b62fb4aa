package alerts

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
)

const (
	root   = "../../.."
	rules  = root + "/config/monitoring/prometheus/alerts.yaml"
	manual = "docs/troubleshooting.md"
)

// allRules reads the alerts and the recording rules, in their order.
func allRules(t *testing.T) (all []rulefmt.Rule) {
	t.Helper()
	file, errs := rulefmt.ParseFile(rules, false, model.LegacyValidation, parser.NewParser(parser.Options{}), slog.New(slog.DiscardHandler))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	for _, g := range file.Groups {
		all = append(all, g.Rules...)
	}
	return all
}

// load reads the alerts, by their name.
func load(t *testing.T) map[string]rulefmt.Rule {
	t.Helper()
	alerts := map[string]rulefmt.Rule{}
	for _, r := range allRules(t) {
		if _, twice := alerts[r.Alert]; twice {
			t.Fatalf("there are two alerts %s", r.Alert)
		}
		if r.Alert != "" {
			alerts[r.Alert] = r
		}
	}
	return alerts
}

// runbooks reads the sections of the manual, by their heading.
func runbooks(t *testing.T) map[string]string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root, manual))
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]string{}
	for _, section := range strings.Split(string(page), "\n### ")[1:] {
		name, text, _ := strings.Cut(section, "\n")
		sections[name] = text
	}
	return sections
}

// reasons are the headings for alerts that share the runbook of a condition's reason.
var reasons = map[string]string{
	"PosnetArchivePodIncomplete": "ArchivePodIncomplete",
	"PosnetBackupOtherChain":     "OtherChain",
	"PosnetBackupRecordsMissing": "RecordsMissing",
	"PosnetVolumeFilling":        "VolumeFilling",
	"PosnetBackupWarning":        "BackupWarning",
	"PosnetNetworkHeld":          "Held",
	"PosnetChainLost":            "ChainLost",
	"PosnetNodesDisagree":        "NodesDisagree",
}

func TestEveryAlertTellsWhatItMeansAndLeadsToItsRunbook(t *testing.T) {
	t.Parallel()
	books := runbooks(t)
	for name, r := range load(t) {
		if s := r.Labels["severity"]; (s != "critical" && s != "warning") || len(r.Labels) != 1 {
			t.Errorf("%s: its labels are %v, not a severity that is critical or warning", name, r.Labels)
		}
		if s := r.Annotations["summary"]; s == "" || strings.ContainsAny(s, "\n") || !strings.Contains(s, "$labels.namespace") {
			t.Errorf("%s: its summary is not one line with the namespace: %q", name, s)
		}
		if s := r.Annotations["description"]; !strings.HasSuffix(s, ".") {
			t.Errorf("%s: its description is no sentence: %q", name, s)
		}
		heading := cmp.Or(reasons[name], name)
		if got, want := r.Annotations["runbook"], manual+"#"+strings.ToLower(heading); got != want {
			t.Errorf("%s: its runbook is at %q, want %q", name, got, want)
		}
		if !strings.Contains(books[heading], "```sh\n") && !strings.Contains(books[heading], "`kubectl ") {
			t.Errorf("%s has no section in %s, or one without a command", name, manual)
		}
	}
}

func TestEveryRunbookHasItsAlert(t *testing.T) {
	t.Parallel()
	alerts := load(t)
	for name := range runbooks(t) {
		if _, ok := alerts[name]; !ok && strings.HasPrefix(name, "Posnet") {
			t.Errorf("%s has a section for %s, and there is no such alert", manual, name)
		}
	}
}

var label = regexp.MustCompile(`\$labels\.(\w+)`)

// A label that an alert does not have is shown as nothing, and nobody is told.
func TestSummariesNameLabelsThatTheAlertHas(t *testing.T) {
	t.Parallel()
	expected := expectedAlerts(t)
	for name, r := range load(t) {
		for _, text := range r.Annotations {
			for _, used := range label.FindAllStringSubmatch(strings.TrimPrefix(text, clusterPrefix), -1) {
				if _, ok := expected[name][used[1]]; !ok {
					t.Errorf("%s: its text has the label %s, and the alert only %v", name, used[1], expected[name])
				}
			}
		}
	}
}
