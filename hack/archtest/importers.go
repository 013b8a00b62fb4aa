package archtest

import (
	"fmt"
	"slices"
	"strings"
)

// Imported are the packages that programs import to use a network.
var Imported = []string{"client", "node/approval", "node/chain", "node/httpapi/api", "node/httpapi/client", "node/keys"}

// heavy is what their importers must never download.
var heavy = slices.Concat([]string{"github.com/libp2p/", "github.com/cockroachdb/pebble"}, kubernetes)

// CheckImporters returns the tests that make an importer of some packages download a node, one line each. 'go mod tidy'
// loads the tests of every package that a program links.
func CheckImporters(pkgs []Package, imported []string) []string {
	byPath := map[string]Package{}
	for _, p := range pkgs {
		byPath[p.ImportPath] = p
	}
	withDeps := func(path string) []string { return append([]string{path}, byPath[path].Deps...) }
	isHeavy := func(path string) bool { return hasPrefix(heavy, path) }

	var linked []string
	for _, name := range imported {
		linked = append(linked, withDeps(Module+"/"+name)...)
	}
	slices.Sort(linked)

	var wrong []string
	for _, path := range slices.Compact(linked) {
		p := byPath[path]
		for _, imp := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
			if slices.ContainsFunc(withDeps(imp), isHeavy) {
				wrong = append(wrong, fmt.Sprintf("%s: it or its tests import %s, so importers download a node or Kubernetes; "+
					"move such tests to internal/withnode below it", strings.TrimPrefix(path, Module+"/"), imp))
			}
		}
	}
	return wrong
}
