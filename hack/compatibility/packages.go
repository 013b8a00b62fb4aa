package compatibility

import (
	"bytes"
	"context"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"strings"

	"golang.org/x/exp/apidiff"
)

const modulePrefix = "github.com/posnet/posnet/"

// stablePackages are those that docs/compatibility.md names.
var stablePackages = []string{
	"api/v1alpha1", "client", "node/approval", "node/chain", "node/httpapi/api", "node/httpapi/client", "node/keys",
}

// exportData is the compiler's description of each stable package that a tree has.
type exportData map[string][]byte

func readPackages(ctx context.Context, tree Tree) (exportData, error) {
	args := []string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, name := range stablePackages {
		if tree.has(name) {
			args = append(args, "./"+name)
		}
	}
	listing, err := tree.run(ctx, "go", args...)
	if err != nil {
		return nil, err
	}

	packages := exportData{}
	for line := range strings.Lines(string(listing)) {
		importPath, archive, _ := strings.Cut(strings.TrimSpace(line), " ")
		data, err := os.ReadFile(archive)
		if err != nil {
			return nil, fmt.Errorf("read the export data of %s: %w", importPath, err)
		}
		packages[strings.TrimPrefix(importPath, modulePrefix)] = data
	}
	return packages, nil
}

func comparePackages(_ context.Context, released, current exportData) ([]string, error) {
	var differences []string
	for name := range released {
		if current[name] == nil {
			differences = append(differences, name+": removed")
			continue
		}
		before, err := released.load(name)
		if err != nil {
			return nil, err
		}
		after, err := current.load(name)
		if err != nil {
			return nil, err
		}

		for _, change := range apidiff.Changes(before, after).Changes {
			if !change.Compatible {
				differences = append(differences, name+": "+strings.ReplaceAll(change.Message, modulePrefix, ""))
			}
		}
	}
	return differences, nil
}

func (d exportData) load(name string) (*types.Package, error) {
	open := func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(d[name])), nil }
	return importer.ForCompiler(token.NewFileSet(), "gc", open).Import(modulePrefix + name)
}
