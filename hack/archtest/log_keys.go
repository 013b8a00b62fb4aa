package archtest

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// LogKeys has, for each key of the logs, the places that give it each JSON type. The logs of all programs share one
// index, and Elasticsearch refuses a record whose key has had another type. The keys of a group are joined by dots.
type LogKeys map[string]map[jsonType][]string

// NewLogKeys returns the keys that no call in the module shows.
func NewLogKeys() LogKeys {
	const pipeline, libraries = "pkg/telemetry", "controller-runtime or klog"

	keys := LogKeys{}
	for _, given := range []struct {
		by    string
		as    jsonType
		names string
	}{
		{pipeline, jsonString, "error.message error.kind"},
		{libraries, jsonString, "logger controller controllerGroup controllerKind reconcileID namespace name"},
		{libraries, jsonString, "PoSNetwork.name source addr bindAddress lock reflector type reason verb URL"},
		{libraries, jsonNumber, "delay attempt"},
		{libraries, jsonObject, "object event"},
		{libraries, jsonBoolean, "secure"},
	} {
		for name := range strings.FieldsSeq(given.names) {
			keys.add(name, given.as, given.by)
		}
	}
	return keys
}

// Collect adds the constant keys that a package passes to slog or logr, or lists in a variable attrs of type []any.
func (k LogKeys) Collect(fset *token.FileSet, files []*ast.File, info *types.Info) {
	for _, file := range files {
		ast.Walk(keyFinder{keys: k, fset: fset, info: info}, file)
	}
}

// Check reports each key that has several types.
func (k LogKeys) Check() (wrong []string) {
	for _, key := range slices.Sorted(maps.Keys(k)) {
		if len(k[key]) == 1 {
			continue
		}
		line := fmt.Sprintf("the log key %q has several JSON types; convert the value, or use another key:", key)
		for _, as := range slices.Sorted(maps.Keys(k[key])) {
			places := k[key][as]
			line += fmt.Sprintf("\n%s (%d): %s", as, len(places), strings.Join(places[:min(3, len(places))], ", "))
		}
		wrong = append(wrong, line)
	}
	return wrong
}

func (k LogKeys) add(key string, as jsonType, place string) {
	if as == jsonUnknown {
		return
	}
	if k[key] == nil {
		k[key] = map[jsonType][]string{}
	}
	k[key][as] = append(k[key][as], place)

	if dot := strings.LastIndex(key, "."); dot > 0 { // an index reads a.b as the key b of the object a
		k.add(key[:dot], jsonObject, place)
	}
}

// keyFinder visits the syntax of one file.
type keyFinder struct {
	keys  LogKeys
	fset  *token.FileSet
	info  *types.Info
	group string // the enclosing groups, each followed by a dot
}

func (f keyFinder) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.CallExpr:
		return f.visitCall(n)
	case *ast.AssignStmt:
		if list, ok := n.Rhs[0].(*ast.CompositeLit); ok && types.ExprString(n.Lhs[0]) == "attrs" {
			f.addPairs(list.Elts)
		}
	}
	return f
}

// visitCall returns the finder for the arguments of the call.
func (f keyFinder) visitCall(call *ast.CallExpr) keyFinder {
	if types.ExprString(call.Fun) == "append" && types.ExprString(call.Args[0]) == "attrs" {
		f.addPairs(call.Args[1:])
	}
	callee := f.logFunction(call)
	if callee == nil || len(call.Args) == 0 {
		return f
	}

	signature := callee.Signature()
	key, hasKey := f.constantString(call.Args[0])
	switch {
	case hasKey && strings.Contains(callee.Name(), "Group"):
		f.keys.add(f.group+key, jsonObject, f.placeOf(call))
		f.group += key + "."
	case signature.Params().At(0).Name() == "key": // such as slog.String
		f.addPairs(call.Args)
	}
	if signature.Variadic() {
		f.addPairs(call.Args[signature.Params().Len()-1:])
	}
	return f
}

// logFunction returns the function or method that is called; nil unless it belongs to slog or logr.
func (f keyFinder) logFunction(call *ast.CallExpr) *types.Func {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	callee, ok := f.info.Uses[selector.Sel].(*types.Func)
	if !ok || callee.Pkg() == nil || !slices.Contains([]string{"slog", "logr"}, callee.Pkg().Name()) {
		return nil
	}
	return callee
}

// addPairs reads alternating keys and values, between which there may be whole attributes.
func (f keyFinder) addPairs(args []ast.Expr) {
	for len(args) >= 2 {
		if _, isKey := f.info.TypeOf(args[0]).(*types.Basic); !isKey {
			args = args[1:]
			continue
		}
		if key, ok := f.constantString(args[0]); ok {
			f.keys.add(f.group+key, loggedType(f.info.TypeOf(args[1])), f.placeOf(args[0]))
		}
		args = args[2:]
	}
}

func (f keyFinder) constantString(e ast.Expr) (string, bool) {
	value := f.info.Types[e].Value
	if value == nil || value.Kind() != constant.String {
		return "", false
	}
	return constant.StringVal(value), true
}

func (f keyFinder) placeOf(n ast.Node) string { return f.fset.Position(n.Pos()).String() }
