package manual

import (
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
)

const (
	architecturePage = "docs/architecture.md"
	module           = "github.com/posnet/posnet/"
)

func TestTheArchitectureListsEveryPackageAboveThoseThatItImports(t *testing.T) {
	t.Parallel()
	layers := listedLayers(t)
	imports := importsByPackage(t)

	for name := range layers {
		if _, exists := imports[name]; !exists {
			t.Errorf("%s lists %s, which is no package", architecturePage, name)
		}
	}
	for name, imported := range imports {
		layer, listed := layers[name]
		if !listed {
			t.Errorf("%s does not list %s: add it to its layer", architecturePage, name)
		}
		for other := range imported {
			if otherLayer, listed := layers[other]; listed && otherLayer < layer {
				t.Errorf("%s imports %s, which %s lists in a higher layer", name, other, architecturePage)
			}
		}
	}
}

// listedLayers returns the layer of each package on the page; the top one is 0. A layer is a table whose first column
// has packages, below the directory that its header may name.
func listedLayers(t *testing.T) map[string]int {
	t.Helper()
	_, section, _ := strings.Cut(read(t, architecturePage), "\n## Packages by layer\n")
	section, _, _ = strings.Cut(section, "\n## ")

	layers := map[string]int{}
	for layer, text := range strings.Split(section, "\n### ")[1:] {
		base := ""
		for line := range strings.Lines(text) {
			row, isRow := strings.CutPrefix(line, "| ")
			if !isRow {
				continue
			}
			cell, _, _ := strings.Cut(row, " |")
			if directory, isHeader := strings.CutPrefix(cell, "in "); isHeader {
				base = strings.Trim(directory, "`")
				continue
			}
			for _, name := range codeSpan.FindAllString(cell, -1) {
				layers[path.Join(base, strings.Trim(name, "`"))] = layer
			}
		}
	}
	return layers
}

// importsByPackage returns the packages outside hack, each with those of the module that it imports.
func importsByPackage(t *testing.T) map[string]map[string]bool {
	t.Helper()
	imports := map[string]map[string]bool{}
	for _, name := range productFiles(t) {
		if path.Ext(name) != ".go" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}

		directory := path.Dir(name)
		if imports[directory] == nil {
			imports[directory] = map[string]bool{}
		}
		for _, spec := range file.Imports {
			if other, own := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module); own {
				imports[directory][other] = true
			}
		}
	}
	return imports
}
