package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// emitted is what the source of the programs can write. Comments and tests do not count.
type emitted struct {
	literals map[string]bool
	text     string              // all literals, one a line
	messages map[string][]string // the messages of warnings and errors in the log, by "FILE FUNCTION"
}

var logsAProblem = regexp.MustCompile(`^(Warn|Error)(Context)?$`)

func readEmitted(t *testing.T) *emitted {
	t.Helper()
	e := &emitted{literals: map[string]bool{}, messages: map[string][]string{}}
	var text strings.Builder
	for _, file := range productFiles(t) {
		if path.Ext(file) == ".sql" {
			text.WriteString(read(t, file))
		}
		if path.Ext(file) != ".go" {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, read(t, file), parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		place := file
		for node := range ast.Preorder(tree) {
			if function, ok := node.(*ast.FuncDecl); ok {
				place = file + " " + function.Name.Name
			}
			if literal := literalOf(node); literal != "" {
				e.literals[literal] = true
				text.WriteString(literal + "\n")
			}
			if message := problemOf(node); message != "" {
				e.messages[place] = append(e.messages[place], message)
			}
		}
	}
	e.text = text.String()
	return e
}

// literalOf returns the value of a string literal or of a sum of them, and "" for anything else.
func literalOf(node ast.Node) string {
	switch n := node.(type) {
	case *ast.BasicLit:
		value, _ := strconv.Unquote(n.Value)
		return value
	case *ast.BinaryExpr:
		return literalOf(n.X) + literalOf(n.Y)
	}
	return ""
}

// problemOf returns the message of a call that logs a warning or an error, and "" for anything else.
func problemOf(node ast.Node) string {
	call, isCall := node.(*ast.CallExpr)
	if !isCall {
		return ""
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	first := slices.IndexFunc(call.Args, func(arg ast.Expr) bool { return literalOf(arg) != "" })
	if !isMethod || first < 0 || !logsAProblem.MatchString(method.Sel.Name) {
		return ""
	}
	return literalOf(call.Args[first])
}

// problemsIn returns the messages of the warnings and errors whose places begin with a prefix.
func (e *emitted) problemsIn(prefix string) (all []string) {
	for place, messages := range e.messages {
		if strings.HasPrefix(place, prefix) {
			all = append(all, messages...)
		}
	}
	return all
}
