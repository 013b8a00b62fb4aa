package clients_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"reflect"
	"strings"
	"testing"
)

// go get adds the modules of a package's imports to go.mod, and no others.
func TestTheGoClientNeedsNoKubernetesModule(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "../client", "../examples/shop").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list printed %q: %v", out, err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		if strings.Contains(path, "k8s.io/") {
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
