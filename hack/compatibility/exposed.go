package compatibility

import (
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// exposedTypes has the names of the types that a program can reach through the stable packages, by the directory of the
// package that declares them. It has only packages of this module that are not stable themselves.
type exposedTypes map[string][]string

// findExposedTypes follows the exported names of the stable packages through fields, methods and signatures.
func findExposedTypes(stable []*types.Package) exposedTypes {
	w := typeWalk{seen: map[types.Type]bool{}, exposed: exposedTypes{}}
	for _, pkg := range stable {
		for _, name := range pkg.Scope().Names() {
			w.visitExported(pkg.Scope().Lookup(name))
		}
	}
	return w.exposed
}

type typeWalk struct {
	seen    map[types.Type]bool
	exposed exposedTypes
}

func (w typeWalk) visitExported(object types.Object) {
	if object.Exported() {
		w.visit(object.Type())
	}
}

func (w typeWalk) visit(t types.Type) {
	if w.seen[t] {
		return
	}
	w.seen[t] = true

	switch t := types.Unalias(t).(type) {
	case *types.Named:
		w.visitNamed(t)
	case *types.Struct:
		for field := range t.Fields() {
			if field.Exported() || field.Embedded() { // the members of an unexported embedded type are promoted
				w.visit(field.Type())
			}
		}
	case *types.Interface:
		for method := range t.Methods() {
			w.visitExported(method)
		}
	case *types.Signature:
		w.visit(t.Params())
		w.visit(t.Results())
		for parameter := range t.TypeParams().TypeParams() {
			w.visit(parameter.Constraint())
		}
	case *types.Tuple:
		for variable := range t.Variables() {
			w.visit(variable.Type())
		}
	case *types.Map:
		w.visit(t.Key())
		w.visit(t.Elem())
	case interface{ Elem() types.Type }: // a pointer, slice, array or channel
		w.visit(t.Elem())
	}
}

func (w typeWalk) visitNamed(t *types.Named) {
	for argument := range t.TypeArgs().Types() {
		w.visit(argument)
	}
	if t.Obj().Pkg() == nil { // it is predeclared
		return
	}
	dir, inModule := strings.CutPrefix(t.Obj().Pkg().Path(), modulePrefix)
	if !inModule {
		return
	}

	name := t.Obj().Name()
	if !slices.Contains(stablePackages, dir) && !slices.Contains(w.exposed[dir], name) {
		w.exposed[dir] = append(w.exposed[dir], name)
	}
	w.visit(t.Underlying())
	for method := range t.Methods() {
		w.visitExported(method)
	}
}

// changedName finds the name with which a message of apidiff begins, as in "Account.Nonce: removed" or
// "(*Set).Len: removed".
var changedName = regexp.MustCompile(`\w+`)

// isAbout reports whether a message of apidiff about a package concerns one of its exposed types, or a constant of one.
func (e exposedTypes) isAbout(pkg *types.Package, message string) bool {
	names := e[strings.TrimPrefix(pkg.Path(), modulePrefix)]
	name := changedName.FindString(message)
	if constant, isConstant := pkg.Scope().Lookup(name).(*types.Const); isConstant {
		named, isNamed := constant.Type().(*types.Named)
		return isNamed && named.Obj().Pkg() == pkg && slices.Contains(names, named.Obj().Name())
	}
	return slices.Contains(names, name)
}
