package controllers_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"testing"
)

// A step that changed what others have yet to read would make their order matter in ways that steps.go does not show.
func TestOnlyObserveWritesAnObservation(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("no source files: %v", err)
	}
	for _, other := range []string{"view", "observe"} { // no other package gets an observation
		more, _ := filepath.Glob(filepath.Join("internal", other, "*.go"))
		files = append(files, more...)
	}

	fset, written := token.NewFileSet(), 0
	for _, name := range files {
		file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			assign, ok := n.(*ast.AssignStmt)
			if !ok {
				return true
			}
			for _, left := range assign.Lhs {
				if !fieldOf(left, "o") {
					continue
				}
				written++
				if filepath.Base(filepath.Dir(name)) != "observe" {
					t.Errorf("%s writes to an observation", fset.Position(left.Pos()))
				}
			}
			return true
		})
	}
	if written == 0 {
		t.Error("nothing writes to an observation: it has another name now, and this test finds nothing")
	}
}

// fieldOf reports whether an expression is a field of a variable, or within one.
func fieldOf(e ast.Expr, variable string) bool {
	field, ok := e.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	owner, ok := field.X.(*ast.Ident)
	return ok && owner.Name == variable || fieldOf(field.X, variable)
}
