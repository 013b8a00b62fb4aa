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

func TestTheArchitectureCoversEveryPackageAboveThoseThatItImports(t *testing.T) {
	t.Parallel()
	layers := listedLayers(t)

	used := map[string]bool{}
	for name, imported := range importsByPackage(t) {
		entry, covered := closestEntry(layers, name)
		if !covered {
			t.Errorf("%s does not cover %s: add it to its layer", architecturePage, name)
			continue
		}
		used[entry] = true
		for other := range imported {
			if otherEntry, covered := closestEntry(layers, other); covered && layers[otherEntry] < layers[entry] {
				t.Errorf("%s imports %s, which %s lists in a higher layer", name, other, architecturePage)
			}
		}
	}

	for entry := range layers {
		if !used[entry] {
			t.Errorf("%s lists %s, which has no package", architecturePage, entry)
		}
	}
}

// closestEntry returns the entry that decides a package's layer: its own name, or else the nearest DIR/... above it.
func closestEntry(layers map[string]int, name string) (entry string, found bool) {
	if _, listed := layers[name]; listed {
		return name, true
	}
	for directory := name; directory != "."; directory = path.Dir(directory) {
		entry = directory + "/..."
		if _, listed := layers[entry]; listed {
			return entry, true
		}
	}
	return "", false
}

// listedLayers returns the layer of each entry in the page's table. Higher layers have lower numbers. A row whose first
// cell is empty continues the layer above it.
func listedLayers(t *testing.T) map[string]int {
	t.Helper()
	_, section, _ := strings.Cut(read(t, architecturePage), "\n## Packages by layer\n")
	section, _, _ = strings.Cut(section, "\n## ")

	layers := map[string]int{}
	layer := 0
	for line := range strings.Lines(section) {
		row, isRow := strings.CutPrefix(line, "|")
		if !isRow {
			continue
		}
		cells := strings.Split(row, "|")
		if strings.TrimSpace(cells[0]) != "" {
			layer++
		}
		for _, entry := range codeSpan.FindAllString(cells[1], -1) {
			layers[strings.Trim(entry, "`")] = layer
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
