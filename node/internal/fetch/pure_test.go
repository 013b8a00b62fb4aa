package fetch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestTheEnginesKnowNoClockAndNoGoroutine reads every file of the three packages, but for those that drive an engine and that of the
// side that is asked: what decides must run the same in a simulator.
func TestTheEnginesKnowNoClockAndNoGoroutine(t *testing.T) {
	t.Parallel()
	imports := []string{`"cmp"`, `"errors"`, `"fmt"`, `"math"`, `"slices"`, `"time"`, `"github.com/posnet/posnet/node/internal/fetch"`}
	for dir, p := range map[string]struct{ impure, imports []string }{
		".":          {impure: []string{"driver.go"}},
		"../catchup": {impure: []string{"catchup.go"}},
		"../../snapshot": {impure: []string{"join.go", "source.go"}, imports: []string{
			`"bytes"`, `"maps"`, `"github.com/posnet/posnet/node/chain"`, `"github.com/posnet/posnet/node/consensus"`,
			`"github.com/posnet/posnet/node/keys"`, `"github.com/posnet/posnet/node/ledger"`, `"github.com/posnet/posnet/node/stake"`,
			`"github.com/posnet/posnet/node/recovery"`,
		}},
	} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %d files, %v", dir, len(files), err)
		}
		for _, f := range files {
			if name := filepath.Base(f); !strings.HasSuffix(name, "_test.go") && !slices.Contains(p.impure, name) {
				checkPure(t, f, append(p.imports, imports...))
			}
		}
		for _, name := range p.impure {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				t.Errorf("%v: name the files that hold what was in it", err)
			}
		}
	}
}

func checkPure(t *testing.T, file string, imports []string) {
	t.Helper()
	ofTime := []string{"Duration", "Hour", "Minute", "Second", "Millisecond"}
	set := token.NewFileSet()
	parsed, err := parser.ParseFile(set, file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range parsed.Imports {
		if !slices.Contains(imports, i.Path.Value) {
			t.Errorf("%s: import of %s", set.Position(i.Pos()), i.Path.Value)
		}
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		what := ""
		switch n := n.(type) {
		case *ast.GoStmt:
			what = "a goroutine"
		case *ast.SelectStmt, *ast.ChanType, *ast.SendStmt:
			what = "a channel"
		case *ast.SelectorExpr:
			x, ok := n.X.(*ast.Ident)
			if ok && (x.Name == "time" && !slices.Contains(ofTime, n.Sel.Name) || x.Name == "fetch" && strings.HasSuffix(n.Sel.Name, "Driver")) {
				what = x.Name + "." + n.Sel.Name
			}
		}
		if what != "" {
			t.Errorf("%s: %s", set.Position(n.Pos()), what)
		}
		return true
	})
}
