package datadog_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// forCluster is a file as the manual uploads it.
func forCluster(t *testing.T, file []byte, cluster string) []byte {
	t.Helper()
	if _, err := exec.LookPath("jq"); err != nil && os.Getenv("CI") == "" {
		t.Skip("missing here: needs jq on PATH")
	}
	jq := exec.CommandContext(t.Context(), "jq", "--arg", "cluster", cluster, "-f", directory+"-cluster.jq")
	jq.Stdin = bytes.NewReader(file)
	out, err := jq.CombinedOutput()
	if err != nil {
		t.Fatalf("jq: %v\n%s", err, out)
	}
	return out
}

func TestAnUploadForAClusterReadsAndNamesOnlyThatCluster(t *testing.T) {
	t.Parallel()
	sources := regexp.MustCompile(`:posnet\.[\w.]+\{[^}]*\}|"(source|tag):.*`)
	names := regexp.MustCompile(`"(name|title)": "posnet.*`)
	for name, file := range files(t) {
		text := string(forCluster(t, file, "prod"))
		for _, source := range sources.FindAllString(text, -1) {
			if !strings.Contains(source, "kube_cluster_name:prod") || strings.Contains(source, "*") {
				t.Errorf("%s: %s reads other clusters", name, source)
			}
		}
		for _, title := range names.FindAllString(text, -1) {
			if !strings.Contains(title, "(prod)") {
				t.Errorf("%s: %s is the same in each cluster", name, title)
			}
		}
	}
}

func TestAnUploadWithoutAClusterChangesNothing(t *testing.T) {
	t.Parallel()
	for name, file := range files(t) {
		var got, want any
		if err := json.Unmarshal(file, &want); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(forCluster(t, file, ""), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s has changed (error: %v)", name, err)
		}
	}
}
