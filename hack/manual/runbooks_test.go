package manual

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const runbooks = "docs/troubleshooting.md"

// searches lists where a name or a message stands that someone will look for. The first group of a pattern has one, or
// several with | between them.
var searches = []struct {
	what, files, pattern string
	isPart               bool // it may be a part of a longer text
}{
	{what: "message", files: "docs/*.md", pattern: "[ (]`\"?([a-z]+(?:[,:]? [A-Za-z']+)+)\"?`", isPart: true},
	{what: "message", files: "docs/monitoring.md", pattern: `[-:]"([a-z]+ [a-z ]+)"`},
	{what: "reason", files: runbooks, pattern: "[ (]`([A-Z][a-z]+[A-Z]\\w+)`"},
	{what: "reason", files: runbooks, pattern: `(?m)^### ([A-Z]\w+)$`},
	{what: "reason", files: "docs/monitoring.md", pattern: "`([A-Z][a-z]+[A-Z]\\w+)`"},
	{what: "value", files: "docs/*.md", pattern: `@(?:reason|condition|error_code):(\w+)`},
	{what: "condition", files: "docs/*.md", pattern: `(?:@\.type=="|condition=)(\w+)`},
	{what: "log key", files: "docs/monitoring.md", pattern: `@(\w+):`},
	{what: "log key", files: runbooks, pattern: `grep.*'"(\w+)":`},
	{what: "log key", files: "config/monitoring/datadog/*.json", pattern: `"@(\w+)`},
	{what: "label", files: "config/monitoring/prometheus/alerts.yaml", pattern: labelValues},
	{what: "label", files: "config/monitoring/grafana/*.json", pattern: labelValues},
	{what: "tag", files: "config/monitoring/datadog/*.json", pattern: `[{,!](?:reason|type|state|file):(\w+)`},
}

const labelValues = `\b(?:reason|type|state|file)(?:=|!=|=~|!~)\\?"([\w|]+)\\?"`

// notEmitted matches what those patterns also find: commands, alerts, and the words of other programs.
var notEmitted = regexp.MustCompile(`^(` + strings.Join([]string{
	`(posnet|kubectl|helm|make|go|npm|tx|query|keys|archive|treasury|recovery|flux|argocd|cmctl|kind|vault|setopt) .*`,
	`Posnet\w+`,
	`\w+: \w+|fault tolerant yes`, // a field with its value
	`Complete|NodePort|WorkflowTriggerIsNotEnabled`,        // Kubernetes and Teams
	`read only connection|violates foreign key constraint`, // PostgreSQL
}, "|") + `)$`)

// eachMatch calls visit with the first group of each match in the files of a glob. There must be one.
func eachMatch(t *testing.T, glob, pattern string, visit func(file, found string)) {
	t.Helper()
	files, err := fs.Glob(os.DirFS(repository), glob)
	if err != nil {
		t.Fatal(err)
	}
	matches, form := 0, regexp.MustCompile(pattern)
	for _, file := range files {
		for _, match := range form.FindAllStringSubmatch(read(t, file), -1) {
			matches++
			visit(file, match[1])
		}
	}
	if matches == 0 {
		t.Errorf("nothing in %s matches %s", glob, pattern)
	}
}

func TestTheProgramsEmitWhatTheManualAndTheMonitorsSearchFor(t *testing.T) {
	t.Parallel()
	e := readEmitted(t)
	asTags := strings.ToLower(e.text) // as Datadog converts them
	for _, s := range searches {
		eachMatch(t, s.files, s.pattern, func(file, found string) {
			for text := range strings.SplitSeq(found, "|") {
				switch {
				case e.literals[text], notEmitted.MatchString(text):
				case s.isPart && strings.Contains(e.text, text):
				case s.what == "tag" && strings.Contains(asTags, "\n"+text+"\n"):
				default:
					t.Errorf("%s has the %s %q, which no program emits", file, s.what, text)
				}
			}
		})
	}
}

// The tests in hack/monitoring do the same for alerts, monitors and dashboards.
func TestEveryMetricAndAlertOfTheManualExists(t *testing.T) {
	t.Parallel()
	metrics, alerts := read(t, "docs/metrics.md"), read(t, "config/monitoring/prometheus/alerts.yaml")
	others := []string{"posnet_network"} // tags, and names in databases
	eachMatch(t, "docs/*.md", `\b(posnet_\w+?)(?:_bucket|_sum|_count)?\b`, func(file, name string) {
		if !strings.Contains(metrics, "| `"+name+"` |") && !slices.Contains(others, name) {
			t.Errorf("%s has the metric %s, which no program exports", file, name)
		}
	})
	eachMatch(t, "docs/*.md", `\b(Posnet[A-Z]\w+)`, func(file, name string) {
		if !strings.Contains(alerts, "alert: "+name+"\n") && name != "PosnetError" {
			t.Errorf("%s has the alert %s, which does not exist", file, name)
		}
	})
}

// causes has, for each runbook that filters a log by words, the code that logs the cause of its alert: the beginning of
// "FILE FUNCTION".
var causes = map[string]string{
	"PosnetDeskCannotWrite":   "internal/desk/faults.go",
	"PosnetDeskChatFailing":   "internal/desk/notify/",
	"PosnetBackupSnapshotOld": "internal/archive/writer/reporter.go snapshotFailed",
}

func TestTheFilterOfARunbookPassesEveryLineWithTheCause(t *testing.T) {
	t.Parallel()
	e := readEmitted(t)
	byWords := regexp.MustCompile(`(?m)^kubectl logs .*\| grep (?:-\w+ )?'?([a-z][^'\n]*)`)
	checked := 0
	for section := range strings.SplitSeq(read(t, runbooks), "\n### ") {
		alert, _, _ := strings.Cut(section, "\n")
		filter := byWords.FindStringSubmatch(section)
		if filter == nil {
			continue
		}

		checked++
		messages := e.problemsIn(causes[alert])
		if causes[alert] == "" || len(messages) == 0 {
			t.Fatalf("%s filters a log, and causes names no file with its messages", alert)
		}
		for _, message := range messages {
			if !regexp.MustCompile(filter[1]).MatchString(message) {
				t.Errorf("%s: %s hides the line %q", alert, filter[0], message)
			}
		}
	}
	if checked != len(causes) {
		t.Errorf("%d runbooks filter a log by words, and causes has %d", checked, len(causes))
	}
}
