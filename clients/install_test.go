package clients_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// go get adds the modules of a package's imports to go.mod, and no others.
func TestTheGoClientNeedsNeitherKubernetesNorEcho(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "../client", "../examples/shop").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list printed %q: %v", out, err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		if strings.Contains(path, "k8s.io/") || strings.Contains(path, "labstack/") {
			t.Errorf("the client imports %s", path)
		}
	}
}

func TestTheManifestForGitURLsMatchesTheTypeScriptPackage(t *testing.T) {
	t.Parallel()
	var manifests [2]struct{ Name, Version, License, Engines, Dependencies any }
	for i, file := range []string{"../package.json", "typescript/package.json"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(text, &manifests[i]); err != nil {
			t.Fatal(err)
		}
	}
	if !reflect.DeepEqual(manifests[0], manifests[1]) {
		t.Errorf("package.json has %+v, but clients/typescript/package.json has %+v", manifests[0], manifests[1])
	}
}

// npm and pip keep an installed package if the new one has the same version.
func TestThePackagesHaveTheVersionOfTheRelease(t *testing.T) {
	t.Parallel()
	find := func(file, pattern string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		match := regexp.MustCompile(pattern).FindSubmatch(text)
		if match == nil {
			t.Fatalf("%s has no version that matches %s", file, pattern)
		}
		return string(match[1])
	}

	want := find("../charts/posnet/Chart.yaml", `(?m)^version: (\S+)`)
	for _, place := range []struct{ file, pattern string }{
		{"python/pyproject.toml", `(?m)^version = "(.+)"`},
		{"typescript/package.json", `"version": "(.+)"`},
		{"typescript/package-lock.json", `"version": "(.+)"`},
		{"typescript/package-lock.json", `"": \{[^}]*?"version": "(.+)"`},
		{"typescript/README.md", `posnet-client-(\S+)\.tgz`},
	} {
		if got := find(place.file, place.pattern); got != want {
			t.Errorf("clients/%s has the version %s, but Chart.yaml has %s: change them together", place.file, got, want)
		}
	}
}
