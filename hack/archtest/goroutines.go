package archtest

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// Concurrent returns the sorted import paths of the packages below tree that start goroutines, in their own files or in
// their tests. It ignores files that the race detector skips ("//go:build !race || full"). It reads syntax only, so
// anything else that has the name of a function that starts goroutines counts too.
//
// The goroutines of an internal package also count for the package above it, whose tests are often the only ones that
// run them.
func Concurrent(tree fs.FS) ([]string, error) {
	concurrent := map[string]bool{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && notOfModule(tree, name):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, ".go"):
			return nil
		}
		src, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if bytes.HasPrefix(src, []byte("//go:build !race")) || !startsGoroutines(file) {
			return nil
		}

		concurrent[path.Join(Module, path.Dir(name))] = true
		owner, _, isInternal := strings.Cut(name, "/internal/")
		if isInternal && !strings.HasSuffix(name, "_test.go") {
			concurrent[path.Join(Module, owner)] = true
		}
		return nil
	})
	return slices.Sorted(maps.Keys(concurrent)), err
}

// notOfModule knows the folders that the go command skips, and those of other modules.
func notOfModule(tree fs.FS, folder string) bool {
	base := path.Base(folder)
	if strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_") || base == "testdata" || base == "node_modules" {
		return true
	}
	_, err := fs.Stat(tree, path.Join(folder, "go.mod"))
	return err == nil
}

// starters run their caller's functions in other goroutines.
var starters = []string{
	"gather.Queue", "health.Serve", "parallel.Map", "proxytest.Start",
	"httptest.NewServer", "httptest.NewTLSServer", "httptest.NewUnstartedServer",
}

// startsGoroutines looks for the go statement, and for what starts goroutines on behalf of its caller: Go of a sync.WaitGroup or an
// errgroup.Group, AfterFunc of time and context, the [starters], and the workers of a controller.
func startsGoroutines(file *ast.File) (yes bool) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			yes = true
		case *ast.SelectorExpr:
			from, _ := n.X.(*ast.Ident)
			switch n.Sel.Name {
			case "Go", "AfterFunc", "MaxConcurrentReconciles":
				yes = true
			default:
				yes = yes || (from != nil && slices.Contains(starters, from.Name+"."+n.Sel.Name))
			}
		case *ast.KeyValueExpr:
			key, ok := n.Key.(*ast.Ident)
			yes = yes || ok && key.Name == "MaxConcurrentReconciles"
		}
		return !yes
	})
	return yes
}

// CheckSequential returns the packages that the table declares as sequential and that start goroutines all the same.
func CheckSequential(concurrent []string, table map[string]Rule) []string {
	var wrong []string
	for _, p := range concurrent {
		name := strings.TrimPrefix(p, Module+"/")
		if rule, _ := ruleOf(name, table); rule.Sequential {
			wrong = append(wrong, fmt.Sprintf("%s: starts goroutines, in its own files or in its tests, and the table declares it as sequential: "+
				"move that part into a package of its own, or change the table, and `make race` runs all its tests with the race detector", name))
		}
	}
	return wrong
}
