package datadog_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// library is Datadog's client for JavaScript, and the one dependency of its models. An installation has over 28,000 files,
// and the client for Go takes minutes to compile, so the test unpacks only the parts that it needs.
var library = []struct {
	name, version string
	parts         []string
}{
	{"@datadog/datadog-api-client", "1.64.0", []string{
		"package/dist/packages/datadog-api-client-v1/models",
		"package/dist/packages/datadog-api-client-common/util.js",
		"package/dist/logger.js",
	}},
	{"loglevel", "1.9.2", []string{"package/package.json", "package/lib/loglevel.js"}},
}

// models are the library's names for the contents of the files.
var models = map[string]string{
	"dashboard.json":      "Dashboard",
	"logs.json":           "NotebookCreateRequest",
	"monitors.json":       "Array<Monitor>",
	"export-monitor.json": "Monitor",
}

// mistake replaces the first occurrence of a text in a file. Without texts, the file stays right.
type mistake struct{ file, right, wrong string }

func TestDatadogsLibraryAcceptsTheFilesAndRefusesMistakes(t *testing.T) {
	t.Parallel()
	cases := []mistake{
		{"dashboard.json", `"display_type": "bars"`, `"display_type": "bar"`},
		{"dashboard.json", `"conditional_formats": `, `"conditional_format": `},
		{"dashboard.json", `"type": "timeseries"`, `"type": "timeserie"`},
		{"dashboard.json", `"palette": "white_on_red"`, `"palette": "red_on_red"`},
		{"logs.json", `"live_span": "1h"`, `"live_span": "61m"`},
		{"logs.json", `"graph_size": `, `"graph_sise": `},
		{"monitors.json", `"on_missing_data": "resolve"`, `"on_missing_data": "ok"`},
		{"monitors.json", `"new_group_delay": 300`, `"new_group_delay": "5m"`},
		{"monitors.json", `"query": `, `"querry": `},
		{"export-monitor.json", `"no_data_timeframe": `, `"no_data_time": `},
	}
	all := files(t)
	for name := range all {
		cases = append(cases, mistake{file: name})
	}

	var inputs []any
	for _, c := range cases {
		body := strings.Replace(string(all[c.file]), c.right, c.wrong, 1)
		inputs = append(inputs, map[string]any{"model": models[c.file], "body": json.RawMessage(body)})
	}

	found := faults(t, inputs)
	for i, c := range cases {
		switch {
		case c.wrong == "" && len(found[i]) > 0:
			t.Errorf("%s is refused:\n%s", c.file, strings.Join(found[i], "\n"))
		case c.wrong != "" && len(found[i]) == 0:
			t.Errorf("%s is accepted with %s", c.file, c.wrong)
		}
	}
}

// faults lists what the library does not accept in each input.
func faults(t *testing.T, inputs []any) (found [][]string) {
	t.Helper()
	text, err := json.Marshal(inputs)
	if err != nil {
		t.Fatal(err)
	}

	var stderr bytes.Buffer
	node := exec.CommandContext(t.Context(), "node", "testdata/faults.cjs")
	node.Env = append(os.Environ(), "NODE_PATH="+unpackLibrary(t))
	node.Stdin, node.Stderr = bytes.NewReader(text), &stderr
	out, err := node.Output()
	if err != nil {
		t.Fatalf("run the library: %v\n%s", err, &stderr)
	}
	if err := json.Unmarshal(out, &found); err != nil {
		t.Fatal(err)
	}
	return found
}

// unpackLibrary returns a directory with the packages. npm keeps their archives in its own cache.
func unpackLibrary(t *testing.T) string {
	t.Helper()
	// This module cannot import hack/testing/require. In CI, a missing program fails where it is called.
	for _, program := range []string{"node", "npm", "tar", "gzip"} {
		if _, err := exec.LookPath(program); err != nil && os.Getenv("CI") == "" {
			t.Skipf("missing here: needs %s on PATH", program)
		}
	}
	const checkVersion = "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)"
	if exec.CommandContext(t.Context(), "node", "-e", checkVersion).Run() != nil && os.Getenv("CI") == "" {
		t.Skip("missing here: needs node 26.0 or newer on PATH")
	}

	modules := t.TempDir()
	for _, p := range library {
		dir := filepath.Join(modules, p.name)
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		run := func(program string, args ...string) {
			command := exec.CommandContext(t.Context(), program, args...)
			command.Dir = dir
			if out, err := command.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", command, err, out)
			}
		}

		run("npm", "pack", "--loglevel=error", "--prefer-offline", "--no-update-notifier", p.name+"@"+p.version)
		archive := strings.NewReplacer("@", "", "/", "-").Replace(p.name) + "-" + p.version + ".tgz"
		run("tar", append([]string{"-xzf", archive, "--strip-components=1", "--exclude=*.map", "--exclude=*.ts"}, p.parts...)...)
	}
	return modules
}
