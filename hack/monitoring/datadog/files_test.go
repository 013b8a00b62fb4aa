package datadog_test

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	_ "github.com/DataDog/datadog-api-client-go/v2" // go.mod keeps what is imported: the schemas are in this module
	"github.com/getkin/kin-openapi/openapi3"

	"github.com/posnet/posnet/hack/monitoring/datadog"
)

const (
	root      = "../../.."
	directory = root + "/config/monitoring/datadog"
)

func files(t *testing.T) map[string][]byte {
	t.Helper()
	files, err := datadog.Files()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestDatadogsAPITakesTheFiles(t *testing.T) {
	t.Parallel()
	schemas := apiSchemas(t)
	for name, kind := range map[string]string{
		"dashboard.json": "Dashboard", "monitors.json": "Monitor", "logs.json": "NotebookCreateRequest",
	} {
		var content any
		if err := json.Unmarshal(files(t)[name], &content); err != nil {
			t.Fatal(err)
		}
		each, many := content.([]any)
		if !many {
			each = []any{content}
		}
		for _, one := range each {
			if err := schemas[kind].Value.VisitJSON(one); err != nil {
				t.Errorf("%s: %.2000v", name, err)
			}
		}
	}
}

// Without this the test above could accept anything.
func TestTheSchemaRefusesMistakes(t *testing.T) {
	t.Parallel()
	schema := apiSchemas(t)["Dashboard"].Value
	text := string(files(t)["dashboard.json"])
	for right, wrong := range map[string]string{
		`"display_type": "bars"`:  `"display_type": "bar"`,
		`"conditional_formats": `: `"conditional_format": `,
		`"type": "timeseries"`:    `"type": "timeserie"`,
	} {
		var content any
		if err := json.Unmarshal([]byte(strings.Replace(text, right, wrong, 1)), &content); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(text, right) || schema.VisitJSON(content) == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}

// apiSchemas are those that Datadog generates its clients from. A key that they do not know is a mistake here.
func apiSchemas(t *testing.T) openapi3.Schemas {
	t.Helper()
	const module = "github.com/DataDog/datadog-api-client-go/v2"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil {
		t.Fatalf("find the module with the schemas: %v", err)
	}
	doc, err := openapi3.NewLoader().LoadFromFile(filepath.Join(strings.TrimSpace(string(out)), ".generator/schemas/v1/openapi.yaml"))
	if err != nil {
		t.Fatalf("read the schemas; `go mod download` in hack/monitoring fetches them: %v", err)
	}
	no := false
	for _, s := range doc.Components.Schemas {
		if v := s.Value; v != nil && len(v.Properties) > 0 && v.AdditionalProperties.Has == nil && v.AdditionalProperties.Schema == nil {
			v.AdditionalProperties.Has = &no
		}
	}
	return doc.Components.Schemas
}

// The headings of alerts are the names that Prometheus has for them, the others those of the page.
func TestMonitorsLeadToTheRunbook(t *testing.T) {
	t.Parallel()
	rules := read(t, "config/monitoring/prometheus/alerts.yaml")
	page := string(read(t, "docs/troubleshooting.md"))
	known := strings.ToLower(strings.ReplaceAll(string(rules), "- alert: ", "### ") + page)
	links := regexp.MustCompile(`troubleshooting\.md#(\w+)`).FindAllStringSubmatch(string(files(t)["monitors.json"]), -1)
	if len(links) == 0 {
		t.Fatal("no monitor leads to the runbook")
	}
	for _, link := range links {
		if !strings.Contains(known, "### "+link[1]+"\n") {
			t.Errorf("no alert and no reason is called %s", link[1])
		}
	}
}
