package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"strings"
)

// Bug is an edit of one place that a test must notice.
type Bug struct {
	// ID names it, in kebab case; unique.
	ID string
	// In is the directory of a package, perhaps with a function: "node/stake Set.Winner".
	In string
	// Pattern matches one place there, and Replacement takes its place; see the package comment.
	Pattern, Replacement string
	// About says in a sentence what is wrong, and what that could do to a user.
	About string
}

// Mutant is a bug with the promise of SECURITY.md that it breaks.
type Mutant struct {
	Promise string
	Bug
	// Tests, if set, are its only judges: a package and a pattern for -run, such as "node/ledger Ticket|Keys".
	Tests string
	// Search, if set, is how many seeds those tests may try with the bug. They must have a flag -search.
	Search int
}

func breaks(promise string, bugs ...Bug) []Mutant {
	ms := make([]Mutant, len(bugs))
	for i, b := range bugs {
		ms[i] = Mutant{Promise: promise, Bug: b}
	}
	return ms
}

// judgedBy sets the tests of some mutants.
func judgedBy(tests string, ms []Mutant) []Mutant {
	for i := range ms {
		ms[i].Tests = tests
	}
	return ms
}

// foundBySimulation lets seeds of the simulator's profile recovery judge some mutants.
func foundBySimulation(ms []Mutant) []Mutant {
	for i := range ms {
		ms[i].Tests, ms[i].Search = "node/sim/faults OwnersRecover", 3000
	}
	return ms
}

func (m *Mutant) pkg() string {
	dir, _, _ := strings.Cut(m.In, " ")
	return dir
}

// planted is a source file with a bug in it.
type planted struct {
	file string // of the real one
	line int
	text string
}

// source is a parsed file.
type source struct {
	file *token.File
	text string
	tree *ast.File
}

// parsePackage reads the files of a package, without its tests.
func parsePackage(root, pkg string) ([]source, error) {
	names, err := filepath.Glob(filepath.Join(root, filepath.FromSlash(pkg), "*.go"))
	if err != nil {
		return nil, err
	}

	var sources []source
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		fset := token.NewFileSet()
		tree, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		sources = append(sources, source{file: fset.File(tree.Pos()), text: string(text), tree: tree})
	}
	return sources, nil
}

// plant finds the one place that the pattern matches, and replaces it.
func (m *Mutant) plant(root string) (planted, error) {
	sources, err := parsePackage(root, m.pkg())
	if err != nil {
		return planted{}, err
	}
	return m.plantIn(sources)
}

// plantIn is [Mutant.plant] for a package that is parsed already. It does not change the sources.
func (m *Mutant) plantIn(sources []source) (planted, error) {
	pattern, err := parsePattern(m.Pattern)
	if err != nil {
		return planted{}, fmt.Errorf("its pattern is no Go: %w", err)
	}
	_, function, _ := strings.Cut(m.In, " ")
	var found []planted
	for _, s := range sources {
		for _, d := range s.tree.Decls {
			if function != "" && nameOf(d) != function {
				continue
			}
			ast.Inspect(d, func(n ast.Node) bool {
				if n == nil {
					return false
				}
				c := &match{s.file, s.text, map[string]string{}}
				if !c.fits(reflect.ValueOf(pattern), reflect.ValueOf(n)) {
					return true
				}
				it := c.source(n.Pos(), n.End())
				replacement := m.Replacement
				if e, ok := n.(ast.Expr); ok {
					it = operand(e, it)
					if r, err := parser.ParseExpr(replacement); err == nil {
						replacement = operand(r, replacement)
					}
				}
				c.bound["it"] = it
				from, to := c.file.Offset(n.Pos()), c.file.Offset(n.End())
				found = append(found, planted{s.file.Name(), s.file.Line(n.Pos()), c.text[:from] + c.expand(replacement) + c.text[to:]})
				return true
			})
		}
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return planted{}, fmt.Errorf("nothing in %s looks like %s: if the code has changed, bring the row in line with it, or drop the row with the rule", m.In, m.Pattern)
	}
	err = fmt.Errorf("%s is in %s %d times, name the function or say more", m.Pattern, m.In, len(found))
	for _, p := range found {
		err = errors.Join(err, fmt.Errorf("  %s:%d", p.file, p.line))
	}
	return planted{}, err
}

// nameOf is the name of a function, and of a method as Type.Method; of other declarations it is empty.
func nameOf(d ast.Decl) string {
	f, ok := d.(*ast.FuncDecl)
	switch {
	case !ok:
		return ""
	case f.Recv == nil:
		return f.Name.Name
	}
	t := f.Recv.List[0].Type
	if p, ok := t.(*ast.StarExpr); ok {
		t = p.X
	}
	if i, ok := t.(*ast.Ident); ok {
		return i.Name + "." + f.Name.Name
	}
	return f.Name.Name
}
