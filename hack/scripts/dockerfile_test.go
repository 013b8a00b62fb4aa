package scripts_test

import (
	"os/exec"
	"strings"
	"testing"
)

// Most machines that run these tests build the image without Docker, and so from the whole tree.
func TestDockerGetsEveryDirectoryThatTheProgramsImport(t *testing.T) {
	t.Parallel()
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "./cmd/...")
	list.Dir = repository
	packages, err := list.Output()
	must(t, err)

	directories := map[string]bool{}
	for path := range strings.FieldsSeq(string(packages)) {
		if own, isOwn := strings.CutPrefix(path, "github.com/posnet/posnet/"); isOwn {
			directory, _, _ := strings.Cut(own, "/")
			directories[directory] = true
		}
	}
	if !directories["node"] {
		t.Fatalf("go list shows only %v", directories)
	}

	dockerfile, ignored := read(t, repository+"/Dockerfile"), read(t, repository+"/.dockerignore")
	for directory := range directories {
		contains(t, dockerfile, "COPY "+directory+" ./"+directory+"\n")
		contains(t, ignored, "!"+directory+"\n")
	}
}
