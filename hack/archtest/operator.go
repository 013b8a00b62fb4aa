package archtest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

const (
	// maxOperatorLines limits a package of the operator, without its tests.
	maxOperatorLines = 3000
	// maxOperatorMethods limits a type of the operator. A function that takes the type counts as a method.
	maxOperatorMethods = 80
	// fakeCluster is a part of the tests. It imports the operator, so no package of that can import it.
	fakeCluster = "controllers/internal/fakecluster"
)

// operatorSubjects are the packages that the steps of a reconcile call. Only package controllers imports them.
var operatorSubjects = []string{
	"addons", "bootstrap", "diagnose", "durable", "observe", "peering", "signers", "treasury", "treasurycopy", "trustedblock",
	"upgrade", "volumes", "workload",
}

// observationUsers are the packages that may take a whole view.Observation.
var observationUsers = []string{"controllers", "observe", "view"}

// operatorCensus is what the source files of the operator declare. Types are named as PACKAGE.TYPE.
type operatorCensus struct {
	lines    map[string]int  // by directory
	declared map[string]bool // by type
	methods  map[string]int  // by type
	findings []string
}

// CheckOperator reports packages and types below controllers that have grown too large, and subjects that depend on more
// than their input.
func CheckOperator(tree fs.FS) ([]string, error) {
	c := operatorCensus{lines: map[string]int{}, declared: map[string]bool{}, methods: map[string]int{}}
	err := fs.WalkDir(tree, "controllers", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || path.Dir(name) == fakeCluster {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		return c.add(name, string(text))
	})
	if err != nil {
		return nil, err
	}

	for _, dir := range slices.Sorted(maps.Keys(c.lines)) {
		if c.lines[dir] > maxOperatorLines {
			c.report("%s has %d lines, and may have %d: move a subject into a package of its own", dir, c.lines[dir], maxOperatorLines)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.declared)) {
		if c.methods[name] > maxOperatorMethods {
			c.report("%s has %d methods and functions that take it, and may have %d: pass what each needs",
				name, c.methods[name], maxOperatorMethods)
		}
	}
	return c.findings, nil
}

func (c *operatorCensus) report(format string, args ...any) {
	c.findings = append(c.findings, fmt.Sprintf(format, args...))
}

func (c *operatorCensus) add(name, text string) error {
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	pkg := file.Name.Name
	c.lines[path.Dir(name)] += strings.Count(text, "\n")

	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		subject := strings.TrimPrefix(imported, Module+"/controllers/internal/")
		if pkg != "controllers" && slices.Contains(operatorSubjects, subject) {
			c.report("%s imports the subject %s: pass its result in step_calls.go", name, subject)
		}
	}

	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.TypeSpec:
			c.declared[pkg+"."+node.Name.Name] = true
		case *ast.FuncDecl:
			for taken := range takenTypes(pkg, node) {
				c.methods[taken]++
			}
		case *ast.SelectorExpr:
			if typeName(pkg, node) == "view.Observation" && !slices.Contains(observationUsers, pkg) {
				c.report("%s uses the whole observation: add what it needs to the Input of its package", name)
			}
		}
		return true
	})
	return nil
}

// takenTypes are those of the receiver and the parameters of a function.
func takenTypes(pkg string, f *ast.FuncDecl) map[string]bool {
	fields := f.Type.Params.List
	if f.Recv != nil {
		fields = slices.Concat(f.Recv.List, fields)
	}

	taken := map[string]bool{}
	for _, field := range fields {
		taken[typeName(pkg, field.Type)] = true
	}
	return taken
}

// typeName is PACKAGE.TYPE for a named type or a pointer to one, as written in package pkg; otherwise it is empty.
func typeName(pkg string, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return typeName(pkg, e.X)
	case *ast.Ident:
		return pkg + "." + e.Name
	case *ast.SelectorExpr:
		if from, isPackage := e.X.(*ast.Ident); isPackage {
			return from.Name + "." + e.Sel.Name
		}
	}
	return ""
}
